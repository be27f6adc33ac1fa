package guard

import (
	"fmt"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// closureLosses returns the clusters on which a change opens or closes the namespace of unit. Extending a closed namespace to
// more clusters is a loss only if their agents report something that it affects.
func closureLosses(old, next *state.State, unit intent.Path) map[loss][]intent.Path {
	if unit.Kind() != intent.KindGroup {
		return shutOffLosses(old, next, unit)
	}
	out := map[loss][]intent.Path{}
	if opened := traffic.ClosedOnlyIn(old, next, unit); len(opened) > 0 {
		text := "namespace " + old.Namespace(unit) + " would no longer be closed, so anyone could call its undeclared pods"
		out[loss{opening: text}] = opened
	}
	closed := traffic.ClosedOnlyIn(next, old, unit)
	if len(closed) == 0 {
		return out
	}

	namespace := next.Namespace(unit)
	services := traffic.UndeclaredServices(next, namespace, closed...)
	reported := "agents report no undeclared Service"
	if len(services) > 0 {
		reported = "agents report the Services " + traffic.ListNames(services)
	}
	wasSet := old.Get(unit).ClosesNamespace() && old.Namespace(unit) == namespace
	if !wasSet || len(services) > 0 {
		out[loss{opening: "the undeclared pods in namespace " + namespace + " would refuse all calls, if they have a sidecar: " + reported +
			", but they can't report pods without a Service, or clusters without a connected agent"}] = closed
	}
	if gateways := traffic.UnadmittedGateways(next, namespace, closed...); len(gateways) > 0 {
		text := "these gateways in namespace " + namespace + " would refuse all calls from outside: " + traffic.ListNames(gateways)
		out[loss{opening: text}] = closed
	}
	return out
}

// shutOffLosses returns the clusters on which an open or audited service newly meets a closed namespace.
func shutOffLosses(old, next *state.State, unit intent.Path) map[loss][]intent.Path {
	clusters := sorted.Without(plan.ShutOffClusters(next, next.Get(unit)), plan.ShutOffClusters(old, old.Get(unit)))
	if len(clusters) == 0 {
		return nil
	}
	text := fmt.Sprintf("the closed namespace %s would refuse the calls to %s, which is open or audited",
		next.Namespace(unit), document.Name(unit))
	return map[loss][]intent.Path{{opening: text}: clusters}
}

// voidedClosings returns the groups that keep closing the namespace of t on a cluster, while a policy starts to allow all calls
// to all of its pods.
func (c *policyDiff) voidedClosings(t *target, cluster intent.Path) (groups []intent.Path) {
	if len(t.labels) > 0 || !plan.IsClosed(c.old, t.namespace, c.old.Get(cluster)) {
		return nil
	}
	refusesStrangers := func(st *state.State) bool {
		p := c.protectionOf(st, t, cluster)
		p.policies = append(p.policies, applied.ClosingPolicies(st, t.namespace, st.Get(cluster))...)
		return p.stateAt(otherPort).refusesMesh
	}
	for _, group := range plan.ClosingGroups(c.next, t.namespace, c.next.Get(cluster)) {
		if refusesStrangers(c.old) && !refusesStrangers(c.next) {
			groups = append(groups, group.Path)
		}
	}
	return groups
}
