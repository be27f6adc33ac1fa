package plan

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// MutualTLS specifies whether a service's pods require mutual TLS or also accept plaintext. It is identical for
// all service intents that select the same pods, so it does not matter which of their policies Istio uses.
type MutualTLS struct {
	IsRequired bool
	PlainPorts []int         // ports that accept plaintext even though IsRequired is set
	Origins    []intent.Path // the services with a sidecar that select the pods
}

// A TLSDemand is what one service requires of the connections to its pods. A port that any service of the pods closes stays closed.
type TLSDemand struct {
	IsMutual     bool     // the pods must require mutual TLS on the ports that no service opens
	Closed, Open []string // the service's pod ports that refuse plaintext, and that accept it; without its openPorts
}

// TLSDemandOf returns the demand of a service that has a sidecar.
func TLSDemandOf(st *state.State, svc *intent.Object) TLSDemand {
	spec := svc.ServiceSpec()
	d := TLSDemand{IsMutual: spec.EffectiveTLSMode() == v1.TLSIstioMutual && !spec.IsAudited()}
	if ports := TargetPorts(spec.AllPorts()); d.IsMutual && !AdmitsPlaintextClient(st, svc) {
		d.Closed = ports
	} else {
		d.Open = ports
	}
	return d
}

// planMutualTLS returns the mutual TLS settings for a service's pods. A port requires mutual TLS if any service
// that uses the port requires it. A port that no service uses or leaves open requires it if any service of the
// pods does. An audited service requires nothing and gets no policy, because its policy would override a
// stricter namespace-wide or mesh-wide policy.
func planMutualTLS(p *service, out *report) *MutualTLS {
	if !p.spec.HasSidecar() {
		return nil
	}
	if p.inRootNamespace() {
		out.problem(warning.PoliciesOmitted, p.intent.Path,
			"no PeerAuthentication, RequestAuthentication or AuthorizationPolicy is generated for the service, because namespace %s is Istio's root namespace on this cluster, where policies would match workloads in every namespace",
			p.Namespace)
		return nil
	}
	checkSimpleTLS(p, out)
	if p.spec.IsAudited() {
		return nil
	}
	m := &MutualTLS{}
	var closed, open []string
	for _, o := range p.podServices() {
		if !o.ServiceSpec().HasSidecar() {
			continue
		}
		d := TLSDemandOf(p.state, o)
		m.Origins = append(m.Origins, o.Path)
		m.IsRequired = m.IsRequired || d.IsMutual
		closed = append(closed, d.Closed...)
		open = append(open, d.Open...)
	}
	if !m.IsRequired {
		return m
	}
	wantsPlaintext := p.TLSMode != v1.TLSIstioMutual || AdmitsPlaintextClient(p.state, p.intent)
	for _, port := range append(open, allOpenPorts(p)...) {
		if !slices.Contains(closed, port) {
			number, _ := strconv.Atoi(port) // formatted by TargetPorts
			m.PlainPorts = append(m.PlainPorts, number)
		} else if wantsPlaintext && slices.Contains(p.Pods.Ports, port) {
			out.problem(warning.SharedPortRequiresTLS, p.intent.Path,
				"pod port %s requires mutual TLS, because another service with the same pods and port requires it",
				port)
		}
	}
	return m
}

// usesAutoMTLS reports whether callers on the service's cluster leave the choice of mutual TLS to Istio.
//
// Istio uses only one traffic policy for a host, so a policy that merely turns on mutual TLS would displace the
// app's own. Audit mode always uses auto mTLS, because it must not break calls to pods that have no sidecar yet.
func usesAutoMTLS(p *service) bool {
	if p.TLSMode != v1.TLSIstioMutual {
		return false
	}
	if !slices.ContainsFunc(p.intents, func(o *intent.Object) bool { return !o.ServiceSpec().IsAudited() }) {
		return true
	}

	statesMode := slices.ContainsFunc(p.intents, func(o *intent.Object) bool { return o.ServiceSpec().TLSMode == v1.TLSIstioMutual })
	// If callers choose the pod's address, Istio decides for all pods at once, so one pod without a sidecar would fail
	// all calls.
	dialsPods := p.IsHeadless || (p.LoadBalancing != nil && p.LoadBalancing.Type == "PASSTHROUGH")
	insists := cmp.Or(statesMode, dialsPods, p.AdmitsAddresses, p.HasServiceInAggregate())
	return !insists
}

// AdmitsPlaintextClient reports whether the service's ports accept plaintext for the sake of one of its
// clients. This requires enforced AuthorizationPolicies, because nothing else would keep other callers out.
func AdmitsPlaintextClient(st *state.State, svc *intent.Object) bool {
	return intent.RestrictsCallers(svc) && topology.HasPlaintextClient(st, svc.Path)
}

// checkSimpleTLS reports the calls that the pods' sidecars refuse because they use TLS other than Istio's
// mutual TLS.
func checkSimpleTLS(p *service, out *report) {
	if p.TLSMode != v1.TLSSimple || !p.Ambient.Plane.HasSidecars() {
		return
	}
	if p.spec.IsHTTP() {
		out.problem(warning.SimpleTLSOnHTTPPort, p.intent.Path,
			"with tlsMode SIMPLE, calls to HTTP ports from within the cluster fail, because sidecars refuse application TLS on those ports: change the ports' protocol to HTTPS, or use ISTIO_MUTUAL")
	}
	if len(p.clients) > 0 && p.restrictsCallers() {
		out.problem(warning.MutualTLSRequired, p.intent.Path,
			"calls from clients in the same cluster are refused: clients are identified by mutual TLS, which tlsMode SIMPLE does not use")
	}
}
