package lint

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A Rename is a change that gives a service's pods a different host, and so cuts off the callers of the old host.
type Rename struct {
	Service  intent.Path   // the service that has the new host
	From, To string        // the hosts
	Callers  []intent.Path // the clusters that run clients of the old host
}

func renameWarnings(old, next *state.State, changes []state.Change) (out []plan.Problem) {
	for _, r := range Renames(old, next, changes) {
		out = append(out, plan.NewProblem(warning.HostChanged, r.Service,
			"calls from %s to the old host %s will fail: keep the old service until its callers use %s",
			topology.DescribeClusters(old, r.Callers), r.From, r.To))
	}
	for _, c := range changes {
		if c.Path.Kind() == intent.KindService && c.Old != nil {
			out = append(out, externalRenameWarnings(old, next, c.Old)...)
		}
	}
	return out
}

// externalRenameWarnings warns if a service stays exposed, but no service has one of its former external hosts.
func externalRenameWarnings(old, next *state.State, before *intent.Object) (out []plan.Problem) {
	for _, from := range old.ExternalHosts(before) {
		if len(slices.Collect(topology.ServicesWithExternalHost(next, from))) > 0 {
			continue
		}
		services := replacementsOf(old, next, before)
		if i := slices.IndexFunc(services, func(o *intent.Object) bool { return o.ServiceSpec().IsExposed() }); i >= 0 {
			out = append(out, plan.NewProblem(warning.HostChanged, services[i].Path,
				"calls from outside the mesh to the old host %s will fail: keep it in expose.hosts until its callers use %s",
				from, strings.Join(next.ExternalHosts(services[i]), " or ")))
		}
	}
	return out
}

// Renames returns the renames of services that have clients, given the changes between old and next.
func Renames(old, next *state.State, changes []state.Change) (out []Rename) {
	for _, c := range changes {
		before := old.Get(c.Path)
		if before == nil || before.Kind() != intent.KindService {
			continue
		}
		host := old.Host(before)
		services := replacementsOf(old, next, before)
		keepsHost := slices.ContainsFunc(services, func(o *intent.Object) bool { return next.Host(o) == host })
		if len(services) == 0 || keepsHost {
			continue
		}

		var callers []intent.Path
		for client := range old.List(intent.KindClient, c.Path) {
			callers = state.UniteClusters(callers, topology.ClientClusters(old, client))
		}
		if len(callers) > 0 {
			out = append(out, Rename{Service: services[0].Path, From: host, To: next.Host(services[0]), Callers: callers})
		}
	}
	return out
}

// replacementsOf returns the services in next that replace before, a service in old.
func replacementsOf(old, next *state.State, before *intent.Object) []*intent.Object {
	if after := next.Get(before.Path); after != nil && next.Host(after) == old.Host(before) {
		return []*intent.Object{after}
	}
	services := slices.Collect(topology.ServicesSelecting(next, old.Namespace(before.Path), old.PodLabels(before)))
	services = slices.DeleteFunc(services, func(o *intent.Object) bool {
		return old.Get(o.Path) != nil && next.Host(o) != old.Host(before)
	})
	if successor := topology.Successor(next, old, before); successor != nil {
		return append([]*intent.Object{successor}, services...)
	}
	return services
}
