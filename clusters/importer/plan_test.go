package importer

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
)

// parseObjects reads objects that are separated by lines with three dashes.
func parseObjects(t *testing.T, text string) (out []unstructured.Unstructured) {
	t.Helper()
	for document := range strings.SplitSeq(text, "\n---\n") {
		var o unstructured.Unstructured
		if err := yaml.Unmarshal([]byte(document), &o.Object); err != nil {
			t.Fatal(err)
		}
		out = append(out, o)
	}
	return out
}

const group = "/v2/projects/imported/composite-apps/edge/v1/deployment-intent-groups/shop-1"

func testCluster() Cluster {
	return Cluster{Path: "/v2/cluster-providers/edge/clusters/shop-1", Spec: &intent.ClusterSpec{ClusterDomain: "cluster.local"}}
}

// TestPlan checks the decision for an object, given the cluster's bundle.
func TestPlan(t *testing.T) {
	cluster := testCluster()
	cluster.Bundle = parseObjects(t, `
{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: same, namespace: shop, annotations: {meshwright.io/intents: `+group+`/traffic-group-intents/shop/istio-resources/destinationrule-same}}, spec: {host: reviews.shop.svc.cluster.local}}
---
{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: changed, namespace: shop, annotations: {meshwright.io/intents: `+group+`/traffic-group-intents/shop/istio-resources/destinationrule-changed}}, spec: {host: old}}
---
{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: other, namespace: shop, annotations: {meshwright.io/intents: /v2/other}}, spec: {host: other}}`)
	long := strings.Repeat("long-", 20)
	for name, c := range map[string]struct{ object, decision, reason, intent string }{
		"new":       {`{apiVersion: networking.istio.io/v1alpha3, kind: VirtualService, metadata: {name: a.b, namespace: shop}}`, "take", "", "shop/virtualservice-a.b"},
		"same":      {`{apiVersion: networking.istio.io/v1beta1, kind: DestinationRule, metadata: {name: same, namespace: shop}, spec: {host: reviews}}`, "taken", "", "shop/destinationrule-same"},
		"changed":   {`{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: changed, namespace: shop}, spec: {host: new}}`, "update", "", "shop/destinationrule-changed"},
		"clash":     {`{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: other, namespace: shop}, spec: {host: mine}}`, "refuse", "the cluster gets another object of this name from /v2/other: delete or rename one of them", ""},
		"long name": {`{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: ` + long + `, namespace: shop}}`, "take", "", "shop/sidecar-long-long-long-long-long-long-long-lon-15f75dc1521de01b"},
		"Helm":      {`{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: a, namespace: shop, annotations: {meta.helm.sh/release-name: web}}}`, "take", "take it out of the Helm release web too, or it comes back", "shop/peerauthentication-a"},
		"Argo CD":   {`{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: a, namespace: shop, annotations: {argocd.argoproj.io/tracking-id: "web:x/y:shop/a"}}}`, "take", "take it out of the Argo CD application web too, or it comes back", "shop/peerauthentication-a"},
		"revision":  {`{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: a, namespace: shop, labels: {istio.io/rev: canary}}}`, "take", "only istiods of revision canary use it", "shop/gateway-a"},

		"Gateway API": {`{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: a, namespace: shop}}`, "take", "it stays in the API server, where `meshwright install` keeps it up to date", "shop/kubernetesgateway-a"},

		"EnvoyFilter": {`{apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter, metadata: {name: a, namespace: shop}}`, "leave", "istiod would apply it twice while there are two copies: to move it, delete it here and write it as an Istio resource", ""},
		"owner":       {`{apiVersion: networking.istio.io/v1, kind: WorkloadEntry, metadata: {name: a, namespace: shop, ownerReferences: [{kind: WorkloadGroup, name: vms}]}}`, "leave", "it belongs to WorkloadGroup vms, which would create it again", ""},
		"generated":   {`{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: mw-a, namespace: shop, annotations: {meshwright.io/intents: /v2/x}}}`, "leave", "Meshwright has generated it", ""},
		"Deployment":  {`{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: shop}}`, "leave", "it is not configuration of Istio", ""},
	} {
		t.Run(name, func(t *testing.T) {
			item := NewPlan(parseObjects(t, c.object), cluster)[0]
			want := c.intent
			if want != "" {
				want = group + "/traffic-group-intents/" + strings.Replace(want, "/", "/istio-resources/", 1)
			}
			if diff := cmp.Diff([]string{c.decision, c.reason, want}, []string{string(item.Decision), item.Reason, string(item.Intent)}); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if _, _, err := intent.ParsePath(string(item.Intent)); item.Intent != "" && err != nil {
				t.Error(err)
			}
		})
	}
}

// TestRepeatedObjects checks that an object that is given twice is taken once, and that no
// version of it is lost without a word.
func TestRepeatedObjects(t *testing.T) {
	var got []string
	for _, item := range NewPlan(parseObjects(t, `
{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: a, namespace: shop}, spec: {egress: [{hosts: [./*]}]}}
---
{apiVersion: networking.istio.io/v1beta1, kind: Sidecar, metadata: {name: a, namespace: shop}, spec: {egress: [{hosts: [./*]}]}}
---
{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: a, namespace: shop}, spec: {egress: [{hosts: [x/*]}]}}`), testCluster()) {
		got = append(got, string(item.Decision)+" "+item.Reason)
	}
	want := []string{"take ", "leave it is given twice", "refuse another object of this name is given before it: remove one of them"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestBody checks that an Istio resource has its author's fields, and the age of the object.
func TestBody(t *testing.T) {
	cluster := testCluster()
	item := NewPlan(parseObjects(t, `
apiVersion: networking.istio.io/v1beta1
kind: Sidecar
metadata:
  name: default
  namespace: shop
  uid: 1c9b
  resourceVersion: "7"
  generation: 1
  creationTimestamp: "2024-02-29T12:00:00Z"
  labels: {team: web}
  annotations: {kubectl.kubernetes.io/last-applied-configuration: "{}"}
spec: {egress: [{hosts: [./*]}]}`), cluster)[0]
	const want = `{"metadata":{"name":"sidecar-default"},"spec":{"clusters":{"clusters":[{"clusterProvider":"edge","cluster":"shop-1"}]},` +
		`"resource":{"apiVersion":"networking.istio.io/v1beta1","kind":"Sidecar","metadata":{"name":"default","namespace":"shop","labels":{"team":"web"}},"spec":{"egress":[{"hosts":["./*"]}]}}}}`
	body, err := json.Marshal(map[string]any{"metadata": map[string]any{"name": item.Intent.Name()}, "spec": cluster.ResourceSpec(item)})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, string(body)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if created := item.State().CreatedAt; !created.Equal(time.Date(2024, 2, 29, 12, 0, 0, 0, time.UTC)) {
		t.Errorf("the object is of %s", created)
	}
}
