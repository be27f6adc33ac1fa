package affected

import (
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// ServicesWithChangedPatterns returns the services whose trust domain patterns differ because a cluster has
// changed. That cluster may be unrelated to the services, because a pattern must exclude every unrelated
// cluster that it would match.
func ServicesWithChangedPatterns(old, next *state.State, changes []state.Change) (services []intent.Path) {
	if !slices.ContainsFunc(changes, topology.MayChangePatterns) {
		return nil
	}
	before, wasLimited := topology.GatewayDomains(old)
	if after, isLimited := topology.GatewayDomains(next); wasLimited != isLimited || !reflect.DeepEqual(before, after) {
		for o := range next.List(intent.KindService, "") {
			if plan.AdmitsAnyIdentity(o) {
				services = append(services, o.Path)
			}
		}
	}
	for client := range topology.ClientsPlacedByLabel(next) {
		previous := old.Get(client.Path) // The service of a new client is affected anyway.
		if previous != nil && !reflect.DeepEqual(plan.ClientDomains(old, previous).Patterns, plan.ClientDomains(next, client).Patterns) {
			services = append(services, client.Path.Service())
		}
	}
	for service := range topology.ServicesWithCenters(next) {
		for _, part := range topology.IntentsOfService(next, service) {
			previous := old.Get(part.Path)
			hasIngress := previous != nil && plan.IsExposedByAny(next, part)
			if hasIngress && !reflect.DeepEqual(ingressPatterns(old, previous), ingressPatterns(next, part)) {
				services = append(services, part.Path)
			}
		}
	}
	return services
}

func ingressPatterns(st *state.State, service *intent.Object) []intent.DomainPattern {
	return topology.VisibilityOf(st, service).IngressPatterns()
}
