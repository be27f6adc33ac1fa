package facts

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/server/agent/istiod"
)

// TestRoutingFacts checks that only the objects that can affect a declared call are reported, oldest first.
func TestRoutingFacts(t *testing.T) {
	const objects = `
- {kind: DestinationRule, namespace: shop, name: chart, hosts: [web], createdAt: 2026-02-01T00:00:00Z}
- {kind: DestinationRule, namespace: shop, name: chart, hosts: [web], createdAt: 2026-02-01T00:00:00Z}
- {kind: DestinationRule, namespace: shop, name: ours, isManaged: true, hosts: [web.shop.svc.example], createdAt: 2026-01-01T00:00:00Z}
- {kind: DestinationRule, namespace: shop, name: uncontested, isManaged: true, hosts: [db.mesh.internal]}
- {kind: DestinationRule, namespace: bank, name: other-namespace, hosts: [web]}
- {kind: VirtualService, namespace: shop, name: undeclared, hosts: [cart]}
- {kind: ServiceEntry, namespace: shop, name: db, isManaged: true, hosts: [db.mesh.internal]}
- {kind: ServiceEntry, namespace: shop, name: e-bank, isManaged: true, hosts: [bank.example], ports: [{port: 443}]}
- {kind: ServiceEntry, namespace: egress, name: f-partners, hosts: [bank.example, post.example], ports: [{port: 80, targetPort: 443}]}
- {kind: ServiceEntry, namespace: egress, name: undeclared, hosts: [post.example, "*.example"]}
- {kind: VirtualService, namespace: shop, name: a-global, hosts: ["*.mesh.internal", other.example], destinations: [web]}
- {kind: Gateway, namespace: edge, name: public, hasSelector: true, selector: {istio: ingress}}
- {kind: VirtualService, namespace: shop, name: b-public, gateways: [edge/public, edge/missing], destinations: [web, cart]}
- {kind: Sidecar, namespace: shop, name: c-canary, hosts: [./*, ./undeclared.example], hasSelector: true, selector: {version: v2}}
- {kind: Gateway, namespace: edge, name: d-local, hosts: ["*.local"], hasSelector: true, selector: {istio: eastwest}}
- {kind: Sidecar, namespace: bank, name: unwatched, hosts: [./*]}
- {kind: Sidecar, namespace: shop, name: selects-nothing, hosts: [./*], hasSelector: true, selector: {app: cart}}`
	const reported = `
- {kind: VirtualService, namespace: shop, name: a-global, hosts: ["*.mesh.internal"]}
- {kind: VirtualService, namespace: shop, name: b-public, gateways: [istio=ingress], destinations: [web.shop.svc.example]}
- {kind: Sidecar, namespace: shop, name: c-canary, hosts: [./*], hasSelector: true, selects: [app=web]}
- {kind: Gateway, namespace: edge, name: d-local, hosts: ["*.local"], hasSelector: true, gateways: [istio=eastwest]}
- {kind: ServiceEntry, namespace: shop, name: e-bank, isManaged: true, hosts: [bank.example], ports: [{port: 443}]}
- {kind: ServiceEntry, namespace: egress, name: f-partners, hosts: [bank.example], ports: [{port: 80, targetPort: 443}]}
- {kind: DestinationRule, namespace: shop, name: ours, isManaged: true, hosts: [web.shop.svc.example]}
- {kind: DestinationRule, namespace: shop, name: chart, hosts: [web.shop.svc.example]}`
	var seen istiod.Observation
	var want []intent.RoutingFacts
	if err := yaml.UnmarshalStrict([]byte(objects), &seen.Routing); err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict([]byte(reported), &want); err != nil {
		t.Fatal(err)
	}

	workloads := []intent.Workload{{Namespace: "shop", Selector: "app=web", Service: "web"}}
	c := &cluster{
		istiods:    []intent.IstiodFacts{{ClusterDomain: "example"}},
		namespaces: map[string]*namespace{"shop": newNamespace("shop", workloads, nil, summarize[podObject](t, "metadata: {labels: {app: web, version: v2}}"))},
	}
	if diff := cmp.Diff(want, c.routingFacts(seen)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
