package traffic

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/test/mesh"
)

// applyDraining applies documents, after checking that their plan announces closed connections for exactly the hosts
// whose first labels are in want.
func applyDraining(t *testing.T, m *mesh.Mesh, documents string, want ...string) {
	t.Helper()
	confirm := mesh.Expand(t, "--confirm=group/${NS}/prod") // a version for only the HTTP calls needs the name
	plan := m.Apply(t, documents, "--dry-run", confirm)
	var got []string
	for _, match := range regexp.MustCompile(`! open .*connections to ([\w-]+)\.`).FindAllStringSubmatch(plan, -1) {
		got = append(got, match[1])
	}
	if !slices.Equal(got, want) {
		t.Errorf("the plan closes the connections to %q, want %q:\n%s", got, want, plan)
	}
	m.Apply(t, documents, confirm)
}

// TestCallerDrains checks that a service's first HTTP route leaves its TCP connections open, under both names and from
// any cluster, and that the plan announces the changes that make callers close them.
func TestCallerDrains(t *testing.T) {
	skipSlowTest(t)
	t.Parallel()
	const route = "routes: [{name: first, headers: {request: {set: {x-route: first}}}}]"
	cases := []struct {
		name, fields, added string
		isClosed            bool
	}{
		{"routed", "", route, false},
		{"routed-failover", "scope: fleet,", route, false},
		{"routed-version", "", "routes: [{name: first, match: [{path: {prefix: /}}], headers: {request: {set: {x-route: first}}}, split: [{weight: 100, version: {labels: {app: catalog}}}]}]", false},
		{"idle", "", "trafficPolicy: {idleTimeout: 2h}", true},
		{"sticky", "", "trafficPolicy: {loadBalancing: {consistentHash: {useSourceIp: true}}}", true},
		{"spread", "scope: fleet,", "trafficPolicy: {locality: {mode: none}}", true},
	}
	m := mesh.Shared(t)
	a, b, c := m.Cluster(t, "a"), m.Cluster(t, "b"), m.Cluster(t, "c")
	document := func(i int, added string) string {
		return catalogService(cases[i].name, 8000+i, cases[i].fields+" "+added, 9000+i)
	}
	documents, ports := catalogGroup("a, c", "a, b"), []int{}
	for i, s := range cases {
		for _, cluster := range []*mesh.Cluster{a, c} {
			addServiceOf(t, cluster, s.name, "catalog", servicePort("http", 8000+i, 8000+i), servicePort("tcp", 9000+i, 9000+i))
		}
		documents, ports = documents+document(i, ""), append(ports, 8000+i, 9000+i)
	}
	// The pods start last, because a configuration that arrives in several steps would drain their connections.
	m.Apply(t, documents)
	c.Pod(t, mesh.PodConfig{App: "catalog", Ports: ports})
	a.Pod(t, mesh.PodConfig{App: "catalog", Ports: ports})
	near, far := a.Pod(t, mesh.PodConfig{App: "web"}), b.Pod(t, mesh.PodConfig{App: "web"})

	kept, closed := map[string]*openConnection{}, []*openConnection{}
	for i, s := range cases {
		for _, domain := range bothNames {
			address := fmt.Sprint(s.name, domain, ":", 9000+i)
			if s.isClosed {
				closed = append(closed, connect(t, near, address))
			} else {
				kept["a to "+address], kept["b to "+address] = connect(t, near, address), connect(t, far, address)
			}
		}
	}
	closed = append(closed, connect(t, far, "idle.${NS}.mesh.internal:9003"))

	for i, s := range cases {
		if s.isClosed {
			applyDraining(t, m, document(i, s.added), s.name)
			continue
		}
		applyDraining(t, m, document(i, s.added))
		for _, domain := range bothNames {
			url := mesh.Expand(t, fmt.Sprint("http://", s.name, domain, ":", 8000+i))
			awaitRouteHeader(t, near, url, "first")
			awaitRouteHeader(t, far, url, "first")
		}
	}

	// The routes came first, so a drain that they caused would end before these drains do.
	for _, conn := range closed {
		conn.awaitEnd(t)
	}
	for name, conn := range kept {
		if err := conn.call(); err != nil {
			t.Errorf("the connection from %s has ended: %v", name, err)
		}
	}
}

// TestIngressDrain checks that the plan announces the connections that an ingress gateway closes when a second host
// starts to use a certificate.
func TestIngressDrain(t *testing.T) {
	skipSlowTest(t)
	t.Parallel()
	m := mesh.New(t) // Other tests' policies for the gateway would also close the connection.
	a := m.Cluster(t, "a")
	s := &ingressApp{mesh: m, cluster: a, ca: accesstest.NewCA(t)}
	certificate := s.certificateFields(t, "*.${NS}.example")
	exposed := func(name string, port int) string {
		return catalogService(name, port, fmt.Sprintf(`expose: {hosts: ["%s.${NS}.example"], tls: {%s}}`, name, certificate))
	}
	addServiceOf(t, a, "chat", "catalog", servicePort("http", 8080, 8080))
	s.applyWithSecrets(t, catalogGroup("a", "a")+exposed("chat", 8080))
	a.Gateway(t, "ingress")
	a.Pod(t, mesh.PodConfig{App: "catalog"})
	client, _ := s.caller(t)
	expectAtIngress(t, client, http.StatusOK, 8080, "https://chat.${NS}.example/")

	raw, err := m.Outside(t, "").Dial(t.Context(), "tcp", a.IngressIP+":443")
	if err != nil {
		t.Fatal(err)
	}
	defer raw.Close()
	secured := tls.Client(raw, &tls.Config{RootCAs: s.ca.Pool, ServerName: mesh.Expand(t, "chat.${NS}.example")})
	conn := &openConnection{secured, bufio.NewReader(secured)}
	if err := conn.call(); err != nil {
		t.Fatal(err)
	}

	applyDraining(t, m, exposed("news", 8081), "chat", "news", "chat") // at the shared pods, and at the gateway
	conn.awaitEnd(t)
}
