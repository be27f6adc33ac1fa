package test

import (
	"fmt"
	"maps"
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

// waitUnrestricted waits until istiod knows a proxy's service. It then checks that
// no filter restricts its calls.
func waitUnrestricted(t *testing.T, i *istiod.Istiod, node proxy.Node, call proxy.Call) {
	t.Helper()
	config := proxy.Read(t, i.XDSAddr(), node)
	if n := config.RBACFilters(); n != 0 {
		t.Errorf("the workload with %v has %d filters that restrict its calls, want none", node.Labels, n)
	}
	if ok, err := config.IsAllowed(call); !ok || err != nil {
		t.Errorf("the workload with %v allows %+v: %v, %v, want true", node.Labels, call, ok, err)
	}
}

// TestOnlyDeclaredCalls checks with a real istiod that a workload allows each
// declared client what its access points say, for HTTP and TCP ports, and nobody
// else. Other workloads must not change.
func TestOnlyDeclaredCalls(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	placeApps(t, h, map[string]string{"orders": edge1, "batch": edge1, "idle": edge1})
	h.Put(t, catalog, `
metadata: {name: catalog}
spec:
  {app: catalog, appLabel: app=catalog, serviceName: catalog, port: 8080, protocol: HTTP, authorization: access-points,
   ports: [{name: tcp-feed, port: 9000, targetPort: 19000, protocol: TCP}, {name: tcp-admin, port: 9001, targetPort: 19001, protocol: TCP},
     {name: tls-vault, port: 9002, protocol: TLS}, {name: grpc, port: 9090, protocol: GRPC}]}`)
	addClient(t, h, "orders", "cidrs: []")
	addAccessPoint(t, h, "orders", "write", `action: ALLOW, url: ["/orders/*", "/carts/{*}/lines"], access: [POST]`)
	addAccessPoint(t, h, "orders", "feed", `action: ALLOW, url: [], access: ["*"], ports: [9000]`)
	addAccessPoint(t, h, "orders", "vault", `action: ALLOW, url: [], access: ["*"], ports: [9002]`)
	addAccessPoint(t, h, "orders", "list", `action: ALLOW, url: ["/shop.Orders/List"], access: [POST], ports: [9090]`)
	addAccessPoint(t, h, "orders", "beta", `action: ALLOW, url: ["/beta"], access: [GET], when: [{key: "request.headers[x-beta]", values: [please]}]`)
	addAccessPoint(t, h, "orders", "internal", `action: DENY, url: ["/orders/internal/*"], access: ["*"]`)
	addClient(t, h, "batch", "cidrs: [10.7.0.0/16]")
	addAccessPoint(t, h, "batch", "no-admin", `action: DENY, url: [], access: ["*"], ports: [9001]`)
	addAccessPoint(t, h, "batch", "no-delete", `action: DENY, url: [], access: [DELETE]`)
	addAccessPoint(t, h, "batch", "no-secrets", `action: DENY, url: ["/secrets"], access: [GET]`)
	addClient(t, h, "idle", "cidrs: []")

	node := addWorkload(t, h, "catalog", "10.1.0.5", "{number: 8080, name: http, protocol: HTTP}, {number: 19000, name: tcp-feed, protocol: TCP}, {number: 19001, name: tcp-admin, protocol: TCP}, {number: 9002, name: tls-vault, protocol: TLS}, {number: 9090, name: grpc, protocol: GRPC}")
	other := addWorkload(t, h, "reports", "10.1.0.6", "{number: 8080, name: http, protocol: HTTP}")
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)})
	waitForBundle(t, h, i, "edge/shop-1")

	request := func(from, method, path string) proxy.Call {
		return proxy.Call{From: "cluster.local/ns/shop/sa/" + from, Port: 8080, Method: method, Path: path}
	}
	connection := func(from string, port int) proxy.Call {
		return proxy.Call{From: "cluster.local/ns/shop/sa/" + from, Port: port}
	}
	grpc := func(from, path string) proxy.Call {
		return proxy.Call{From: "cluster.local/ns/shop/sa/" + from, Port: 9090, Method: "POST", Path: path}
	}
	beta, nearby := request("orders", "GET", "/beta"), request("stranger", "GET", "/items")
	beta.Headers, nearby.IP = map[string]string{"x-beta": "please"}, "10.7.1.2"
	waitAllowed(t, i, node, []expectedCall{
		{"frontend reads an item", request("frontend", "GET", "/items/1"), true},
		{"frontend reads items", request("frontend", "HEAD", "/items"), true},
		{"frontend writes an item", request("frontend", "POST", "/items/1"), false},
		{"frontend reads another path", request("frontend", "GET", "/itemsandmore"), false},
		{"frontend does what orders may", request("frontend", "POST", "/orders/1"), false},
		{"frontend's feed", connection("frontend", 19000), false},
		{"frontend on a port of no service", connection("frontend", 7777), false},

		{"orders writes an order", request("orders", "POST", "/orders/1"), true},
		{"orders writes a line", request("orders", "POST", "/carts/7/lines"), true},
		{"orders writes deeper", request("orders", "POST", "/carts/7/8/lines"), false},
		{"orders reads an order", request("orders", "GET", "/orders/1"), false},
		{"orders does what frontend may", request("orders", "GET", "/items/1"), false},
		{"orders writes an internal order", request("orders", "POST", "/orders/internal/1"), false},
		{"orders' feed", connection("orders", 19000), true},
		{"orders' admin", connection("orders", 19001), false},
		{"orders' feed by the service's port", connection("orders", 9000), false},
		{"orders' vault", connection("orders", 9002), true},
		{"frontend's vault", connection("frontend", 9002), false},
		{"orders lists", grpc("orders", "/shop.Orders/List"), true},
		{"orders does more", grpc("orders", "/shop.Orders/Delete"), false},
		{"frontend lists", grpc("frontend", "/shop.Orders/List"), false},
		{"orders lists at another port", request("orders", "POST", "/shop.Orders/List"), false},
		{"orders asks for beta", request("orders", "GET", "/beta"), false},
		{"orders asks for beta with its header", beta, true},

		{"batch reads", request("batch", "GET", "/anything"), true},
		{"batch deletes", request("batch", "DELETE", "/items/1"), false},
		{"batch reads secrets", request("batch", "GET", "/secrets"), false},
		{"batch asks whether there are secrets", request("batch", "HEAD", "/secrets"), false},
		{"batch reads secrets with a slash", request("batch", "GET", "/secrets/"), false},
		{"batch reads secrets with a parameter", request("batch", "GET", "/secrets;x=1"), false},
		{"batch reads one secret", request("batch", "GET", "/secrets/1"), false},
		{"batch reads what begins alike", request("batch", "GET", "/secretsandmore"), true},
		{"batch's feed", connection("batch", 19000), true},
		{"batch's admin", connection("batch", 19001), false},
		{"from batch's network", nearby, true},

		{"idle, which may do nothing", request("idle", "GET", "/items"), false},
		{"a stranger", request("stranger", "GET", "/items/1"), false},
		{"a stranger's feed", connection("stranger", 19000), false},
		{"a namesake in another namespace", proxy.Call{From: "cluster.local/ns/bank/sa/frontend", Port: 8080, Method: "GET", Path: "/items"}, false},
		{"a namesake in another trust domain", proxy.Call{From: "evil.example/ns/shop/sa/frontend", Port: 8080, Method: "GET", Path: "/items"}, false},
	})
	waitUnrestricted(t, i, other, request("stranger", "GET", "/"))

	// Calls of deleted clients and access points are refused.
	h.Delete(t, catalog+"/clients/orders?cascade=true")
	h.Delete(t, catalog+"/clients/batch?cascade=true")
	h.Delete(t, catalog+"/clients/frontend/access-points/read-items")
	addAccessPoint(t, h, "idle", "one", `action: ALLOW, url: ["/one"], access: [GET]`)
	waitAllowed(t, i, node, []expectedCall{
		{"frontend reads an item", request("frontend", "GET", "/items/1"), false},
		{"orders writes an order", request("orders", "POST", "/orders/1"), false},
		{"orders' feed", connection("orders", 19000), false},
		{"batch reads", request("batch", "GET", "/anything"), false},
		{"idle, which may do one thing", request("idle", "GET", "/one"), true},
	})
}

// TestEndUsers checks that access points with users require tokens: each user's
// claims must match, and tokens of other issuers are refused.
func TestEndUsers(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	placeApps(t, h, nil)
	const keys = `{"keys":[{"kty":"EC","crv":"P-256","kid":"1","x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU","y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"}]}`
	h.Put(t, catalog, fmt.Sprintf(`
metadata: {name: catalog}
spec:
  {app: catalog, appLabel: app=catalog, serviceName: catalog, port: 8080, protocol: HTTP,
   ports: [{name: tcp-feed, port: 9000, protocol: TCP}],
   jwt: [{issuer: "https://login.example/", jwks: '%[1]s', audiences: [shop]}, {issuer: partner, jwks: '%[1]s'}]}`, keys))
	addAccessPoint(t, h, "frontend", "account", `action: ALLOW, url: ["/account"], access: [GET], users: [{issuer: "https://login.example/"}]`)
	addAccessPoint(t, h, "frontend", "orders", `action: ALLOW, url: ["/orders/*"], access: [POST], users: [
  {issuer: "https://login.example/", subjects: [alice, tenant/bob]},
  {issuer: partner, subjects: [carol]},
  {issuer: partner, claims: {groups: [staff, admin], "[realm][role]": [shop]}}]`)
	addAccessPoint(t, h, "frontend", "not-mallory", `action: DENY, url: [], access: ["*"], users: [{issuer: partner, subjects: [mallory]}]`)
	addAccessPoint(t, h, "frontend", "not-robots", `action: DENY, url: [], access: ["*"], users: [{issuer: partner, claims: {kind: [robot]}}]`)
	addAccessPoint(t, h, "frontend", "feed", `action: ALLOW, url: [], access: ["*"], ports: [9000], users: [{issuer: partner}]`)

	node := addWorkload(t, h, "catalog", "10.1.0.5", "{number: 8080, name: http, protocol: HTTP}, {number: 9000, name: tcp-feed, protocol: TCP}")
	other := addWorkload(t, h, "reports", "10.1.0.6", "{number: 8080, name: http, protocol: HTTP}")
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)})
	waitForBundle(t, h, i, "edge/shop-1")

	call := func(method, path string, claims map[string]any) proxy.Call {
		return proxy.Call{From: "cluster.local/ns/shop/sa/frontend", Port: 8080, Method: method, Path: path, Claims: claims}
	}
	login := func(sub string) map[string]any {
		return map[string]any{"iss": "https://login.example/", "aud": "shop", "sub": sub}
	}
	partner := func(sub string, more map[string]any) map[string]any {
		claims := map[string]any{"iss": "partner", "sub": sub}
		maps.Copy(claims, more)
		return claims
	}
	staff := map[string]any{"groups": []string{"guest", "staff"}, "realm": map[string]any{"role": "shop"}}
	stranger := call("GET", "/account", login("alice"))
	stranger.From = "cluster.local/ns/shop/sa/stranger"
	waitAllowed(t, i, node, []expectedCall{
		{"no token where none is asked for", call("GET", "/items", nil), true},
		{"a token where none is asked for", call("GET", "/items", login("eve")), true},
		{"a token of an unknown issuer", call("GET", "/items", map[string]any{"iss": "evil", "sub": "alice"}), false},
		{"a token for another audience", call("GET", "/items", map[string]any{"iss": "https://login.example/", "aud": "bank", "sub": "alice"}), false},

		{"no token where any user may", call("GET", "/account", nil), false},
		{"any user", call("GET", "/account", login("eve")), true},
		{"any user of the other issuer", call("GET", "/account", partner("eve", nil)), false},
		{"any user, by another client", stranger, false},
		{"any user, another method", call("POST", "/account", login("eve")), false},

		{"no token where some may", call("POST", "/orders/1", nil), false},
		{"alice", call("POST", "/orders/1", login("alice")), true},
		{"alice reads", call("GET", "/orders/1", login("alice")), false},
		{"alicia", call("POST", "/orders/1", login("alicia")), false},
		{"the partner's alice", call("POST", "/orders/1", partner("alice", nil)), false},
		{"bob, whose name has a slash", call("POST", "/orders/1", login("tenant/bob")), true},
		{"bob without it", call("POST", "/orders/1", login("bob")), false},
		{"carol", call("POST", "/orders/1", partner("carol", nil)), true},
		{"another's carol", call("POST", "/orders/1", login("carol")), false},
		{"staff", call("POST", "/orders/1", partner("dave", staff)), true},
		{"staff elsewhere", call("POST", "/orders/1", partner("dave", map[string]any{"groups": []string{"staff"}})), false},
		{"guests", call("POST", "/orders/1", partner("dave", map[string]any{"groups": "guest", "realm": map[string]any{"role": "shop"}})), false},
		{"another issuer's staff", call("POST", "/orders/1", map[string]any{"iss": "https://login.example/", "aud": "shop", "sub": "x", "groups": "staff", "realm": map[string]any{"role": "shop"}}), false},

		{"mallory", call("GET", "/items", partner("mallory", nil)), false},
		{"mallory of the staff", call("POST", "/orders/1", partner("mallory", staff)), false},
		{"login's mallory", call("GET", "/items", login("mallory")), true},
		{"a robot", call("GET", "/items", partner("r2", map[string]any{"kind": "robot"})), false},
		{"a robot without a subject", call("GET", "/items", map[string]any{"iss": "partner", "kind": "robot"}), false},

		{"a TCP port, where no token can be shown", proxy.Call{From: "cluster.local/ns/shop/sa/frontend", Port: 9000}, false},
	})
	waitUnrestricted(t, i, other, call("GET", "/", nil))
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

// TestAddressesBehindGateways checks that a client's CIDR allows calls from these
// addresses, but not calls through a gateway with such an address.
func TestAddressesBehindGateways(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	putCluster(t, h, 1, `network: shop-1, gateways: [
  {name: eastwestgateway, role: eastwest, namespace: gateways, addresses: [192.0.2.10]},
  {name: ingressgateway, role: ingress, namespace: gateways, addresses: [192.0.2.11]}]`)
	placeApps(t, h, map[string]string{"batch": edge1})
	h.Put(t, catalog, `
metadata: {name: catalog}
spec: {app: catalog, appLabel: app=catalog, serviceName: catalog, port: 8080, protocol: HTTP, ports: [{name: tcp-feed, port: 9000, protocol: TCP}]}`)
	addClient(t, h, "batch", "cidrs: [10.7.0.0/16]")
	addAccessPoint(t, h, "batch", "all", `action: ALLOW, url: [], access: ["*"]`)
	node := addWorkload(t, h, "catalog", "10.1.0.5", "{number: 8080, name: http, protocol: HTTP}, {number: 9000, name: tcp-feed, protocol: TCP}")
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)})
	waitForBundle(t, h, i, "edge/shop-1")

	const stranger, ingress = "cluster.local/ns/bank/sa/stranger", "cluster.local/ns/gateways/sa/ingressgateway"
	request := func(from, ip, sni string) proxy.Call {
		return proxy.Call{From: from, IP: ip, SNI: sni, Port: 8080, Method: "GET", Path: "/"}
	}
	feed := request(stranger, "10.7.0.1", "outbound_.9000_._.catalog.shop.mesh.internal")
	feed.Port, feed.Method = 9000, ""
	waitAllowed(t, i, node, []expectedCall{
		{"a stranger with an address of the network", request(stranger, "10.7.0.1", "outbound_.8080_._.catalog.shop.svc.cluster.local"), true},
		{"one without an identity", request("", "10.7.0.1", ""), true},
		{"a stranger with another address", request(stranger, "10.8.0.1", ""), false},
		{"a stranger by an east-west gateway of the network", request(stranger, "10.7.0.1", "outbound_.8080_._.catalog.shop.mesh.internal"), false},
		{"the same, of a subset", request(stranger, "10.7.0.1", "outbound_.8080_.v1_.catalog.shop.mesh.internal"), false},
		{"the same, to a TCP port", feed, false},
		{"an ingress gateway of the network", request(ingress, "10.7.0.1", "outbound_.8080_._.catalog.shop.svc.cluster.local"), false},
		{"the frontend by the east-west gateway", proxy.Call{From: "cluster.local/ns/shop/sa/frontend", IP: "10.7.0.1", SNI: "outbound_.8080_._.catalog.shop.mesh.internal", Port: 8080, Method: "GET", Path: "/items"}, true},
	})
}

// TestSharedPods checks two services of two projects that run on the same pods: the
// clients of one may not call the port of the other.
func TestSharedPods(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	placeApps(t, h, map[string]string{"orders": edge1})
	addClient(t, h, "orders", "cidrs: []")
	addAccessPoint(t, h, "orders", "all", `action: ALLOW, url: [], access: ["*"]`)
	addAccessPoint(t, h, "orders", "no-drafts", `action: DENY, url: ["/drafts"], access: ["*"]`)
	const other = "/v2/projects/ops/composite-apps/watch/v1/deployment-intent-groups/prod"
	h.Put(t, other, `
metadata: {name: prod}
spec: {namespace: shop, placements: [{app: metrics, clusters: [`+edge1+`]}, {app: scraper, clusters: [`+edge1+`]}, {app: orders, clusters: [`+edge1+`]}]}`)
	h.Put(t, other+"/traffic-group-intents/tg", "metadata: {name: tg}\nspec: {}")
	const metrics = other + "/traffic-group-intents/tg/inbound-intents/metrics"
	h.Put(t, metrics, `
metadata: {name: metrics}
spec: {app: metrics, appLabel: app=catalog, serviceName: metrics, port: 9090, protocol: HTTP, authorization: clients, management: {tlsType: NONE}}`)
	for _, name := range []string{"scraper", "orders"} {
		h.Put(t, metrics+"/clients/"+name, `
metadata: {name: `+name+`}
spec: {app: `+name+`, appLabel: app=`+name+`, namespaces: [], cidrs: [], serviceAccount: `+name+`}`)
	}
	node := addWorkload(t, h, "catalog", "10.1.0.5", "{number: 8080, name: http, protocol: HTTP}, {number: 9090, name: http-metrics, protocol: HTTP}")
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)})
	waitForBundle(t, h, i, "edge/shop-1")

	call := func(from string, port int, path string) proxy.Call {
		return proxy.Call{From: "cluster.local/ns/shop/sa/" + from, Port: port, Method: "GET", Path: path}
	}
	waitAllowed(t, i, node, []expectedCall{
		{"orders", call("orders", 8080, "/items"), true},
		{"orders reads drafts", call("orders", 8080, "/drafts"), false},
		{"orders reads drafts of the other service", call("orders", 9090, "/drafts"), true},
		{"the scraper", call("scraper", 9090, "/metrics"), true},
		{"the scraper at the other service", call("scraper", 8080, "/items"), false},
		{"the frontend at the other service", call("frontend", 9090, "/items"), false},
		{"a port of neither", call("orders", 7777, "/"), false},
	})
}
