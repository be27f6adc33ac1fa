package traffic

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"sync"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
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
func catalogService(name string, port int, fields string, tcpPorts ...int) string {
	ports := fmt.Sprintf("{port: %d, targetPort: %[1]d, protocol: HTTP}", port)
	for _, port := range tcpPorts {
		ports += fmt.Sprintf(", {port: %d, targetPort: %[1]d, protocol: TCP}", port)
	}
	return fmt.Sprintf(`---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: %s, project: "${NS}", group: prod}
spec: {app: catalog, ports: [%s], clients: [web], %s}
`, name, ports, fields)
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
//
// It runs alone, because the first call has only its last attempt left: the proxy must eject the pod within the
// retry's backoff, and complete a handshake within the connect timeout. A starved proxy can miss either.
func TestDeadPod(t *testing.T) {
	skipSlowTest(t)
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
	web = a.Pod(t, mesh.PodConfig{App: "web"}) // the first caller may have ejected the gateway before that had its route
	awaitServers(t, callsFrom(t, web.Host, url), own)

	own.Run(t, "iptables -w -t raw -I PREROUTING -s "+web.IP+" -j DROP")
	expectAllFrom(t, web, url, remote)
}

// TestDefaultEjection sets one ejection field on services whose pods fail, and counts the calls that still fail.
func TestDefaultEjection(t *testing.T) {
	skipSlowTest(t)
	t.Parallel()
	m := mesh.Shared(t)
	a := m.Cluster(t, "a")
	documents := catalogGroup("a", "a")
	for i, fields := range []string{"baseEjectionTime: 1h", "baseEjectionTime: 1h, maxEjectionPercent: 10", "maxConnections: 100"} {
		name := []string{"ejects", "stated", "limited"}[i]
		addServiceOf(t, a, name, "catalog", servicePort("http", 8000+i, 8000+i))
		documents += catalogService(name, 8000+i, "trafficPolicy: {circuitBreaking: {"+fields+"}}")
	}
	m.Apply(t, documents)
	working := mesh.PodConfig{App: "catalog", Ports: []int{8000, 8001, 8002}}
	pods := []*mesh.Pod{a.Pod(t, working), a.Pod(t, working)}
	broken := a.Pod(t, mesh.PodConfig{App: "catalog"})
	for _, port := range working.Ports {
		serveErrors(t, broken, port)
	}

	var web *mesh.Pod
	for ; len(pods) > 0; pods = pods[1:] { // one of three pods fails, and then one of two
		web = a.Pod(t, mesh.PodConfig{App: "web"})
		for host, wantsFailures := range map[string]bool{"ejects:8000": false, "stated:8001": true, "limited:8002": true} {
			url := "http://" + host
			countAnswers(web, url, 100, 1) // enough for five calls to the broken pod
			if got := countAnswers(web, url, 60, 1); (len(got) > len(pods)) != wantsFailures {
				t.Errorf("with %d working pods, the calls to %s got %v", len(pods), host, got)
			}
		}
		pods[0].SetReady(t, false)
	}
	// The ejected pod is now the only ready pod, and its answer is better than none.
	web.Expect(t, http.StatusInternalServerError, "GET", "http://ejects:8000")
}

// TestHungPod tries the remedies in docs/reference/failover.md.
func TestHungPod(t *testing.T) {
	skipSlowTest(t)
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Service(t, "catalog")
	b.Service(t, "catalog")
	routes := regexp.MustCompile(`routes: .*perTryTimeout.*`).FindString(testfile.Read(t, repository.Path(t, "docs/reference/failover.md")))
	m.Apply(t, catalogGroup("a, b", "a")+catalogService("catalog", 8080, "scope: fleet, "+routes))
	hung := a.Pod(t, mesh.PodConfig{App: "catalog", Ports: []int{9090}})
	defer hung.Listen(t, 8080).Close() // nothing reads the connections
	remote := b.Pod(t, mesh.PodConfig{App: "catalog"})
	web := a.Pod(t, mesh.PodConfig{App: "web"})
	url := mesh.Expand(t, "http://catalog.${NS}.mesh.internal:8080/")
	for range 5 {
		web.Expect(t, http.StatusGatewayTimeout, "GET", url)
	}

	hung.SetReady(t, false)
	awaitServers(t, callsFrom(t, web.Host, url), remote)

	hung.SetReady(t, true)
	web.Expect(t, http.StatusGatewayTimeout, "GET", url)
	second := a.Pod(t, mesh.PodConfig{App: "catalog"})
	awaitServers(t, callsFrom(t, web.Host, url), second)
	expectAllFrom(t, web, url, second)
}
