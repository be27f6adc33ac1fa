package traffic

import (
	"encoding/json"
	"fmt"
	"maps"
	"testing"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestClientRules checks that each client can make only the calls that its rules allow, both from the
// service's cluster and from another cluster.
func TestClientRules(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Service(t, "catalog", servicePort("http", 80, 8080), servicePort("tcp-feed", 9000, 19000), servicePort("tcp-admin", 9001, 19001),
		servicePort("tls", 9002, 9002), servicePort("grpc", 9090, 9090))
	catalog := a.Pod(t, mesh.PodConfig{App: "catalog", Ports: []int{8080, 19000, 19001}})
	serveAppTLS(t, catalog, 9002)
	catalog.ServeGRPC(t, 9090)
	orders, batch := b.Pod(t, mesh.PodConfig{App: "orders"}), a.Pod(t, mesh.PodConfig{App: "batch"})

	m.Apply(t, groupDoc("", "catalog a", "orders b", "batch a")+
		serviceDoc("catalog", "catalog", `ports: [{port: 80, protocol: HTTP, targetPort: 8080}, {port: 9000, targetPort: 19000, protocol: TCP}, {port: 9001, targetPort: 19001, protocol: TCP}, {port: 9002, targetPort: 9002, protocol: TLS}, {port: 9090, targetPort: 9090, protocol: GRPC}]`)+
		clientDoc("catalog", "orders")+
		allowDoc("catalog", "orders", "write", `paths: ["/orders/*", "/carts/{*}/lines"], methods: [POST]`)+
		allowDoc("catalog", "orders", "connect", `methods: ["*"], ports: [9000, 9002]`)+
		allowDoc("catalog", "orders", "list", `paths: [/shop.Orders/List], methods: [POST], ports: [9090]`)+
		allowDoc("catalog", "orders", "beta", `paths: [/beta], methods: [GET], when: [{key: "request.headers[x-beta]", values: [please]}]`)+
		allowDoc("catalog", "orders", "own", `paths: [/own], methods: [GET], when: [{key: "request.headers[x-agent]", notValues: [robot]}]`)+
		allowDoc("catalog", "orders", "host", `paths: [/host], methods: [GET], when: [{key: "request.headers[host]", values: ["catalog.${NS}.mesh.internal"]}]`)+
		denyDoc("catalog", "orders", "internal", `paths: ["/orders/internal/*"], methods: ["*"]`)+
		clientDoc("catalog", "batch")+
		denyDoc("catalog", "batch", "no-admin", `methods: ["*"], ports: [9001]`)+
		denyDoc("catalog", "batch", "no-delete", `methods: [DELETE]`)+
		denyDoc("catalog", "batch", "no-secrets", `paths: [/secrets], methods: [GET]`))

	const host = "://catalog${DOMAIN}"
	expectCases(t, append(byBothNames([]callCase{
		{orders, "POST http" + host + "/orders/1", 200},
		{orders, "GET http" + host + "/orders/1", 403},
		{orders, "POST http" + host + "/ordersandmore", 403},
		{orders, "POST http" + host + "/orders/internal/1", 403},
		{orders, "POST http" + host + "/carts/7/lines", 200},
		{orders, "POST http" + host + "/carts/7/8/lines", 403},
		{orders, "GET http" + host + "/beta\nX-Beta: please", 200},
		{orders, "GET http" + host + "/beta", 403},
		{orders, "GET http" + host + "/own\nX-Agent: person", 200},
		{orders, "GET http" + host + "/own\nX-Agent: robot", 403},
		{orders, "GET http" + host + ":9000", 200},
		{orders, "GET http" + host + ":9001", mesh.NoAnswer},
		{orders, "GET https" + host + ":9002", 200},
		{orders, "POST grpc" + host + ":9090/shop.Orders/List", 200},
		{orders, "POST grpc" + host + ":9090/shop.Orders/Delete", 403},
		{orders, "POST http" + host + "/shop.Orders/List", 403},

		{batch, "GET http" + host + "/anything", 200},
		{batch, "POST http" + host + "/orders/internal/1", 200},
		{batch, "DELETE http" + host + "/items/1", 403},
		{batch, "GET http" + host + "/secrets", 403},
		{batch, "HEAD http" + host + "/secrets", 403},
		{batch, "GET http" + host + "/secrets/", 403},
		{batch, "GET http" + host + "/secrets;x=1", 403},
		{batch, "GET http" + host + "/secrets/1", 403},
		{batch, "GET http" + host + "/items/../secrets", 403},
		{batch, "GET http" + host + "/secretsandmore", 200},
		{batch, "GET http" + host + ":9000", 200},
		{batch, "GET http" + host + ":9001", mesh.NoAnswer},
	}),
		callCase{orders, "GET http://catalog.${NS}.mesh.internal/host", 200},
		callCase{orders, "GET http://catalog.${NS}.svc.cluster.local/host", 403}))

	// A client that loses its last ALLOW rule may call nothing, rather than everything.
	for _, name := range []string{"write", "connect", "list", "beta", "own", "host"} {
		m.Hub.Delete(t, mesh.Expand(t, servicePath("catalog")+"/clients/orders/rules/"+name))
	}
	expectCases(t, byBothNames([]callCase{
		{batch, "GET http" + host + "/anything", 200},
		{orders, "POST http" + host + "/orders/1", 403},
		{orders, "GET http" + host + "/anything", 403},
		{orders, "GET http" + host + ":9000", mesh.NoAnswer},
	}))

	// The client's empty allow list records this, and determines the behavior.
	path := mesh.Expand(t, servicePath("catalog")+"/clients/orders")
	var stored struct{ Allow, Deny json.RawMessage }
	if m.Hub.Get(t, path, &stored); string(stored.Allow) != "[]" {
		t.Errorf("the client has the allow list %q, want []", stored.Allow)
	}
	m.Hub.Put(t, path, fmt.Sprintf("{labels: {app: orders}, serviceAccount: orders, deny: %s}", stored.Deny))
	expectCases(t, byBothNames([]callCase{
		{orders, "GET http" + host + "/anything", 200},
		{orders, "POST http" + host + "/orders/internal/1", 403},
	}))
}

// TestEndUsers checks client rules with users, and issuers whose keys are in the intent.
func TestEndUsers(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Service(t, "catalog", servicePort("http", 8080, 8080), servicePort("tcp", 9090, 9090))
	a.Pod(t, mesh.PodConfig{App: "catalog"})
	frontend := b.Pod(t, mesh.PodConfig{App: "frontend"})

	key, otherKey := accesstest.NewIssuer(t).Key(), accesstest.NewIssuer(t).Key()
	publicKey, err := json.Marshal(key.Public())
	if err != nil {
		t.Fatal(err)
	}
	m.Apply(t, groupDoc("", "catalog a", "frontend b")+
		serviceDoc("catalog", "catalog", fmt.Sprintf(`ports: [{port: 8080, protocol: HTTP, targetPort: 8080}, {port: 9090, targetPort: 9090, protocol: TCP}], jwt: [
  {issuer: "https://login.example/", jwks: '{"keys": [%[1]s]}', audiences: [shop]}, {issuer: partner, jwks: '{"keys": [%[1]s]}', forwardOriginalToken: true}]`, publicKey))+
		clientDoc("catalog", "frontend")+
		allowDoc("catalog", "frontend", "items", `paths: [/items], methods: [GET]`)+
		allowDoc("catalog", "frontend", "account", `paths: [/account], methods: [GET], users: [{issuer: "https://login.example/"}]`)+
		allowDoc("catalog", "frontend", "orders", `paths: [/orders], methods: [POST], users: [{issuer: "https://login.example/", subjects: [alice, tenant/bob]},
  {issuer: partner, subjects: [carol]}, {issuer: partner, claims: {groups: [staff, admin], "[realm][role]": [shop]}}]`)+
		denyDoc("catalog", "frontend", "blocked", `methods: ["*"], users: [{issuer: partner, subjects: [mallory]}, {issuer: partner, claims: {kind: [robot]}}]`)+
		allowDoc("catalog", "frontend", "feed", `methods: ["*"], ports: [9090], users: [{issuer: partner}]`))

	type claims = map[string]any
	const bearer = "\nAuthorization: Bearer "
	token := func(c claims, more ...claims) string {
		for _, m := range more {
			maps.Copy(c, m)
		}
		return bearer + accesstest.Sign(t, "ES256", key, c)
	}
	login := func(subject string, more ...claims) string {
		return token(claims{"iss": "https://login.example/", "aud": "shop", "sub": subject}, more...)
	}
	partner := func(subject string, more ...claims) string {
		return token(claims{"iss": "partner", "sub": subject}, more...)
	}
	staff := claims{"groups": []string{"guest", "staff"}, "realm": claims{"role": "shop"}}
	const host = " http://catalog.${NS}.mesh.internal"
	const items, account, orders = "GET" + host + ":8080/items", "GET" + host + ":8080/account", "POST" + host + ":8080/orders"
	expectCases(t, []callCase{
		{frontend, items, 200},
		{frontend, items + login("eve"), 200},
		{frontend, items + login("eve", claims{"iss": "evil"}), 401},
		{frontend, items + login("eve", claims{"exp": 1}), 401},
		{frontend, items + login("eve", claims{"aud": "bank"}), 403},
		{frontend, items + bearer + accesstest.Sign(t, "ES256", otherKey, claims{"iss": "partner", "sub": "carol"}), 401},

		{frontend, account + login("eve"), 200},
		{frontend, account, 403},
		{frontend, account + partner("eve"), 403},

		{frontend, orders, 403},
		{frontend, orders + login("alice"), 200},
		{frontend, orders + login("alicia"), 403},
		{frontend, orders + partner("alice"), 403},
		{frontend, orders + login("tenant/bob"), 200},
		{frontend, orders + login("bob"), 403},
		{frontend, orders + partner("carol"), 200},
		{frontend, orders + login("carol"), 403},
		{frontend, orders + partner("dave", staff), 200},
		{frontend, orders + partner("dave", claims{"groups": []string{"staff"}}), 403},
		{frontend, orders + partner("dave", staff, claims{"groups": "guest"}), 403},
		{frontend, orders + login("dave", staff), 403},

		{frontend, items + partner("mallory"), 403},
		{frontend, orders + partner("mallory", staff), 403},
		{frontend, items + login("mallory"), 200},
		{frontend, items + partner("r2", claims{"kind": "robot"}), 403},
		{frontend, items + token(claims{"iss": "partner", "kind": "robot"}), 403},

		{frontend, "GET" + host + ":9090" + partner("carol"), mesh.NoAnswer}, // A proxy cannot read tokens on a TCP port.
	})
	for header, isForwarded := range map[string]bool{login("eve"): false, partner("carol"): true} {
		if got := makeCall(t, frontend, items+header); got.Status != 200 || (got.Echo.Header.Get("Authorization") != "") != isForwarded {
			t.Errorf("with forwardOriginalToken %v the call got %v, and the app got the headers %v", isForwarded, got, got.Echo.Header)
		}
	}
}

// TestScopesInOneClaim uses tokens as Entra ID issues them, with all scopes in the one string scp.
func TestScopesInOneClaim(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a := m.Cluster(t, "a")
	a.Service(t, "catalog", servicePort("http", 8080, 8080))
	a.Pod(t, mesh.PodConfig{App: "catalog"})
	frontend := a.Pod(t, mesh.PodConfig{App: "frontend"})
	key := accesstest.NewIssuer(t).Key()
	publicKey, err := json.Marshal(key.Public())
	if err != nil {
		t.Fatal(err)
	}
	m.Apply(t, groupDoc("", "catalog a", "frontend a")+
		serviceDoc("catalog", "catalog", fmt.Sprintf(`port: 8080, targetPort: 8080, protocol: HTTP, jwt: [{issuer: entra, jwks: '{"keys": [%s]}'}]`, publicKey))+
		clientDoc("catalog", "frontend")+
		allowDoc("catalog", "frontend", "read", `users: [{issuer: entra, claims: {scp: [items.read]}}]`)+
		denyDoc("catalog", "frontend", "guests", `when: [{key: "request.auth.claims[scp]", values: [guest]}]`))

	var cases []callCase
	for scopes, want := range map[string]int{"items.read": 200, "profile items.read": 200, "profile": 403, "items.read guest": 403} {
		token := accesstest.Sign(t, "ES256", key, map[string]any{"iss": "entra", "sub": "ann", "scp": scopes})
		cases = append(cases, callCase{frontend, "GET http://catalog.${NS}.mesh.internal:8080/items\nAuthorization: Bearer " + token, want})
	}
	expectCases(t, cases)
}
