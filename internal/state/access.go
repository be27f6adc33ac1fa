package state

import (
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// RestrictsAddresses reports whether callers outside the mesh must match the CIDRs of one of the service's
// clients. Otherwise they may call an exposed port from any address.
func (s *State) RestrictsAddresses(service *intent.Object) bool {
	return s.ListsAddresses(service) && intent.RestrictsCallers(service)
}

// ListsAddresses is like [State.RestrictsAddresses], but ignores whether the service's authorization mode
// enforces the restriction.
func (s *State) ListsAddresses(service *intent.Object) bool {
	x := service.ServiceSpec().External
	return x != nil && x.ClientsOnly || len(s.ClientsWithCIDRs(service.Path)) > 0
}

// RestrictsClient reports whether a client is limited to the calls that match its ALLOW access points. The
// result matters only if the service restricts or audits its callers.
func (s *State) RestrictsClient(client *intent.Object) bool {
	if access := client.ClientSpec().Access; access != "" {
		return access == v1.AccessListed
	}
	return s.HasAllowAccessPoint(client.Path)
}

// HasAllowAccessPoint reports whether a client has an access point with the action ALLOW.
func (s *State) HasAllowAccessPoint(client intent.Path) bool {
	for o := range s.List(intent.KindAccessPoint, client) {
		if o.AccessPointSpec().Action == v1.Allow {
			return true
		}
	}
	return false
}
