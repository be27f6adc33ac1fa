package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// renameWarnings warns about each deleted service whose pods get a new service with a different host.
// Gateways keep no routes to a deleted service, so its callers are cut off at once.
func renameWarnings(old, next *state.State, changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		was := old.Get(c.Path)
		if was == nil || was.Kind() != intent.KindService || next.Successor(old, was) != nil {
			continue
		}
		host := old.Host(was)
		services := slices.Collect(next.ServicesSelecting(old.Namespace(c.Path), was.ServiceSpec().AppLabel))
		services = slices.DeleteFunc(services, func(o *intent.Object) bool { return old.Get(o.Path) != nil })
		keepsHost := slices.ContainsFunc(services, func(o *intent.Object) bool { return next.Host(o) == host })
		if len(services) == 0 || keepsHost {
			continue
		}

		var callers []intent.Path
		for client := range old.List(intent.KindClient, c.Path) {
			callers = state.UniteClusters(callers, old.ClientClusters(client))
		}
		if len(callers) > 0 {
			out = append(out, plan.NewProblem(services[0].Path, "calls from %s to the old host %s will fail: keep the old service until its callers use %s",
				old.DescribeClusters(callers), host, next.Host(services[0])))
		}
	}
	return out
}
