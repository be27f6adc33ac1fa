package intent

import (
	"errors"
	"net/netip"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// TestInvalidState checks that a state is rejected if it is impossible for the object's kind.
func TestInvalidState(t *testing.T) {
	cluster, service := ClusterPath("acme", "a"), serviceAt
	for name, c := range map[string]struct {
		path  Path
		state v1.ObjectState
	}{
		"addresses of a cluster": {cluster, v1.ObjectState{VirtualAddresses: &v1.VIP{V4: netip.MustParseAddr("10.0.0.1"), V6: netip.MustParseAddr("::1")}}},
		"one address":            {service, v1.ObjectState{VirtualAddresses: &v1.VIP{V4: netip.MustParseAddr("10.0.0.1")}}},
		"an address of istiod":   {service, v1.ObjectState{VirtualAddresses: &v1.VIP{V4: netip.MustParseAddr("240.240.0.1"), V6: netip.MustParseAddr("fd00::1")}}},
	} {
		var rejection *Error
		if err := ValidateState(&c.state, c.path); !errors.As(err, &rejection) || rejection.Kind != Invalid || len(rejection.Violations) != 1 {
			t.Errorf("%s: %v", name, err)
		}
	}
}
