package admission

import (
	"slices"

	"github.com/meshwright/meshwright/snapshot/diff"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// validateAmbientCalls rejects a write of intents that introduces a call that ambient mode does not support. If
// a change to a cluster record introduces such a call, the problem is only reported in the status. An existing
// unsupported call does not block later writes either, because such a write may be revoking a client.
func validateAmbientCalls(old, next *state.State, written, affectedUnits []intent.Path, canRead func(intent.Path) bool) error {
	if !next.MayUseAmbient() {
		return nil
	}
	isWritten := map[intent.Path]bool{}
	for _, path := range written {
		isWritten[path] = true
	}
	needs := sidecarNeeds{state: next, reasons: map[placedApp]plan.Problem{}}
	for _, unit := range affectedUnits {
		for _, caller := range writtenCallers(next, next.Get(unit), isWritten) {
			needs.addRejectedCalls(next.Get(caller), plan.AddedAmbientRejections(old, next, caller))
		}
	}
	if len(needs.reasons) == 0 {
		return nil
	}
	needs.followCalls(affectedUnits)
	return needs.refusal(canRead)
}

// writtenCallers returns the callers in unit that the write touches. A caller is an external service or one of
// a service's clients. It is touched if the write changes the caller, its service, or a group that places
// either app. unit is nil if it was deleted.
func writtenCallers(st *state.State, unit *intent.Object, isWritten map[intent.Path]bool) (callers []intent.Path) {
	if unit == nil {
		return nil
	}
	isUnitWritten := isWritten[unit.Path] || isWritten[unit.Path.Group()]
	if unit.Kind() == intent.KindExternalService && isUnitWritten {
		return []intent.Path{unit.Path}
	}
	if unit.Kind() == intent.KindService {
		for client := range st.List(intent.KindClient, unit.Path) {
			if isUnitWritten || isWritten[client.Path] || isWritten[intent.ClientGroup(client)] {
				callers = append(callers, client.Path)
			}
		}
	}
	return callers
}

// validateAmbientPorts rejects a write of intents that leaves a service in ambient mode without a targetPort.
// In ambient mode, the service's global name resolves to the pods instead of the Kubernetes Service, even for
// callers with sidecars, so guessing the wrong port would make all calls fail.
func validateAmbientPorts(d *diff.Diff, written []intent.Path, canRead func(intent.Path) bool) error {
	if !d.New.MayUseAmbient() || !slices.ContainsFunc(written, func(p intent.Path) bool { return p.Group() != "" }) {
		return nil
	}
	for _, service := range d.Units() {
		if service.Kind() != intent.KindService {
			continue
		}
		if cluster := findGuessedPort(d.New, service); cluster != "" && findGuessedPort(d.Old, service) == "" {
			rejection := plan.NewProblem("", "", "%s on cluster %s: %s", service, cluster.ShortClusterName(), plan.AmbientNeedsTargetPort)
			return intent.Errorf(intent.Invalid, "%s", rejection.For(canRead).Message)
		}
	}
	return nil
}

// findGuessedPort returns a cluster on which the service runs in ambient mode with an unknown pod port, or ""
// if there is none.
func findGuessedPort(st *state.State, path intent.Path) intent.Path {
	service := st.Get(path)
	if service == nil || plan.HasKnownPodPorts(service.ServiceSpec()) {
		return ""
	}
	for _, cluster := range st.RecordsOf(topology.ServerClusters(st, service)) {
		if plan.ServedPlane(st, service, cluster).HasZtunnel() {
			return cluster.Path
		}
	}
	return ""
}
