package intent

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Settings are the options that must be the same on all nodes. They are set by a store command, not by each
// node's flags.
type Settings struct {
	HostSuffix string       `json:"hostSuffix"` // suffix of default global names
	VIPv4      netip.Prefix `json:"vipv4"`
	VIPv6      netip.Prefix `json:"vipv6"`
}

// DefaultSettings returns the settings of a new store.
func DefaultSettings() Settings {
	return Settings{
		HostSuffix: "mesh.internal",
		VIPv4:      netip.MustParsePrefix("240.241.0.0/16"),
		VIPv6:      netip.MustParsePrefix("fd6d:6573:6877::/64"),
	}
}

// WithDefaults returns s with its empty fields filled in from other.
func (s Settings) WithDefaults(other Settings) Settings {
	s.HostSuffix = cmp.Or(s.HostSuffix, other.HostSuffix)
	s.VIPv4 = cmp.Or(s.VIPv4, other.VIPv4)
	s.VIPv6 = cmp.Or(s.VIPv6, other.VIPv6)
	return s
}

// Validate returns an [Error] of kind [Invalid] with all violations in the settings, or nil.
func (s Settings) Validate() error {
	var v field.Violations
	v.In("hostSuffix").Check(field.CheckHost(s.HostSuffix))
	if !s.VIPv4.IsValid() || !s.VIPv4.Addr().Is4() || s.VIPv4.Bits() > 30 {
		v.In("vipv4").Add("must be an IPv4 range of at least four addresses, such as 240.241.0.0/16")
	} else {
		v.In("vipv4").Check(checkRange(s.VIPv4))
	}

	isIPv6 := s.VIPv6.IsValid() && s.VIPv6.Addr().Is6() && !s.VIPv6.Addr().Is4In6()
	if !isIPv6 || s.VIPv6.Bits() > 104 {
		v.In("vipv6").Add("must be an IPv6 range of /104 or wider")
	} else {
		v.In("vipv6").Check(checkRange(s.VIPv6))
	}
	return ErrorOf(Invalid, &v, "the settings are invalid")
}

// checkRange rejects address ranges that proxies can't listen on or that istiod allocates from.
func checkRange(p netip.Prefix) string {
	start := p.Masked().Addr()
	switch {
	case p.Addr() != start:
		return fmt.Sprintf("%s has host bits set: write %s", p, p.Masked())
	case start.IsUnspecified(), start.IsLoopback(), start.IsMulticast():
		return fmt.Sprintf("%s can't be used for service addresses", p)
	}
	return checkIstiodRanges(p)
}

// istiodRanges are the ranges from which istiod allocates addresses to ServiceEntries that have none.
var istiodRanges = []netip.Prefix{netip.MustParsePrefix("240.240.0.0/16"), netip.MustParsePrefix("2001:2::/48")}

// checkIstiodRanges rejects addresses that istiod may allocate to another service.
func checkIstiodRanges(p netip.Prefix) string {
	if i := slices.IndexFunc(istiodRanges, p.Overlaps); i >= 0 {
		return fmt.Sprintf("%s overlaps %s, from which istiod allocates addresses to a cluster's own ServiceEntries, so calls could reach the wrong service: choose addresses outside it",
			p, istiodRanges[i])
	}
	return ""
}
