package intent

import (
	"net/netip"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// ValidateState checks s as the state of the object at p. It returns an [Error] of kind [Invalid] with all
// violations, or nil.
func ValidateState(s *v1.ObjectState, p Path) error {
	var v field.Violations
	if !s.QuarantinedAt.IsZero() && p.Kind() != KindCluster {
		v.In("quarantinedAt").Add("is valid only for a cluster")
	}
	if !s.RetiredAt.IsZero() && p.Kind() != KindCluster {
		v.In("retiredAt").Add("is valid only for a cluster")
	}
	if s.Served && p.Kind() != KindCluster {
		v.In("served").Add("is valid only for a cluster")
	}
	vip := s.VirtualAddresses
	at := v.In("virtualAddresses")
	if vip != nil {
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
