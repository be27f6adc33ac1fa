package traffic

import (
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestSidecarScope checks that with sidecarScope, a namespace can call the services that its apps are clients of, and its project's
// open and audited services, even if they are added later.
func TestSidecarScope(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Pod(t, mesh.PodConfig{App: "server", Ports: []int{8080, 8081, 8082, 8083}})
	a.Pod(t, mesh.PodConfig{App: "search", Ports: []int{8080}})
	near, far := a.Pod(t, mesh.PodConfig{App: "frontend"}), b.Pod(t, mesh.PodConfig{App: "frontend"})
	addServiceOf(t, a, "catalog", "server", servicePort("http", 80, 8080), servicePort("tcp", 5432, 8081))
	addServiceOf(t, a, "news", "server", servicePort("http", 80, 8082))
	addServiceOf(t, a, "undeclared", "server", servicePort("http", 80, 8082))
	addServiceOf(t, a, "later", "server", servicePort("http", 80, 8083))
	addServiceOf(t, a, "search", "search", servicePort("http", 80, 8080))
	group := func(fields string) string { return groupDoc(fields, "server a", "search a", "frontend a b") }
	m.Apply(t, group("")+
		serviceDoc("catalog", "server", "ports: [{port: 80, protocol: HTTP, targetPort: 8080}, {port: 5432, targetPort: 8081, protocol: TCP}]")+
		clientDoc("catalog", "frontend")+
		serviceDoc("news", "server", "port: 80, targetPort: 8082, protocol: HTTP, authorization: open"))

	expect := func(undeclared int) {
		t.Helper()
		expectCases(t, append(byBothNames([]callCase{
			{near, "GET http://catalog${DOMAIN}", 200},
			{near, "GET http://catalog${DOMAIN}:5432", 200},
			{far, "GET http://catalog${DOMAIN}", 200},
			{far, "GET http://catalog${DOMAIN}:5432", 200},
		}), callCase{near, "GET http://news.${NS}.svc.cluster.local", 200}, callCase{near, "GET http://undeclared.${NS}.svc.cluster.local", undeclared}))
	}
	expect(200)
	m.Apply(t, group("sidecarScope: true"))
	expect(anyRejection) // A proxy sends plaintext to an unknown host.

	m.Apply(t, serviceDoc("later", "server", "port: 80, targetPort: 8083, protocol: HTTP, authorization: open")+
		serviceDoc("search", "search", "port: 80, targetPort: 8080, protocol: HTTP, authorization: audit")+
		routeDoc("search", "gone", "match: [{path: {prefix: /gone}}], redirect: {path: /}"))
	expectCases(t, []callCase{
		{near, "GET http://later.${NS}.svc.cluster.local", 200},
		{near, "GET http://search.${NS}.svc.cluster.local/gone", 301}, // only a proxy that knows the service applies its routes
	})

	m.Apply(t, group("sidecarScope: false"))
	expect(200)
}

// TestGroupClients checks that a backup app on another cluster can call both existing and future services in
// its group.
func TestGroupClients(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Pod(t, mesh.PodConfig{App: "server", Ports: []int{8080, 8081, 8082}})
	backup := b.Pod(t, mesh.PodConfig{App: "backup"})
	addServiceOf(t, a, "catalog", "server", servicePort("http", 80, 8080), servicePort("tcp", 5432, 8081))
	addServiceOf(t, a, "orders", "server", servicePort("http", 80, 8082))
	const catalog, orders = "GET http://catalog.${NS}.mesh.internal", "GET http://orders.${NS}.mesh.internal"

	m.Apply(t, groupDoc("clients: [{name: backup, allow: [GET /export]}]", "server a", "backup=backup b")+
		serviceDoc("catalog", "server", "ports: [{port: 80, protocol: HTTP, targetPort: 8080}, {port: 5432, targetPort: 8081, protocol: TCP}]"))
	expectCases(t, []callCase{{backup, catalog + "/export", 200}, {backup, catalog + "/items", 403}, {backup, catalog + ":5432/export", mesh.NoAnswer}})

	m.Apply(t, serviceDoc("orders", "server", "port: 80, targetPort: 8082, protocol: HTTP")+
		clientDoc("catalog", "backup")+allowDoc("catalog", "backup", "read", "paths: [/items], methods: [GET]"))
	expectCases(t, []callCase{
		{backup, orders + "/export", 200},
		{backup, orders + "/items", 403},
		{backup, catalog + "/items", 200},
		{backup, catalog + "/export", 403},
	})
}
