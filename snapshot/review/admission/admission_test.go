package admission

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// validateWrite applies operations that the store accepts, and validates their changes.
func validateWrite(t testing.TB, m *fleettest.MemoryStore, canRead func(intent.Path) bool, ops ...intent.Op) ([]string, error) {
	t.Helper()
	d := diff.New(m.MustChange(t, ops...))
	if err := Validate(t.Context(), d, canRead); err != nil {
		return nil, err
	}
	warnings, err := lint.WriteWarnings(t.Context(), d, canRead)
	return warning.Strings(warnings), err
}

// TestLargeObjectsAreRefused checks that a small intent that would generate a very large object is rejected
// before Istio's validation spends time on the object.
func TestLargeObjectsAreRefused(t *testing.T) {
	long := strings.Repeat("x", 900)
	service := fleettest.ServiceSpec(0)
	service.JWT = []v1.JWTRule{{Issuer: "a", JWKSURI: "https://a.example/keys"}}
	for i := range 31 {
		service.Ports = append(service.Ports, v1.ServicePort{Port: 2000 + i, Protocol: "HTTP"})
	}
	clientRule, rule := &v1.ClientRuleSpec{Action: v1.Allow, Methods: []string{"GET"}}, &v1.RouteSpec{}
	for i := range 250 {
		clientRule.Paths = append(clientRule.Paths, fmt.Sprint("/", i, long))
	}
	for i := range 10 {
		clientRule.Users = append(clientRule.Users, v1.User{Issuer: "a", Claims: map[string][]string{fmt.Sprint("c", i): {"x"}}})
	}
	for i := range 32 {
		rule.Match = append(rule.Match, v1.Match{Path: &v1.StringMatch{Exact: fmt.Sprint("/", i)}})
	}
	named := fleettest.ServiceSpec(0)
	named.GlobalName = strings.Repeat(strings.Repeat("x", 59)+".", 4) + "com"
	raw := fleettest.IstioResourceSpec("much", 0)
	raw.Resource.Spec = fmt.Appendf(nil, `{"hosts":["h.example.com"],"http":[{"route":[{"destination":{"host":"h.example.com"}}],"match":[%s{}]}]}`,
		strings.Repeat(`{"uri":{"exact":"/"}},`, 1000))
	for path, c := range map[intent.Path]struct {
		spec intent.Spec
		want string
	}{
		fleettest.ServicePath(0, 0) + "/clients/c/rules/much": {clientRule, "would generate a policy with 2268684 bytes, and the limit is 1048576"},
		fleettest.ServicePath(0, 0) + "/routes/much":          {rule, "would generate a VirtualService with 1056 matches, but the limit is 1000"},
		fleettest.ServicePath(0, 0):                           {named, "would generate a TLS server name (SNI) of 262 bytes, but the limit is 255"},
		fleettest.IstioResourcePath(0, 0):                     {raw, "would generate a VirtualService with 1001 matches, but the limit is 1000"},
	} {
		m := fleettest.Fleet(t, 2)
		m.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(0, 0), service))
		_, err := validateWrite(t, m, nil, fleettest.PutOp(t, path, c.spec))
		var rejection *intent.Error
		if !errors.As(err, &rejection) || rejection.Kind != intent.Invalid || !strings.HasPrefix(rejection.Violations[0].Message, c.want) {
			t.Errorf("%s: %v, want it refused because it %s", path, err, c.want)
		}
	}
}

// TestFieldsUnknownToRelease checks that an IstioResource is rejected if a cluster's Istio release does not
// support one of its fields. The error must name the field, the first release that supports it, and the
// cluster's release.
func TestFieldsUnknownToRelease(t *testing.T) {
	for _, test := range []struct {
		kind, spec, field string
		since             int
	}{
		{"RequestAuthentication", `{"jwtRules":[{"issuer":"a","jwksUri":"https://a.example/keys","presence":"REQUIRED"}]}`, ".jwtRules[0].presence", 32},
		{"DestinationRule", `{"host":"a.example.com","trafficPolicy":{"loadBalancer":{"backendUtilization":{}}}}`, ".trafficPolicy.loadBalancer.backendUtilization", 32},
		{"DestinationRule", `{"host":"a.example.com","trafficPolicy":{"tls":{"mode":"SIMPLE","caCertCredentialName":"ca"}}}`, ".trafficPolicy.tls.caCertCredentialName", 33},
		{"Gateway", `{"servers":[{"hosts":["*"],"port":{"number":443,"name":"https","protocol":"HTTPS"},"tls":{"mode":"SIMPLE","credentialName":"c","alpnProtocols":["h2"]}}]}`, ".servers[0].tls.alpnProtocols", 32},
		{"Gateway", `{"servers":[{"hosts":["*"],"port":{"number":443,"name":"https","protocol":"HTTPS"},"tls":{"mode":"SIMPLE","credentialName":"c","ecdhCurves":["X25519"]}}]}`, ".servers[0].tls.ecdhCurves", 32},
		{"EnvoyFilter", `{"configPatches":[{"applyTo":"CLUSTER","match":{"context":"GATEWAY"},"patch":{"operation":"MERGE_AND_REPLACE_LIST","value":{"name":"a"}}}]}`, ".configPatches[0].patch.operation=MERGE_AND_REPLACE_LIST", 31},
		{"AuthorizationPolicy", `{"rules":[{"from":[{"source":{"trustDomains":["td"]}}]}]}`, ".rules[0].from[0].source.trustDomains", 30},
		{"DestinationRule", `{"host":"a.example.com","trafficPolicy":{"outlierDetection":{"outlierDetectionHttpErrorCodes":[429]}}}`, ".trafficPolicy.outlierDetection.outlierDetectionHttpErrorCodes", 32},
		{"TrafficExtension", `{"lua":{"inlineCode":"x"}}`, "", 30},
		{"ServiceEntry", `{"hosts":["a.example.com"],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"}`, "", 0},
	} {
		t.Run(test.kind+" "+test.field, func(t *testing.T) {
			for _, release := range []string{"", "1.29", "1.30.4", "1.31.0", "1.32.1", "1.33.0-alpha.0", "2.0.0"} {
				m := fleettest.NewMemoryStore()
				cluster := fleettest.ClusterSpec(0)
				cluster.Istio = &v1.IstioInstall{Version: release}
				m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(0), cluster), fleettest.PutOp(t, fleettest.GroupPath(0), fleettest.GroupSpec("shop", 0, 0)))
				raw := fleettest.IstioResourceSpec("r", 0)
				typ := resource.Types[slices.IndexFunc(resource.Types[:], func(t *resource.Type) bool { return t.Kind == test.kind && strings.Contains(t.Group, "istio.io") })]
				raw.Resource.APIVersion, raw.Resource.Kind, raw.Resource.Spec = typ.APIVersion(), typ.Kind, json.RawMessage(test.spec)
				_, err := validateWrite(t, m, nil, fleettest.PutOp(t, fleettest.IstioResourcePath(0, 0), raw))

				var major, minor int
				_, _ = fmt.Sscanf(release, "%d.%d", &major, &minor)
				if release == "" || major > 1 || minor >= test.since {
					if err != nil {
						t.Errorf("release %q: %v", release, err)
					}
					continue
				}
				want := fmt.Sprintf("%s%s requires Istio 1.%d or later, but the cluster runs %s", test.kind, test.field, test.since, release)
				var rejection *intent.Error
				if !errors.As(err, &rejection) || rejection.Violations[0].Field != "/spec/resource/spec" || !strings.HasPrefix(rejection.Violations[0].Message, want) {
					t.Errorf("release %q: %v, want %s", release, err, want)
				}
			}
		})
	}
}
