package intent

import (
	"net/netip"
)

// VIP is the pair of virtual IP addresses of a global name, or of a host outside the mesh.
type VIP struct {
	V4 netip.Addr `json:"v4"`
	V6 netip.Addr `json:"v6"`
}
