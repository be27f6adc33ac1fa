package intent

import (
	"net/netip"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// ObjectState holds the store-assigned fields of an object that affect cluster configuration. Exports include
// it. A write that creates the object can supply it, so that another store generates the same configuration.
// All other writes ignore it.
type ObjectState struct {
	// CreatedAt is when the object was created: istiod prefers the older of two
	// conflicting objects.
	CreatedAt time.Time `json:"createdAt,omitzero"`

	// QuarantinedAt is when a cluster was quarantined.
	QuarantinedAt time.Time `json:"quarantinedAt,omitzero"`

	// RetiredAt is when a cluster was retired.
	RetiredAt time.Time `json:"retiredAt,omitzero"`

	// VirtualAddresses are the addresses of a service's global name or an external service's host. If they are
	// already in use, the store assigns different ones. They may be outside the ranges in the store's settings,
	// which apply only to new addresses.
	VirtualAddresses *VIP `json:"virtualAddresses,omitempty"`
}

// Validate checks s as the state of the object at p. It returns an [Error] of kind [Invalid] with all
// violations, or nil.
func (s *ObjectState) Validate(p Path) error {
	var v field.Violations
	if !s.QuarantinedAt.IsZero() && p.Kind() != KindCluster {
		v.In("quarantinedAt").Add("is valid only for a cluster")
	}
	if !s.RetiredAt.IsZero() && p.Kind() != KindCluster {
		v.In("retiredAt").Add("is valid only for a cluster")
	}
	if vip, at := s.VirtualAddresses, v.In("virtualAddresses"); vip != nil {
		isService := p.Kind() == KindService || p.Kind() == KindExternalService
		isValidV4 := vip.V4.Is4() && vip.V4.IsGlobalUnicast()
		isValidV6 := vip.V6.Is6() && vip.V6.IsGlobalUnicast()
		if !isService || !isValidV4 || !isValidV6 {
			at.Add("must be one IPv4 and one IPv6 address, and is valid only for a service or an external service")
		}
		for _, address := range []netip.Addr{vip.V4, vip.V6} {
			at.Check(checkIstiodRanges(netip.PrefixFrom(address, address.BitLen())))
		}
	}
	return ErrorOf(Invalid, &v, "the object's state is invalid")
}
