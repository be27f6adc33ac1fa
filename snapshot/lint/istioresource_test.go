package lint

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
)

// TestCompetingRawObjects checks the response to writing IstioResources that conflict, where istiod would use
// only the older object.
func TestCompetingRawObjects(t *testing.T) {
	put := func(i int, kind, spec string) intent.Op {
		raw := fleettest.IstioResourceSpec(fmt.Sprint("r", i), 0)
		raw.Resource.Kind, raw.Resource.Spec = kind, json.RawMessage(spec)
		return fleettest.PutOp(t, fleettest.IstioResourcePath(0, i), raw)
	}
	entry := func(i int, address, protocol string) intent.Op {
		return put(i, "ServiceEntry", fmt.Sprintf(`{"hosts":["h%d.example"],"addresses":[%q],"ports":[{"number":9000,"name":"p","protocol":%q}],"resolution":"DNS"}`, i, address, protocol))
	}
	const rule = `{"host":"svc7.shop.mesh.internal"%s}`
	service := fleettest.PutOp(t, fleettest.ServicePath(0, 7), fleettest.ServiceSpec(7))
	for _, test := range []struct {
		name               string
		first, second      intent.Op
		rejection, warning string
	}{
		{"a rule for a global name", service, put(1, "DestinationRule", fmt.Sprintf(rule, "")), "is the global name of", ""},
		{"a global name for a rule", put(1, "DestinationRule", fmt.Sprintf(rule, "")), service, "already has a DestinationRule in", ""},
		{"a rule for some pods", service, put(1, "DestinationRule", fmt.Sprintf(rule, `,"workloadSelector":{"matchLabels":{"app":"a"}}`)), "", ""},
		{"one address and port", entry(1, "10.1.1.1", "TCP"), entry(2, "10.1.1.1", "TCP"), "", "Istio resource r2: the ServiceEntry has the same address 10.1.1.1 and port 9000 as the ServiceEntry in Istio resource r1"},
		{"another address", entry(1, "10.1.1.1", "TCP"), entry(2, "10.1.1.2", "TCP"), "", ""},
		{"HTTP has the host", entry(1, "10.1.1.1", "HTTP"), entry(2, "10.1.1.1", "HTTP"), "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			m := fleettest.Clusters(t, 1)
			m.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0))...)
			m.MustApply(t, test.first)
			if test.rejection != "" {
				if err := m.Apply(test.second); err == nil || !strings.Contains(err.Error(), test.rejection) {
					t.Errorf("the write ends with %v, want %q", err, test.rejection)
				}
				return
			}
			warnings, err := validateWrite(t, m, nil, test.second)
			if text := strings.Join(warnings, "\n"); err != nil || !strings.Contains(text, test.warning) || test.warning == "" && text != "" {
				t.Errorf("the write ends with %v and the warnings %q, want %q", err, text, test.warning)
			}
		})
	}
}
