package traffic

import (
	"fmt"
	"maps"
	"regexp"
	"sync"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// catalogGroup returns a Group that places the apps catalog and web on the given clusters.
func catalogGroup(catalogClusters, webClusters string) string {
	return fmt.Sprintf(`
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: "${NS}"}
spec:
  apps: {catalog: {labels: {app: catalog}}, web: {labels: {app: web}}}
  placements: [{apps: [catalog], clusters: [%s]}, {apps: [web], clusters: [%s]}]
`, catalogClusters, webClusters)
}

// catalogService returns a Service of the app catalog, whose client is web. Its first port uses HTTP.
func catalogService(name string, port int, fields string) string {
	return fmt.Sprintf(`---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: %s, project: "${NS}", group: prod}
spec: {app: catalog, port: %d, targetPort: %[2]d, protocol: HTTP, clients: [web], %s}
`, name, port, fields)
}

// countAnswers calls url in rounds of concurrent calls, and counts the responses by status and server.
func countAnswers(from *mesh.Pod, url string, rounds, concurrency int) map[string]int {
	var mu sync.Mutex
	answers := map[string]int{}
	for range rounds {
		var running sync.WaitGroup
		for range concurrency {
			running.Go(func() {
				got := from.Call("GET", url)
				mu.Lock()
				defer mu.Unlock()
				answers[got.String()]++
			})
		}
		running.Wait()
	}
	return answers
}

// expectAllFrom checks that server answers each of the next 40 calls to url.
func expectAllFrom(t *testing.T, from *mesh.Pod, url string, server *mesh.Pod) {
	t.Helper()
	if got, want := countAnswers(from, url, 40, 1), map[string]int{"200 from " + server.Name: 40}; !maps.Equal(got, want) {
		t.Errorf("calls to %s got %v, want %v", url, got, want)
	}
}

// TestLocalEjection checks which failures make a caller leave the only pod in its own cluster.
func TestLocalEjection(t *testing.T) {
	skipSlowTest(t)
	t.Parallel()
	const (
		unavailable = "?status=503"
		hanging     = "slow?sleep=1m"
		timeout     = "routes: [{name: slow, match: [{path: {prefix: /slow}}], timeout: 3s}]"
		tryTimeout  = "routes: [{name: slow, match: [{path: {prefix: /slow}}], retries: {attempts: 1, perTryTimeout: 3s}}]"
	)
	cases := []struct {
		name, fields, failure string
		rounds, concurrency   int
		isEjected             bool
	}{
		{"errors", "", unavailable, 5, 1, false},
		{"limits", "trafficPolicy: {circuitBreaking: {maxConnections: 100}}", unavailable, 5, 1, false},
		{"passthrough", "trafficPolicy: {loadBalancing: {type: PASSTHROUGH}}", unavailable, 5, 1, false},
		{"subset", "routes: [{name: all, split: [{weight: 100, version: {labels: {app: catalog}}}]}]", unavailable, 5, 1, false},
		{"explicit", "trafficPolicy: {circuitBreaking: {consecutive5xxErrors: 5}}", unavailable, 5, 1, true},
		{"slow", timeout, hanging, 1, 2, false},
		{"slow-tries", tryTimeout, hanging, 1, 2, false},
		{"slow-series", timeout, hanging, 6, 1, false},
		{"hung", timeout, hanging, 1, 3, true},
	}
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	documents, ports := catalogGroup("a, b", "a"), []int{}
	for i, c := range cases {
		port := 8000 + i
		addServiceOf(t, a, c.name, "catalog", servicePort("http", port, port))
		addServiceOf(t, b, c.name, "catalog", servicePort("http", port, port))
		documents, ports = documents+catalogService(c.name, port, "scope: fleet, "+c.fields), append(ports, port)
	}
	m.Apply(t, documents)
	own, remote := a.Pod(t, mesh.PodConfig{App: "catalog", Ports: ports}), b.Pod(t, mesh.PodConfig{App: "catalog", Ports: ports})
	web := a.Pod(t, mesh.PodConfig{App: "web"})

	for i, c := range cases {
		url := mesh.Expand(t, fmt.Sprintf("http://%s.${NS}.mesh.internal:%d/", c.name, ports[i]))
		calls := callsFrom(t, web.Host, url)
		t.Run(c.name, func(t *testing.T) {
			awaitServers(t, calls, own)
			if c.isEjected {
				countAnswers(web, url+c.failure, c.rounds, c.concurrency)
				awaitServers(t, calls, remote)
				return
			}

			// Other tests use the same link, so drop only this pod's packets.
			rule := fmt.Sprintf("FORWARD -s %s -d %s -j DROP", web.IP, b.EastWestIP)
			a.Run(t, "iptables -w -I "+rule)
			defer a.Run(t, "iptables -w -D "+rule)
			countAnswers(web, url+c.failure, c.rounds, c.concurrency)
			// A retry can hide an attempt at the dead link, so ask the proxy too.
			ejected := regexp.MustCompile(fmt.Sprintf(`outbound\|%d\|.*failed_outlier_check`, ports[i]))
			if got := ejected.FindAllString(web.Admin(t, "clusters"), -1); got != nil {
				t.Errorf("the proxy has ejected %q", got)
			}
			expectAllFrom(t, web, url, own)
		})
	}
}

// TestDeadPod checks that no call fails when the only local pod drops packets while it is still ready.
func TestDeadPod(t *testing.T) {
	skipSlowTest(t)
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Service(t, "catalog")
	b.Service(t, "catalog")
	// Each call needs a new connection, because a call on an open connection would wait for a response.
	m.Apply(t, catalogGroup("a, b", "a")+catalogService("catalog", 8080, "scope: fleet, trafficPolicy: {circuitBreaking: {maxRequestsPerConnection: 1}}"))
	own, remote := a.Pod(t, mesh.PodConfig{App: "catalog"}), b.Pod(t, mesh.PodConfig{App: "catalog"})
	web, url := a.Pod(t, mesh.PodConfig{App: "web"}), mesh.Expand(t, "http://catalog.${NS}.mesh.internal:8080/")
	own.SetReady(t, false)
	awaitServers(t, callsFrom(t, web.Host, url), remote)
	own.SetReady(t, true)
	awaitServers(t, callsFrom(t, web.Host, url), own)

	own.Run(t, "iptables -w -t raw -I PREROUTING -s "+web.IP+" -j DROP")
	expectAllFrom(t, web, url, remote)
}
