package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// exposureWarnings warns about the changed services that have a host that DNS doesn't publish.
func exposureWarnings(st *state.State, changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		if c.Path.Kind() != intent.KindService || c.New == nil || !c.New.ServiceSpec().IsExposed() {
			continue
		}
		for _, host := range unpublishedHosts(st, c.New) {
			out = append(out, plan.NewProblem(warning.DNSNameNotPublished, c.Path,
				"%s is not published, because it is not in the DNS zone of any cluster that runs the service: publish it yourself", host))
		}
	}
	return out
}

// unpublishedHosts returns the service's hosts that are in none of its clusters' DNS zones, provided that one of its other
// hosts is. If no host is in a cluster's zone, that cluster reports a problem instead.
func unpublishedHosts(st *state.State, service *intent.Object) []string {
	hosts := st.ExternalHosts(service)
	if len(hosts) < 2 {
		return nil
	}
	others := slices.Clone(hosts)
	for _, cluster := range topology.ServerClusters(st, service) {
		if zone := st.Get(cluster).ClusterSpec().DNS; zone != nil {
			others = slices.DeleteFunc(others, zone.Contains)
		}
	}
	if len(others) == len(hosts) {
		return nil
	}
	return others
}
