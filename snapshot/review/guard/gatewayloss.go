package guard

import (
	"iter"
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// gatewayLosses covers the exposed ports without HTTP, where the gateways check the callers' addresses, and not the pods.
func (p *protection) gatewayLosses(next *protection) (out []loss) {
	for _, service := range p.services {
		after := next.state.Get(service.Path)
		if !slices.Contains(next.services, after) || !plan.ChecksAddressesAtGateway(p.state, service) {
			continue
		}
		var lifted []loss
		for _, client := range topology.ClientsWithCIDRs(p.state, service.Path) {
			if len(topology.RulesOfClient(p.state, client.Path, v1.Deny)) > 0 && !p.keepsDenials(next, client.Path) {
				lifted = append(lifted, denyRulesLoss(client.Path))
			}
		}
		if len(lifted) == 0 && (!topology.RestrictsAddresses(p.state, service) || topology.RestrictsAddresses(next.state, after)) {
			continue
		}

		for was, now := range p.addressFilters(next, service) {
			if now == nil {
				out = append(out, everyAddressLoss)
			} else if p.mayGain(policyOf(v1.Condition{Key: was.Key, NotValues: was.NotValues}), policyOf(*now)) {
				out = append(out, lifted...)
			}
		}
	}
	return out
}

// addressFilters yields the condition with which a gateway checks the addresses of a service's callers, and the one that it has in next.
// The second is nil if the gateway passes on all connections.
func (p *protection) addressFilters(next *protection, service *intent.Object) iter.Seq2[*v1.Condition, *v1.Condition] {
	filtersOf := func(side *protection) map[int]*v1.Condition { // by port
		filters := map[int]*v1.Condition{}
		for _, exposing := range topology.IntentsOfService(side.state, side.state.Get(service.Path)) {
			for _, in := range plan.RoutesFrom(side.state, exposing, side.record).Ingresses() {
				if in.Service.Protocol.IsHTTP() || (in.IsRefused && side == next) {
					continue
				}
				if filters[in.Port] = nil; len(in.Conditions) > 0 {
					filters[in.Port] = &in.Conditions[0]
				}
			}
		}
		return filters
	}
	return func(yield func(was, now *v1.Condition) bool) {
		before := filtersOf(p)
		for port, now := range filtersOf(next) {
			if before[port] != nil && !yield(before[port], now) {
				return
			}
		}
	}
}

// policyOf returns a policy that admits the calls that meet c.
func policyOf(c v1.Condition) []admit.Object {
	when := &security.Condition{Key: c.Key, Values: c.Values, NotValues: c.NotValues}
	return []admit.Object{allowPolicy(&security.Rule{When: []*security.Condition{when}})}
}
