package state

import "github.com/meshwright/meshwright/api/intent"

// RestrictsAddresses reports whether callers outside the mesh must be among the clients of an
// inbound that have CIDRs. Otherwise they may call an exposed port from every address.
func (s *Set) RestrictsAddresses(inbound *intent.Object) bool {
	return s.ListsAddresses(inbound) && intent.RestrictsCallers(inbound)
}

// ListsAddresses is like [Set.RestrictsAddresses], whether or not the inbound's authorization
// enforces the limit.
func (s *Set) ListsAddresses(inbound *intent.Object) bool {
	x := inbound.Spec.(*intent.InboundSpec).External
	return x != nil && x.ClientsOnly || len(s.ClientsWithCIDRs(inbound.Path)) > 0
}

// RestrictsClient reports whether a client is limited to the calls that its ALLOW access
// points name. It matters only if the inbound restricts or audits its callers.
func (s *Set) RestrictsClient(client *intent.Object) bool {
	if access := client.Spec.(*intent.ClientSpec).Access; access != "" {
		return access == intent.AccessListed
	}
	return s.HasAllowAccessPoint(client.Path)
}

// HasAllowAccessPoint reports whether a client has an access point with the action ALLOW.
func (s *Set) HasAllowAccessPoint(client intent.Path) bool {
	for o := range s.List(intent.KindAccessPoint, client) {
		if o.Spec.(*intent.AccessPointSpec).Action == intent.Allow {
			return true
		}
	}
	return false
}
