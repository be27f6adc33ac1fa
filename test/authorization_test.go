package test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/proxy"
)

// expectedCall is a call, and whether it must be allowed.
type expectedCall struct {
	name string
	call proxy.Call
	want bool
}

// waitAllowed waits until one configuration that istiod has for a proxy allows and
// denies all calls as expected.
func waitAllowed(t *testing.T, i *istiod.Istiod, node proxy.Node, trials []expectedCall) {
	t.Helper()
	want := map[string]bool{}
	for _, c := range trials {
		want[c.name] = c.want
	}
	wait.Until(t, "the sidecar to allow exactly the expected calls", func() error {
		config, err := proxy.Fetch(t.Context(), i.XDSAddr(), node)
		if err != nil {
			return err
		}
		got := map[string]bool{}
		for _, c := range trials {
			if got[c.name], err = config.IsAllowed(c.call); err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			return fmt.Errorf("allowed calls (-want +got):\n%s", diff)
		}
		return nil
	})
}

// TestTrustDomains checks that a client is identified by the trust domain of its own
// clusters, whatever the server's is. A mesh reads cluster.local as its own trust
// domain, which must not make clients of the same name equal.
func TestTrustDomains(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	cluster := func(n int, trustDomain string) {
		putCluster(t, h, n, fmt.Sprintf("network: shop-%[1]d, trustDomain: %[2]s, gateways: [{name: ew, role: eastwest, addresses: [192.0.2.%[1]d0]}]", n, trustDomain))
	}
	cluster(1, "shops.example")
	cluster(2, "cluster.local")
	cluster(3, "depots.example")
	placeApps(t, h, map[string]string{"far": edge3, "both": edge1 + ", " + edge2})
	const bank = "/v2/projects/bank/composite-apps/store/v1/deployment-intent-groups/prod"
	h.Put(t, bank, "metadata: {name: prod}\nspec: {namespace: bank, placements: [{app: teller, clusters: ["+edge3+"]}]}")
	spaces := map[string]string{"desk": "{clusterProvider: edge, cluster: shop-3}", "till": "{clusterProvider: edge, cluster: shop-2}"}
	for name, on := range spaces { // identified only by their namespaces
		g := "/v2/projects/" + name + "/composite-apps/store/v1/deployment-intent-groups/prod"
		h.Put(t, g, fmt.Sprintf("metadata: {name: prod}\nspec: {namespace: %[1]s, placements: [{app: %[1]s, clusters: [%[2]s]}]}", name, on))
		h.Put(t, catalog+"/clients/"+name, fmt.Sprintf(`
metadata: {name: %[1]s}
spec: {app: %[1]s, appLabel: app=%[1]s, namespaces: [], cidrs: [], group: {project: %[1]s, compositeApp: store, version: v1, group: prod}}`, name))
		addAccessPoint(t, h, name, "read", `action: ALLOW, url: [], access: [GET]`)
	}
	for _, name := range []string{"far", "both", "nowhere"} {
		addClient(t, h, name, "cidrs: []")
		addAccessPoint(t, h, name, "read", `action: ALLOW, url: [], access: [GET]`)
	}
	addAccessPoint(t, h, "both", "never", `action: DENY, url: ["/admin/*"], access: ["*"]`)
	addClient(t, h, "teller", "cidrs: [], group: {project: bank, compositeApp: store, version: v1, group: prod}")
	addAccessPoint(t, h, "teller", "read", `action: ALLOW, url: ["/rates"], access: [GET]`)

	node := addWorkload(t, h, "catalog", "10.1.0.5", "{number: 8080, name: http, protocol: HTTP}")
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2), MeshConfig: "trustDomain: shops.example"})
	waitForBundle(t, h, i, "edge/shop-1")
	get := func(from, path string) proxy.Call {
		return proxy.Call{From: from, Port: 8080, Method: "GET", Path: path}
	}
	waitAllowed(t, i, node, []expectedCall{
		{"frontend", get("cluster.local/ns/shop/sa/frontend", "/items"), true},
		{"its namesake beside the server", get("shops.example/ns/shop/sa/frontend", "/items"), false},
		{"its namesake elsewhere", get("depots.example/ns/shop/sa/frontend", "/items"), false},
		{"its namesake in a trust domain that ends alike", get("evil.cluster.local/ns/shop/sa/frontend", "/items"), false},
		{"its namesake in a trust domain that begins alike", get("cluster.local.evil/ns/shop/sa/frontend", "/items"), false},
		{"another of its namespace", get("cluster.local/ns/shop/sa/backend", "/items"), false},
		{"its namesake in another namespace", get("cluster.local/ns/bank/sa/frontend", "/items"), false},

		{"far", get("depots.example/ns/shop/sa/far", "/"), true},
		{"far's namesake", get("shops.example/ns/shop/sa/far", "/"), false},
		{"far's namesake in cluster.local", get("cluster.local/ns/shop/sa/far", "/"), false},

		{"both, on the cluster of the server", get("shops.example/ns/shop/sa/both", "/"), true},
		{"both, on another cluster", get("cluster.local/ns/shop/sa/both", "/"), true},
		{"both's namesake", get("depots.example/ns/shop/sa/both", "/"), false},
		{"both, denied", get("shops.example/ns/shop/sa/both", "/admin/1"), false},
		{"both, denied on another cluster", get("cluster.local/ns/shop/sa/both", "/admin/1"), false},

		{"a desk, known by its namespace", get("depots.example/ns/desk/sa/any", "/"), true},
		{"a desk's namesake beside the server", get("shops.example/ns/desk/sa/any", "/"), false},
		{"a desk's namesake in cluster.local", get("cluster.local/ns/desk/sa/any", "/"), false},
		{"a till, known by its namespace in cluster.local", get("cluster.local/ns/till/sa/any", "/"), true},
		{"a till's namesake beside the server", get("shops.example/ns/till/sa/any", "/"), false},

		{"teller, of another group", get("depots.example/ns/bank/sa/teller", "/rates"), true},
		{"teller, another path", get("depots.example/ns/bank/sa/teller", "/items"), false},
		{"teller's namesake in the service's namespace", get("depots.example/ns/shop/sa/teller", "/rates"), false},

		{"nowhere, which is not placed", get("shops.example/ns/shop/sa/nowhere", "/"), false},
		{"nowhere in cluster.local", get("cluster.local/ns/shop/sa/nowhere", "/"), false},
	})
}
