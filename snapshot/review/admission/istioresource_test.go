package admission

import (
	"errors"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestValidateIstioResource checks which IstioResources are rejected, and that the error names the invalid
// field.
func TestValidateIstioResource(t *testing.T) {
	const group = "/v2/projects/p/groups/g"
	st := state.New()
	st = fleettest.PutJSON(t, st, 0, "/v2/cluster-providers/edge/clusters/one", []byte(`{"spec":{}}`))
	st = fleettest.PutJSON(t, st, 1, group, []byte(`{"spec":{"namespace":"shop"}}`))
	resource := func(text string) *intent.Object {
		body := `{"spec":{"clusters":{"clusters":[{"clusterProvider":"edge","cluster":"one"}]},"resource":` + text + `}}`
		return fleettest.PutJSON(t, st, 2, group+"/istio-resources/r", []byte(body)).Get(group + "/istio-resources/r")
	}
	for _, test := range []struct {
		name, resource, field, message string
	}{
		{"good", `{"apiVersion":"networking.istio.io/v1beta1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hosts":["a.example.com"],"resolution":"DNS","ports":[{"number":80,"name":"http","protocol":"HTTP"}]}}`, "", ""},
		{"durations", `{"apiVersion":"networking.istio.io/v1","kind":"DestinationRule","metadata":{"name":"a"},"spec":{"host":"a","trafficPolicy":{"outlierDetection":{"interval":"250ms","baseEjectionTime":"3m"}}}}`, "", ""},
		{"Gateway API", `{"apiVersion":"gateway.networking.k8s.io/v1","kind":"HTTPRoute","metadata":{"name":"a"},"spec":{"hostnames":["a.example"]}}`, "", ""},
		{"Gateway API's older version", `{"apiVersion":"gateway.networking.k8s.io/v1alpha2","kind":"TCPRoute","metadata":{"name":"a"}}`, "", ""},
		{"Gateway API's unknown version", `{"apiVersion":"gateway.networking.k8s.io/v2","kind":"TCPRoute","metadata":{"name":"a"},"spec":{"rules":[]}}`, "/spec/resource/apiVersion", "use gateway.networking.k8s.io/v1 or gateway.networking.k8s.io/v1alpha2"},
		{"Gateway API's unknown field", `{"apiVersion":"gateway.networking.k8s.io/v1","kind":"HTTPRoute","metadata":{"name":"a"},"spec":{"hosts":["a.example"]}}`, "/spec/resource/spec", `unknown field "spec.hosts"`},
		{"Secret", `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a"},"spec":{}}`, "/spec/resource/kind", "is not supported by this release"},
		{"another kind", `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"a"},"spec":{}}`, "/spec/resource/kind", "is not supported by this release"},
		{"another group", `{"apiVersion":"v1","kind":"Gateway","metadata":{"name":"a"},"spec":{}}`, "/spec/resource/kind", "is not supported by this release"},
		{"unknown field", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hostz":["a.example.com"]}}`, "/spec/resource/spec", `unknown field "hostz"`},
		{"wrong type", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hosts":"a.example.com"}}`, "/spec/resource/spec", "is not a valid spec for kind ServiceEntry"},
		{"rejected by Istio", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hosts":["a.example.com","b.example.com"],"resolution":"STATIC","ports":[{"number":80,"name":"tcp","protocol":"TCP"}]}}`, "/spec/resource/spec", "multiple hosts provided with non-HTTP, non-TLS ports"},
		{"no spec", `{"apiVersion":"networking.istio.io/v1","kind":"DestinationRule","metadata":{"name":"a"}}`, "/spec/resource/spec", "is rejected by Istio"},
		{"a generated object's name", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"mw-p-g"},"spec":{"hosts":["a.example.com"]}}`, "/spec/resource/metadata/name", "reserved for generated objects"},
	} {
		t.Run(test.name, func(t *testing.T) {
			err := validateIstioResource(st, resource(test.resource))
			if test.field == "" {
				if err != nil {
					t.Fatal(err)
				}
				return
			}
			var rejection *intent.Error
			if !errors.As(err, &rejection) || rejection.Kind != intent.Invalid || len(rejection.Violations) != 1 {
				t.Fatalf("error is %v, want one violation", err)
			}
			v := rejection.Violations[0]
			if v.Field != test.field || !strings.Contains(v.Message, test.message) || strings.ContainsAny(v.Message, "\n\u00a0") {
				t.Errorf("violation is %+v, want %s: %s", v, test.field, test.message)
			}
		})
	}
}
