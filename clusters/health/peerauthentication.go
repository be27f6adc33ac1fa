package health

import (
	"maps"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// checkPeerAuthentication reports a foreign PeerAuthentication with a selector, unless it agrees with the generated one. Istio uses only
// the older of the two, which is not the same one on an old and on a new cluster, so the finding ignores their ages. See
// https://istio.io/latest/docs/concepts/security/#peer-authentication.
func (e *checks) checkPeerAuthentication(w *workload, p intent.PolicyFacts, declared []int) {
	plain, isRequired := e.plainPorts(w)
	if !isRequired {
		fix := "Remove the policy from its chart, or deliver it as an IstioResource."
		if w.isAudited {
			fix = "Keep the policy until the service enforces its clients. It is then compared with the generated one."
		}
		e.addForeignPolicy(response.LevelUnknown, w, p, fix, "may override the mutual TLS mode")
	} else if ports := disputedPorts(p, plain, declared); ports != "" {
		e.addForeignPolicy(response.LevelError, w, p,
			"Make the two agree: declare the callers without a sidecar (see `meshwright help tasks/infrastructure`), or remove the policy from its chart.",
			"disagrees with the generated one about mutual TLS on "+ports+". Istio uses the older one, so a new cluster may behave differently")
	}
}

// plainPorts returns the pod ports on which the generated PeerAuthentication of w accepts plaintext. isRequired is false if
// nothing requires mutual TLS on the other ports.
func (e *checks) plainPorts(w *workload) (plain []int, isRequired bool) {
	if w.gateway != nil || w.isAudited {
		return nil, false
	}
	var closed []string
	for _, a := range e.apps {
		for _, other := range a.workloads {
			if other.Namespace != w.Namespace || other.Selector != w.Selector || !other.isInMesh {
				continue
			}
			isRequired = isRequired || other.tls.IsMutual
			closed = append(closed, other.tls.Closed...)
			plain = append(plain, other.openPorts...)
			for _, port := range other.tls.Open {
				number, _ := strconv.Atoi(port) // it was formatted from a number
				plain = append(plain, number)
			}
		}
	}
	return slices.DeleteFunc(plain, func(port int) bool { return slices.Contains(closed, strconv.Itoa(port)) }), isRequired
}

// disputedPorts describes where p differs from a policy that requires mutual TLS on all pod ports but plain, or returns "".
// declared are the pod ports of the service.
func disputedPorts(p intent.PolicyFacts, plain, declared []int) string {
	modes := map[int]string{}
	for _, port := range slices.Concat(declared, plain) {
		modes[port] = p.Mode
	}
	for _, m := range p.PortModes {
		modes[m.Port] = m.Mode
	}
	for _, port := range slices.Sorted(maps.Keys(modes)) {
		acceptsPlaintext := modes[port] != "STRICT"
		refusesClients := modes[port] == "DISABLE" && slices.Contains(declared, port)
		if refusesClients || acceptsPlaintext != slices.Contains(plain, port) {
			return "pod port " + strconv.Itoa(port)
		}
	}
	if p.Mode != "STRICT" || len(p.PortModes) == intent.MaxFactValues {
		return "the ports that no service lists"
	}
	return ""
}
