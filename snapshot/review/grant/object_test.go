package grant

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// TestObjectsInSharedNamespaces checks objects that the generator must never produce: objects in a gateway's
// namespace that would affect more than the project's own hosts and ports.
func TestObjectsInSharedNamespaces(t *testing.T) {
	p := &project{path: "/v2/projects/games", state: state.New(), ProjectSpec: &v1.ProjectSpec{
		Namespaces: []string{"games"}, HostSuffixes: []string{"games.example"}, ExternalHosts: []string{"example.com"}, IngressPorts: []int{5432},
	}}
	scope := &unitScope{project: p, unit: &intent.Object{Path: "/v2/projects/games"}, plan: &plan.Unit{Cluster: plan.Cluster{ClusterSpec: &v1.ClusterSpec{
		Gateways: []v1.Gateway{{Namespace: "edge", Selector: map[string]string{"istio": "in"}, TCPPorts: []v1.PortMapping{{Port: 5432, TargetPort: 15432}}}},
	}}}}
	const (
		networking, security, gatewayAPI = "networking.istio.io/v1 ", "security.istio.io/v1 ", "gateway.networking.k8s.io/v1 "

		deny       = "selector: {matchLabels: {istio: in}}, action: DENY, "
		notGranted = `needs the namespace "edge": an admin must add it to spec.namespaces of project games`
	)
	for _, test := range []struct{ kind, spec, want string }{
		{security + "AuthorizationPolicy", deny + "rules: [{when: [{key: connection.sni, values: [a.games.example]}]}]", ""},
		{security + "AuthorizationPolicy", deny + "rules: [{when: [{key: destination.port, values: ['15432']}]}]", ""},
		{security + "AuthorizationPolicy", deny + "rules: [{when: [{key: destination.port, values: ['8443']}]}]", notGranted},
		{security + "AuthorizationPolicy", deny + "rules: [{when: [{key: connection.sni, values: [bank.example]}]}]", notGranted},
		{security + "AuthorizationPolicy", deny + "rules: [{when: [{key: connection.sni, values: [a.games.example, b.games.example]}]}]", ""},
		{security + "AuthorizationPolicy", deny + "rules: [{when: [{key: connection.sni, values: [a.games.example, bank.example]}]}]", notGranted},
		{security + "AuthorizationPolicy", deny + "rules: [{}]", notGranted},
		{security + "AuthorizationPolicy", "selector: {matchLabels: {istio: in}}, rules: [{when: [{key: connection.sni, values: [a.games.example]}]}]", notGranted},
		{security + "PeerAuthentication", "mtls: {mode: DISABLE}", notGranted},
		{networking + "Gateway", "selector: {app: bank}, servers: [{hosts: [a.games.example]}]", notGranted},
		{networking + "ServiceEntry", "hosts: [a.games.example], exportTo: [.], workloadSelector: {labels: {istio: in}}", notGranted},
		{networking + "ServiceEntry", "hosts: [www.example.com], exportTo: [.]", `needs the host "www.example.com": an admin must add it to spec.hostSuffixes of project games`},
		{networking + "DestinationRule", "host: a.games.example, exportTo: [.], trafficPolicy: {tls: {privateKey: /etc/key}}", notGranted},
		{networking + "EnvoyFilter", "configPatches: [{applyTo: CLUSTER, patch: {operation: REMOVE}}]", notGranted},
		{gatewayAPI + "HTTPRoute", "parentRefs: [{name: any}]", notGranted},
	} {
		spec, err := yaml.YAMLToJSON([]byte("{" + test.spec + "}"))
		if err != nil {
			t.Fatal(err)
		}
		version, kind, _ := strings.Cut(test.kind, " ")
		o := &v1.KubernetesObject{APIVersion: version, Kind: kind, Metadata: v1.KubernetesMetadata{Name: "x"}, Spec: json.RawMessage(spec)}
		config, violation := generate.Decode(plan.RawObject{Object: o, Namespace: "edge"})
		if violation != nil {
			t.Fatal(violation)
		}
		got := strings.TrimPrefix(strings.Join(p.checkObject(config, scope), "\n"), "the "+kind+" edge/x ")
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s %s (-want +got):\n%s", kind, test.spec, diff)
		}
	}
}
