package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// renameWarnings warns about each service whose pods get a different host. Callers of the old host are cut off.
func renameWarnings(old, next *state.State, changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		was := old.Get(c.Path)
		if was == nil || was.Kind() != intent.KindService {
			continue
		}
		host, services := old.Host(was), replacementsOf(old, next, was)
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

// replacementsOf returns the services in next that replace was, a service in old.
func replacementsOf(old, next *state.State, was *intent.Object) []*intent.Object {
	if is := next.Get(was.Path); is != nil && next.Host(is) == old.Host(was) {
		return []*intent.Object{is}
	}
	services := slices.Collect(next.ServicesSelecting(old.Namespace(was.Path), old.PodLabels(was)))
	services = slices.DeleteFunc(services, func(o *intent.Object) bool { return old.Get(o.Path) != nil && next.Host(o) != old.Host(was) })
	if successor := next.Successor(old, was); successor != nil {
		return append([]*intent.Object{successor}, services...)
	}
	return services
}
