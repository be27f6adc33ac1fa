package state

import "github.com/meshwright/meshwright/api/intent"

// RestrictsAddresses reports whether callers outside the mesh must be among the clients of a
// service that have CIDRs. Otherwise they may call an exposed port from every address.
func (s *State) RestrictsAddresses(service *intent.Object) bool {
	return s.ListsAddresses(service) && intent.RestrictsCallers(service)
}

// ListsAddresses is like [State.RestrictsAddresses], whether or not the service's authorization
// enforces the limit.
func (s *State) ListsAddresses(service *intent.Object) bool {
	x := service.ServiceSpec().External
	return x != nil && x.ClientsOnly || len(s.ClientsWithCIDRs(service.Path)) > 0
}

// RestrictsClient reports whether a client is limited to the calls that its ALLOW access
// points name. It matters only if the service restricts or audits its callers.
func (s *State) RestrictsClient(client *intent.Object) bool {
	if access := client.ClientSpec().Access; access != "" {
		return access == intent.AccessListed
	}
	return s.HasAllowAccessPoint(client.Path)
}

// HasAllowAccessPoint reports whether a client has an access point with the action ALLOW.
func (s *State) HasAllowAccessPoint(client intent.Path) bool {
	for o := range s.List(intent.KindAccessPoint, client) {
		if o.AccessPointSpec().Action == intent.Allow {
			return true
		}
	}
	return false
}
