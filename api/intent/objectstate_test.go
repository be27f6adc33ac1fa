package intent

import (
	"errors"
	"net/netip"
	"testing"
)

// TestInvalidState checks that a state is rejected if it is impossible for the object's kind.
func TestInvalidState(t *testing.T) {
	cluster, service := ClusterPath("acme", "a"), serviceAt
	for name, c := range map[string]struct {
		path  Path
		state ObjectState
	}{
		"addresses of a cluster": {cluster, ObjectState{VirtualAddresses: &VIP{netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("::1")}}},
		"one address":            {service, ObjectState{VirtualAddresses: &VIP{V4: netip.MustParseAddr("10.0.0.1")}}},
		"an address of istiod":   {service, ObjectState{VirtualAddresses: &VIP{netip.MustParseAddr("240.240.0.1"), netip.MustParseAddr("fd00::1")}}},
	} {
		var rejection *Error
		if err := c.state.Validate(c.path); !errors.As(err, &rejection) || rejection.Kind != Invalid || len(rejection.Violations) != 1 {
			t.Errorf("%s: %v", name, err)
		}
	}
}
