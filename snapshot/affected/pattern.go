package affected

import (
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// servicesWithChangedPatterns lists the services whose patterns of trust domains differ because a cluster
// has changed. That cluster may have nothing to do with them: a pattern excludes each one that it matches.
func servicesWithChangedPatterns(old, next *state.State, changes []state.Change) (services []intent.Path) {
	mayMatch := func(cluster *intent.Object) bool {
		if cluster == nil || cluster.Kind() != intent.KindCluster {
			return false
		}
		domain := cluster.ClusterSpec().TrustDomain
		return old.MayMatchPattern(domain) || next.MayMatchPattern(domain)
	}
	if !slices.ContainsFunc(changes, func(c state.Change) bool { return mayMatch(c.Old) || mayMatch(c.New) }) {
		return nil
	}
	for client := range next.ClientsPlacedByLabel() {
		was := old.Get(client.Path) // The service of a new client is affected anyway.
		if was != nil && !reflect.DeepEqual(plan.ClientDomains(old, was).Patterns, plan.ClientDomains(next, client).Patterns) {
			services = append(services, client.Path.Service())
		}
	}
	return services
}
