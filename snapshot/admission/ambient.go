package admission

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// validateAmbientCalls refuses a write of intents that introduces a call which ambient mode does not support.
// If a cluster record brings such a call about, the call only gets a problem in its status. It does not
// block later writes either, because one of them may revoke a client.
func validateAmbientCalls(old, next *state.Set, written, affectedUnits []intent.Path, canRead func(intent.Path) bool) error {
	if !next.MayUseAmbient() {
		return nil
	}
	isWritten := map[intent.Path]bool{}
	for _, path := range written {
		isWritten[path] = true
	}
	for _, unit := range affectedUnits {
		for _, caller := range writtenCallers(next, next.Get(unit), isWritten) {
			refusals := plan.AddedAmbientRefusals(old, next, caller)
			if len(refusals) > 0 {
				cluster := slices.Min(slices.Collect(maps.Keys(refusals)))
				refusal := plan.NewProblem("", "%s on cluster %s: %s", caller, cluster.ClusterName(), refusals[cluster])
				if canRead != nil {
					refusal = refusal.For(canRead)
				}
				return intent.Errorf(intent.Invalid, "%s", refusal.Message)
			}
		}
	}
	return nil
}

// writtenCallers returns an outbound, or the clients of an inbound, if a write changes them, their
// service, or a group that places one of the apps. The unit is nil if it was deleted.
func writtenCallers(set *state.Set, unit *intent.Object, isWritten map[intent.Path]bool) (callers []intent.Path) {
	if unit == nil {
		return nil
	}
	isUnitWritten := isWritten[unit.Path] || isWritten[unit.Path.Group()]
	if unit.Kind() == intent.KindOutbound && isUnitWritten {
		return []intent.Path{unit.Path}
	}
	if unit.Kind() == intent.KindInbound {
		for client := range set.List(intent.KindClient, unit.Path) {
			if isUnitWritten || isWritten[client.Path] || isWritten[intent.ClientGroup(client)] {
				callers = append(callers, client.Path)
			}
		}
	}
	return callers
}
