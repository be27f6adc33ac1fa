package admission

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/state"
)

// TestValidateIstioResource checks which Istio resources are refused, and that the error
// names the field.
func TestValidateIstioResource(t *testing.T) {
	const (
		group = "/v2/projects/p/composite-apps/a/v1/deployment-intent-groups/g"
		tg    = group + "/traffic-group-intents/tg"
	)
	set := state.NewSet()
	set = fleettest.PutJSON(t, set, 0, "/v2/cluster-providers/edge/clusters/one", []byte(`{"spec":{}}`))
	set = fleettest.PutJSON(t, set, 1, group, []byte(`{"spec":{"namespace":"shop"}}`))
	set = fleettest.PutJSON(t, set, 2, tg, []byte(`{"spec":{}}`))
	resource := func(text string) *intent.Object {
		body := `{"spec":{"clusters":{"clusters":[{"clusterProvider":"edge","cluster":"one"}]},"resource":` + text + `}}`
		return fleettest.PutJSON(t, set, 3, tg+"/istio-resources/r", []byte(body)).Get(tg + "/istio-resources/r")
	}
	for _, test := range []struct {
		name, resource, field, message string
	}{
		{"good", `{"apiVersion":"networking.istio.io/v1beta1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hosts":["a.example.com"],"resolution":"DNS","ports":[{"number":80,"name":"http","protocol":"HTTP"}]}}`, "", ""},
		{"Gateway API", `{"apiVersion":"gateway.networking.k8s.io/v1","kind":"HTTPRoute","metadata":{"name":"a"},"spec":{"hostnames":["a.example"]}}`, "", ""},
		{"Gateway API's older version", `{"apiVersion":"gateway.networking.k8s.io/v1alpha2","kind":"TCPRoute","metadata":{"name":"a"}}`, "", ""},
		{"Gateway API's unknown version", `{"apiVersion":"gateway.networking.k8s.io/v2","kind":"TCPRoute","metadata":{"name":"a"},"spec":{"rules":[]}}`, "/spec/resource/apiVersion", "use gateway.networking.k8s.io/v1 or gateway.networking.k8s.io/v1alpha2"},
		{"Gateway API's unknown field", `{"apiVersion":"gateway.networking.k8s.io/v1","kind":"HTTPRoute","metadata":{"name":"a"},"spec":{"hosts":["a.example"]}}`, "/spec/resource/spec", `unknown field "spec.hosts"`},
		{"Secret", `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a"},"spec":{}}`, "/spec/resource/kind", "can't be delivered by this release"},
		{"another kind", `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"a"},"spec":{}}`, "/spec/resource/kind", "can't be delivered by this release"},
		{"another group", `{"apiVersion":"v1","kind":"Gateway","metadata":{"name":"a"},"spec":{}}`, "/spec/resource/kind", "can't be delivered by this release"},
		{"unknown field", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hostz":["a.example.com"]}}`, "/spec/resource/spec", `unknown field "hostz"`},
		{"wrong type", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hosts":"a.example.com"}}`, "/spec/resource/spec", "can't be read as the spec of kind ServiceEntry"},
		{"refused by Istio", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hosts":["a.example.com","b.example.com"],"resolution":"STATIC","ports":[{"number":80,"name":"tcp","protocol":"TCP"}]}}`, "/spec/resource/spec", "multiple hosts provided with non-HTTP, non-TLS ports"},
		{"no spec", `{"apiVersion":"networking.istio.io/v1","kind":"DestinationRule","metadata":{"name":"a"}}`, "/spec/resource/spec", "is refused by Istio"},
		{"a generated object's name", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"mw-p-g"},"spec":{"hosts":["a.example.com"]}}`, "/spec/resource/metadata/name", "kept for generated objects"},
	} {
		t.Run(test.name, func(t *testing.T) {
			err := validateIstioResource(set, resource(test.resource))
			if test.field == "" {
				if err != nil {
					t.Fatal(err)
				}
				return
			}
			var refusal *intent.Error
			if !errors.As(err, &refusal) || refusal.Kind != intent.Invalid || len(refusal.Violations) != 1 {
				t.Fatalf("error is %v, want one violation", err)
			}
			v := refusal.Violations[0]
			if v.Field != test.field || !strings.Contains(v.Message, test.message) || strings.ContainsAny(v.Message, "\n\u00a0") {
				t.Errorf("violation is %+v, want %s: %s", v, test.field, test.message)
			}
		})
	}
}

// TestCompetingRawObjects checks the answer to raw objects of which istiod would use the older one.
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
	service := fleettest.PutOp(t, fleettest.InboundPath(0, 7), fleettest.InboundSpec(7))
	for _, test := range []struct {
		name             string
		first, second    intent.Op
		refusal, warning string
	}{
		{"a rule for a global name", service, put(1, "DestinationRule", fmt.Sprintf(rule, "")), "is the global name of", ""},
		{"a global name for a rule", put(1, "DestinationRule", fmt.Sprintf(rule, "")), service, "has the DestinationRule in", ""},
		{"a rule for some pods", service, put(1, "DestinationRule", fmt.Sprintf(rule, `,"workloadSelector":{"matchLabels":{"app":"a"}}`)), "", ""},
		{"one address and port", entry(1, "10.1.1.1", "TCP"), entry(2, "10.1.1.1", "TCP"), "", "Istio resource r2: its ServiceEntry has address 10.1.1.1 and port 9000, and so has that of Istio resource r1"},
		{"another address", entry(1, "10.1.1.1", "TCP"), entry(2, "10.1.1.2", "TCP"), "", ""},
		{"HTTP has the host", entry(1, "10.1.1.1", "HTTP"), entry(2, "10.1.1.1", "HTTP"), "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			m := fleettest.Clusters(t, 1)
			m.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0))...)
			m.MustApply(t, test.first)
			if test.refusal != "" {
				if err := m.Apply(test.second); err == nil || !strings.Contains(err.Error(), test.refusal) {
					t.Errorf("the write ends with %v, want %q", err, test.refusal)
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
