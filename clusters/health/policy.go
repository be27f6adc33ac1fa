package health

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// checkForeignPolicies reports the security policies that are not managed by Meshwright, if they can change the
// result of a call to a workload. The hub knows only the ports on which their rules can match. See
// https://istio.io/latest/docs/reference/config/security/authorization-policy/.
func (e *checks) checkForeignPolicies(w *workload, f *intent.WorkloadFacts) {
	if len(f.ForeignPolicies) == 0 || (w.gateway != nil && w.gateway.Role == v1.EastWest) { // Istio applies no policy to AUTO_PASSTHROUGH
		return
	}
	// Deleting a policy that refuses calls would allow them, so only an enforced service's ALLOW policy may be deleted.
	const (
		importIt        = "If the policy is intended, manage it with Meshwright: see `meshwright cluster import --help`."
		replaceOrImport = "Check that the clients allow no more than you intend. Then remove the rules that they replace, and import the rest: see `meshwright help tasks/init`."
	)
	keepIt := "Keep the policy until the service enforces its clients. To turn its rules into clients, see `meshwright help tasks/init`."
	if w.gateway != nil {
		keepIt = importIt
	}
	add := func(level response.Level, p intent.PolicyFacts, fix, effect string) *finding {
		return e.add(level, checkForeignPolicy, w, fix,
			"%s %s/%s is not managed by Meshwright. It applies to the pods with the label %s, and %s.",
			p.Kind, p.Namespace, p.Name, describePods(w.Workload), effect)
	}

	var allows []intent.PolicyFacts
	ports := e.policyPorts(w, f)
	declared := slices.Concat(ports...)
	for _, p := range f.ForeignPolicies {
		switch {
		case p.Kind == "RequestAuthentication":
			add(response.LevelWarning, p, importIt, "may change which tokens are valid")
		case p.Kind == "PeerAuthentication":
			add(response.LevelUnknown, p, importIt, "may override the mutual TLS mode")
		case p.Action != "ALLOW":
			if mayMatch(p, declared) || mayMatch(p, w.openPorts) {
				add(response.LevelUnknown, p, importIt, "may refuse declared calls")
			}
		case !w.isEnforced && !f.HasManagedAllow:
			allows = append(allows, p)
		case !mayMatch(p, declared): // the pods already refuse whatever no policy allows
		case w.isEnforced:
			add(response.LevelError, p, replaceOrImport,
				"may allow callers that no intent allows, while the service's clients may make calls that the policy would refuse",
			).onlyAllows = true
		default:
			add(response.LevelUnknown, p, keepIt, "may allow calls that Meshwright's policies refuse, and the reverse").onlyAllows = true
		}
	}
	if len(allows) == 0 {
		return
	}

	// The pods should accept every caller, but now accept only the calls that these policies allow.
	for _, numbers := range ports {
		switch i := slices.IndexFunc(allows, func(p intent.PolicyFacts) bool { return mayMatch(p, numbers) }); {
		case i < 0:
			add(response.LevelError, allows[0],
				"If the pods should accept calls, admit their callers with an ALLOW policy, or as the clients of a service with `authorization: clients`.",
				"refuses their calls, because no ALLOW policy covers their ports")
		case !slices.ContainsFunc(allows, func(p intent.PolicyFacts) bool { return alwaysMatches(p, numbers) }):
			add(response.LevelUnknown, allows[i], keepIt, "may refuse declared calls")
		}
	}
}

// mayMatch reports whether an AuthorizationPolicy can match a request to any of ports.
func mayMatch(p intent.PolicyFacts, ports []int) bool {
	return p.HasRules && slices.ContainsFunc(ports, func(port int) bool { return len(p.Ports) == 0 || slices.Contains(p.Ports, port) })
}

// alwaysMatches reports whether an AuthorizationPolicy matches every request to all of ports.
func alwaysMatches(p intent.PolicyFacts, ports []int) bool {
	return p.IsUnconditional && all(ports, func(port int) bool { return mayMatch(p, []int{port}) })
}

// policyPorts returns, for each port of a service, the numbers by which a policy may refer to that port. A
// gateway's ports are in a single list, because a gateway may need only some of them.
func (e *checks) policyPorts(w *workload, f *intent.WorkloadFacts) (out [][]int) {
	targetsOf := func(port, fallback int) []int {
		if f.Service != nil {
			for _, p := range f.Service.Ports {
				if (p.Port == port || p.NodePort == port) && len(p.TargetPorts) > 0 {
					return slices.Clip(p.TargetPorts)
				}
			}
		}
		return []int{fallback}
	}

	if w.gateway != nil {
		var numbers []int
		for _, port := range gatewayPorts(w.gateway) {
			numbers = append(numbers, targetsOf(port, port)...)
		}
		return [][]int{numbers}
	}
	for _, p := range w.ports {
		numbers := targetsOf(p.Port, p.PodPort())
		if e.hasAmbientPods() { // a waypoint sees the Service's port
			numbers = append(numbers, p.Port)
		}
		if p.Protocol != "UDP" {
			out = append(out, numbers)
		}
	}
	return out
}
