package importer

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// TestEffect checks that a plan says which objects have no effect in the cluster.
func TestEffect(t *testing.T) {
	cluster := testCluster()
	cluster.Workloads = []Workload{{"shop", map[string]string{"app": "web", "tier": "front"}}, {"bank", map[string]string{"app": "pay"}}}
	cluster.Services = parseObjects(t, `{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{port: 80, name: http}]}}`)
	const noPod, inBank = "it currently has no effect: no pod matches its selector", "it has no effect: the pods that it selects are in namespace bank"
	for name, c := range map[string]struct{ object, reason string }{
		"pods":                       {`{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: a, namespace: shop}, spec: {selector: {matchLabels: {app: web}}}}`, ""},
		"no pod":                     {`{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: a, namespace: shop}, spec: {selector: {matchLabels: {app: web, tier: back}}}}`, noPod},
		"another namespace":          {`{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: a, namespace: shop}, spec: {selector: {matchLabels: {app: pay}}}}`, inBank},
		"all namespaces":             {`{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: a, namespace: istio-system}, spec: {selector: {matchLabels: {app: pay}}}}`, ""},
		"sidecar":                    {`{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: a, namespace: shop}, spec: {workloadSelector: {labels: {app: pay}}}}`, inBank},
		"gateway":                    {`{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: a, namespace: shop}, spec: {selector: {app: pay}, servers: []}}`, ""},
		"gateway without":            {`{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: a, namespace: shop}, spec: {selector: {app: gate}, servers: []}}`, noPod},
		"service":                    {`{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: a, namespace: shop}, spec: {hosts: [web], http: [{route: [{destination: {host: web}}]}]}}`, ""},
		"no service":                 {`{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: a, namespace: shop}, spec: {hosts: [web], http: [{route: [{destination: {host: wbe}}]}]}}`, `IST0101: Referenced host not found: "wbe"`},
		"objects that stay are left": {`{apiVersion: networking.istio.io/v1, kind: WorkloadGroup, metadata: {name: a, namespace: shop}, spec: {selector: {matchLabels: {app: x}}}}`, "workloads can register only with WorkloadGroups in the API server: manage the WorkloadGroup there"},
	} {
		t.Run(name, func(t *testing.T) {
			objects := parseObjects(t, c.object)
			if diff := cmp.Diff(c.reason, NewPlan(objects, cluster)[0].Reason); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			unknown := testCluster()
			if got := NewPlan([]unstructured.Unstructured{objects[0]}, unknown)[0]; got.Decision == Take && got.Reason != "" {
				t.Errorf("without knowing the cluster: %s", got.Reason)
			}
		})
	}
}
