package health

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

const authorizationPolicy = "AuthorizationPolicy"

// checkForeignPolicies reports the security policies that are not managed by Meshwright, if they can change the
// result of a call to a workload. Health depends only on their digests, and on the ports on which their rules can match. See
// https://istio.io/latest/docs/reference/config/security/authorization-policy/.
func (e *checks) checkForeignPolicies(w *workload, f *intent.WorkloadFacts) {
	if w.gateway != nil && w.gateway.Role == v1.EastWest { // Istio applies no policy to AUTO_PASSTHROUGH
		return
	}
	e.checkKeptPolicies(w, f)
	if len(f.ForeignPolicies) == 0 {
		return
	}

	if len(f.ForeignPolicies) == intent.MaxFactValues {
		e.add(response.LevelUnknown, checkForeignPolicy, w, "Merge some of the policies.",
			"An agent reports at most %d policies for the pods with the label %s, so others may apply.",
			intent.MaxFactValues, describePods(w.Workload))
	}

	var allows []intent.PolicyFacts
	ports := e.policyPorts(w, f)
	declared := slices.Concat(ports...)
	for _, p := range f.ForeignPolicies {
		switch {
		case p.Kind == "RequestAuthentication":
			e.addForeignPolicy(response.LevelWarning, w, p, "Check that it trusts only the issuers that you intend.",
				"may change which tokens are valid")
		case p.Kind == "PeerAuthentication":
			e.checkPeerAuthentication(w, p, declared)
		case p.Action != "ALLOW":
			if mayMatch(p, declared) || mayMatch(p, w.openPorts) {
				e.addUnlessKept(response.LevelUnknown, w, p, "may refuse declared calls")
			}
		case !w.isEnforced && !f.HasManagedAllow:
			allows = append(allows, p)
		case !mayMatch(p, declared): // the pods already refuse whatever no policy allows
		case w.isEnforced:
			e.addUnlessKept(response.LevelError, w, p,
				"may allow callers that no intent allows, while the service's clients may make calls that the policy would refuse",
			).onlyAllows = true
		default:
			e.addUnlessKept(response.LevelUnknown, w, p,
				"may allow calls that Meshwright's policies refuse, and the reverse").onlyAllows = true
		}
	}
	if len(allows) > 0 {
		e.checkOnlyAllows(w, allows, ports)
	}
}

// checkOnlyAllows checks pods whose intents admit every caller, but which accept only the calls that the foreign policies in
// allows match. ports is the result of [checks.policyPorts].
func (e *checks) checkOnlyAllows(w *workload, allows []intent.PolicyFacts, ports [][]int) {
	isMeantToRefuse := slices.ContainsFunc(w.kept, v1.KeptPolicy.Allows)
	isShutOff := func(numbers []int) bool {
		return !slices.ContainsFunc(allows, func(p intent.PolicyFacts) bool { return mayMatch(p, numbers) })
	}
	if slices.ContainsFunc(ports, isShutOff) {
		e.addForeignPolicy(response.LevelError, w, allows[0],
			"If the pods should accept calls, admit their callers with an ALLOW policy, or as the clients of a service with `authorization: clients`.",
			"refuses their calls, because no ALLOW policy covers their ports")
	}

	for _, p := range allows {
		decidesPort := func(numbers []int) bool {
			isOpen := slices.ContainsFunc(allows, func(other intent.PolicyFacts) bool { return alwaysMatches(other, numbers) })
			return mayMatch(p, numbers) && (!isOpen || isMeantToRefuse)
		}
		if slices.ContainsFunc(ports, decidesPort) {
			e.addUnlessKept(response.LevelUnknown, w, p, "decides which calls they accept")
		}
	}
}

// addUnlessKept adds a finding about an AuthorizationPolicy, which has level unless the workload keeps the policy.
func (e *checks) addUnlessKept(level response.Level, w *workload, p intent.PolicyFacts, effect string) *finding {
	// Deleting a policy that refuses calls would allow them, so only an enforced service's ALLOW policy may be deleted.
	fix := w.adviseOnListing(p)
	switch listing := w.listingOf(p); {
	case listing == listed:
		level = response.LevelInfo
		effect = "is listed in keptPolicies"
		fix = ""
	case listing == changed:
		fix = w.adviseOnChange(p)
	case !p.Entry().Allows() || w.gateway != nil:
	case w.isEnforced:
		fix = "If the clients replace the policy, remove it from its chart: see `meshwright help tasks/init`. " + fix
	default:
		fix = "If clients are to replace the policy, leave it until they are enforced: see `meshwright help tasks/init`. " + fix
	}
	return e.addForeignPolicy(level, w, p, fix, effect)
}

func (e *checks) addForeignPolicy(level response.Level, w *workload, p intent.PolicyFacts, fix, effect string) *finding {
	f := e.add(level, checkForeignPolicy, w, fix,
		"%s %s/%s is not managed by Meshwright. It applies to the pods with the label %s, and %s.",
		p.Kind, p.Namespace, p.Name, describePods(w.Workload), effect)
	f.detail = p.Kind + " " + p.Namespace + "/" + p.Name
	f.isAboutRules = p.Kind == authorizationPolicy
	return f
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
