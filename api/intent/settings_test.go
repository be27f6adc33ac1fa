package intent

import (
	"net/netip"
	"strings"
	"testing"
)

// TestRangesOfIstiod checks that settings are rejected if their address ranges overlap those that istiod
// allocates from.
func TestRangesOfIstiod(t *testing.T) {
	for text, want := range map[string]string{
		"240.240.0.0/16":     "/vipv4 240.240.0.0/16 overlaps 240.240.0.0/16",
		"240.240.7.0/24":     "/vipv4 240.240.7.0/24 overlaps 240.240.0.0/16",
		"240.0.0.0/8":        "/vipv4 240.0.0.0/8 overlaps 240.240.0.0/16",
		"2001:2:0:f0f0::/64": "/vipv6 2001:2:0:f0f0::/64 overlaps 2001:2::/48",
		"2001::/16":          "/vipv6 2001::/16 overlaps 2001:2::/48",
		"240.239.0.0/16":     "",
		"2001:2:1::/64":      "",
	} {
		s := DefaultSettings()
		if p := netip.MustParsePrefix(text); p.Addr().Is4() {
			s.VIPv4 = p
		} else {
			s.VIPv6 = p
		}
		if err := s.Validate(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", text, err, want)
		}
	}
}
