package why

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
)

// foreignPolicies returns the policies from other sources that decide about the call at server, if all are known.
func (t *trace) foreignPolicies(server intent.Path) (policies []admit.Object, isKnown bool) {
	if t.Policies == nil {
		return nil, false
	}
	found := t.Policies(t.service, server)[0]
	for i := range found.Configs {
		c := &found.Configs[i]
		if !t.port.Protocol.IsHTTP() && admit.InspectsRequests(c, t.port.PodPort()) { // Istio may detect HTTP, and apply the rule after all
			return nil, false
		}
		owner := t.service.Path
		if c.Namespace != t.known.Namespace(owner) {
			owner = clusterclass.Unreadable // the root namespace is visible only to those who may read all of the cluster's objects
		}
		policies = append(policies, admit.Object{Config: c, Unit: t.service.Path, IsForeign: true, IsHidden: !t.CanSee(server, owner)})
	}
	return policies, found.IsKnown
}

// doubtKeptPolicies makes o unknown if a policy that the service keeps, and whose rules are not known, could reverse it.
func (a *arrival) doubtKeptPolicies(o response.Outcome) response.Outcome {
	service := a.trace.service
	isRefused := o.Verdict == response.VerdictRefused
	for _, p := range a.keptPoliciesOf(a.known, service) {
		mayAdmit := isRefused && p.Allows() && o.Cause != response.CauseDenied
		mayRefuse := !isRefused && (!p.Allows() || o.Cause == response.CauseOpen || o.Cause == response.CauseAudit)
		if mayAdmit || mayRefuse {
			return unknown(response.CauseForeignPolicy, service.Path,
				"Read the policy in the cluster. Only a connected agent can report its rules.",
				"the rules of the kept %s policy %s are not known; apart from that, %s", p.Action, p.Name, o.Message)
		}
	}
	return o
}

// keptPoliciesOf returns the kept policies of a service's pods in st, apart from those that the user may not read.
func (in *callQuery) keptPoliciesOf(st *state.State, service *intent.Object) []v1.KeptPolicy {
	key := serviceKey{in.graphBuilderOf(st), service.Path}
	kept, isKnown := in.keptPolicies[key]
	if isKnown {
		return kept
	}
	for _, other := range topology.PodServices(st, service) { // a policy selects pods, and not a service
		if other == service || in.canRead(other.Path) {
			kept = append(kept, other.ServiceSpec().KeptPolicies...)
		}
	}
	in.keptPolicies[key] = kept
	return kept
}

// policyFix is like [callQuery.editFix] for a raw or a foreign policy.
func (a *arrival) policyFix(change string, policy admit.Object) string {
	if policy.IsForeign {
		return change + " in its chart."
	}
	return a.editFix(change, policy.Unit)
}

// divideByPolicies splits groups of serving clusters, so that a cluster with other policies never hides behind an equivalent one.
func (t *trace) divideByPolicies(groups [][]intent.Path) (classes [][]intent.Path) {
	if t.Policies == nil {
		return groups
	}
	for _, group := range groups {
		indexes := map[*ForeignPolicies]int{}
		for i, policies := range t.Policies(t.service, group...) {
			if _, isKnown := indexes[policies]; !isKnown {
				indexes[policies] = len(classes)
				classes = append(classes, nil)
			}
			classes[indexes[policies]] = append(classes[indexes[policies]], group[i])
		}
	}
	return classes
}

// ForeignPolicies are the AuthorizationPolicies from other sources that apply to a service's pods on a cluster.
// See docs/design/authorization.md#kept-policies.
type ForeignPolicies struct {
	IsKnown bool // if it is false, Configs is empty, and the pods may have any policies
	Configs []resource.Config
}
