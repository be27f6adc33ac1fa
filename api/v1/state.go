package v1

import (
	"net/netip"
	"time"
)

// Exported holds the part of a document that only exports contain.
type Exported struct {
	// The hub-assigned state that affects the clusters' configuration. `meshwright export` writes it. It is applied only
	// by a write that creates the object, and such a write requires the admin role.
	State ObjectState `json:"state,omitzero"`
}

// ObjectState holds the store-assigned fields of an object that affect cluster configuration. Exports include
// it. A write that creates the object can supply it, so that another store generates the same configuration.
// All other writes ignore it.
type ObjectState struct {
	// When the object was created. If two objects conflict, Istio prefers the older one.
	CreatedAt time.Time `json:"createdAt,omitzero"`

	// When the cluster was quarantined.
	QuarantinedAt time.Time `json:"quarantinedAt,omitzero"`

	// When the cluster was retired.
	RetiredAt time.Time `json:"retiredAt,omitzero"`

	// Whether the hub has served the cluster. A join script then fills in none of the values that the record omits.
	Served bool `json:"served,omitempty"`

	// The virtual addresses of a service's global name or of an external service's host. If they are already in use,
	// different addresses are assigned. Addresses in 240.240.0.0/16 and 2001:2::/48 are rejected, because istiod
	// allocates from these ranges.
	VirtualAddresses *VIP `json:"virtualAddresses,omitempty"`
}

// VIP is the pair of virtual IP addresses of a global name, or of a host outside the mesh.
type VIP struct {
	// The virtual IPv4 address.
	V4 netip.Addr `json:"v4"`
	// The virtual IPv6 address.
	V6 netip.Addr `json:"v6"`
}
