package intent

import (
	"cmp"
	"fmt"
	"net/netip"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Settings are decisions that all nodes must share. They are set by a
// command, not by each node's flags.
type Settings struct {
	HostSuffix string       `json:"hostSuffix"` // of default global names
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
	if !s.VIPv4.IsValid() {
		s.VIPv4 = other.VIPv4
	}
	if !s.VIPv6.IsValid() {
		s.VIPv6 = other.VIPv6
	}
	return s
}

// Validate returns an [Error] with all violations in the settings, or nil.
func (s Settings) Validate() error {
	var v field.Violations
	v.In("hostSuffix").Check(field.CheckHost(s.HostSuffix))
	if !s.VIPv4.IsValid() || !s.VIPv4.Addr().Is4() || s.VIPv4.Bits() > 30 {
		v.In("vipv4").Add("must be an IPv4 range of at least four addresses, such as 240.241.0.0/16")
	} else {
		v.In("vipv4").Check(checkRangeStart(s.VIPv4))
	}
	if !s.VIPv6.IsValid() || !s.VIPv6.Addr().Is6() || s.VIPv6.Addr().Is4In6() || s.VIPv6.Bits() > 104 {
		v.In("vipv6").Add("must be an IPv6 range of /104 or wider")
	} else {
		v.In("vipv6").Check(checkRangeStart(s.VIPv6))
	}
	return ErrorOf(Invalid, &v, "the settings are invalid")
}

// checkRangeStart refuses ranges of addresses at which no proxy can listen.
func checkRangeStart(p netip.Prefix) string {
	start := p.Masked().Addr()
	switch {
	case p.Addr() != start:
		return fmt.Sprintf("%s has host bits set: write %s", p, p.Masked())
	case start.IsUnspecified(), start.IsLoopback(), start.IsMulticast():
		return fmt.Sprintf("%s is not a range that services can have addresses in", p)
	}
	return ""
}
