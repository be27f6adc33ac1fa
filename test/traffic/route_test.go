package traffic

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/test/mesh"
)

// splitByVersion returns a routing rule's split field, which sends v2 percent of the calls to version v2 and
// the rest to v1.
func splitByVersion(v2 int) string {
	var shares []string
	for i, weight := range []int{100 - v2, v2} {
		if weight > 0 {
			shares = append(shares, fmt.Sprintf("{weight: %d, version: {labels: {version: v%d}}}", weight, i+1))
		}
	}
	return "split: [" + strings.Join(shares, ", ") + "]"
}

// checkAnswers repeats call the given number of times. Every call must succeed, and pod must answer between
// least and most of the calls.
func checkAnswers(t *testing.T, from *mesh.Pod, call string, calls int, pod *mesh.Pod, least, most int) error {
	answers := 0
	for range calls {
		got := makeCall(t, from, call)
		if got.Status != http.StatusOK {
			return fmt.Errorf("%s: %q got %v", from.Name, call, got)
		}
		if got.Echo.Server == pod.Name {
			answers++
		}
	}
	if answers < least || answers > most {
		return fmt.Errorf("%s: %s has answered %d of %d calls %q, want %d to %d", from.Name, pod.Name, answers, calls, call, least, most)
	}
	return nil
}

// TestRoutingRules checks each routing rule field under both of the service's names, from the same cluster and
// from another cluster.
func TestRoutingRules(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	pod := func(c *mesh.Cluster, version string) *mesh.Pod {
		p := c.Pod(t, mesh.PodConfig{App: "catalog", Labels: map[string]string{"version": version}, Ports: []int{8080, 8081, 8082, 8083}})
		serveAppTLS(t, p, 8443)
		p.ServeGRPC(t, 9090)
		return p
	}
	v1, v2, onB := pod(a, "v1"), pod(a, "v2"), pod(b, "v1")
	near, far := a.Pod(t, mesh.PodConfig{App: "checkout"}), b.Pod(t, mesh.PodConfig{App: "frontend"})
	a.Service(t, "catalog", servicePort("http", 80, 8080))
	addServiceOf(t, a, "audit", "catalog", servicePort("http", 80, 8081))
	addServiceOf(t, a, "stock", "catalog", servicePort("tcp", 5432, 8082), servicePort("tls", 443, 8443), servicePort("grpc", 9090, 9090))
	addServiceOf(t, a, "wide", "catalog", servicePort("http", 80, 8083))
	addServiceOf(t, b, "wide", "catalog", servicePort("http", 80, 8083))

	intents := groupDoc("", "catalog a", "wide a b", "checkout a", "frontend b") +
		serviceDoc("catalog", "catalog", "port: 80, targetPort: 8080, protocol: HTTP") +
		serviceDoc("audit", "catalog", "port: 80, targetPort: 8081, protocol: HTTP") +
		serviceDoc("stock", "catalog", "ports: [{port: 5432, protocol: TCP, targetPort: 8082}, {port: 443, targetPort: 8443, protocol: TLS}, {port: 9090, targetPort: 9090, protocol: GRPC}]") +
		intentDoc(servicePath("wide"), "app: wide, labels: {app: catalog}, serviceName: wide, port: 80, targetPort: 8083, protocol: HTTP")
	for _, service := range []string{"catalog", "audit", "stock", "wide"} {
		intents += clientDoc(service, "checkout") + clientDoc(service, "frontend")
	}
	rule := func(service, name, fields string) {
		intents += routeDoc(service, name, fmt.Sprintf("match: [{path: {prefix: /%s}}], %s", name, fields))
	}
	intents += routeDoc("catalog", "default", splitByVersion(0)) + routeDoc("stock", "default", splitByVersion(100)) +
		routeDoc("catalog", "matches", splitByVersion(100)+`, match: [{path: {exact: /exact}}, {path: {regex: "/id/[0-9]+"}}, {headers: {x-tester: {exact: "yes"}}},
  {queryParams: {beta: {exact: "on"}}}, {path: {exact: /method}, methods: [PUT, PATCH]}, {path: {exact: /client}, clients: [frontend]}]`)
	rule("catalog", "priority", "priority: 5, "+splitByVersion(100))
	rule("catalog", "priority-low", splitByVersion(0))
	rule("catalog", "canary", splitByVersion(10))
	rule("catalog", "timeout", "timeout: 500ms")
	rule("catalog", "retry", `retries: {attempts: 2, retryOn: "409"}`)
	rule("catalog", "per-try", `retries: {attempts: 1, perTryTimeout: 300ms, retryOn: 5xx}`)
	rule("catalog", "abort", "fault: {abort: {percent: 100, status: 418}}")
	rule("catalog", "delay", "fault: {delay: {percent: 100, duration: 300ms}}")
	rule("catalog", "shadow", splitByVersion(0)+", mirror: {version: {labels: {version: v2}}}")
	rule("catalog", "audit", "mirror: {service: audit}")
	rule("catalog", "sample", "mirror: {service: audit, percent: 50}")
	rule("catalog", "old", "rewrite: {path: /new, authority: inner.example}")
	rule("catalog", "moved", "redirect: {path: /here, authority: other.example, scheme: https, status: 308}")
	rule("catalog", "headers", "headers: {request: {set: {x-set: new}, add: {x-add: new}, remove: [x-remove]}, response: {set: {x-reply: new}, remove: [content-type]}}")
	rule("catalog", "cors", `cors: {allowOrigins: [{exact: "https://shop.example"}], allowMethods: [PUT], allowHeaders: [x-cart], exposeHeaders: [x-total], maxAge: 60s, allowCredentials: true}`)
	rule("wide", "to-a", "split: [{weight: 100, cluster: edge/a, version: {labels: {version: v2}}}]")
	rule("wide", "to-b", "split: [{weight: 100, cluster: edge/b}]")
	rule("wide", "shares", "split: [{weight: 90, cluster: edge/a}, {weight: 10, cluster: edge/b}]")
	m.Apply(t, intents, mesh.Expand(t, "--confirm=group/${NS}/prod")) // the other calls to wide reach any version

	// check waits until f passes for each caller and service name. f receives a unique path element on each
	// attempt.
	check := func(name string, f func(from *mesh.Pod, domain, unique string) error) {
		t.Run(name, func(t *testing.T) {
			n := 0
			for _, from := range []*mesh.Pod{near, far} {
				for _, domain := range bothNames {
					awaitRarely(t, "calls from "+from.Name+" to "+domain, func() error { n++; return f(from, domain, fmt.Sprint("/", n)) })
				}
			}
		})
	}
	get := func(from *mesh.Pod, domain, path string) mesh.Response {
		return makeCall(t, from, "GET http://catalog"+domain+path)
	}
	received := func(path string) []mesh.Echo { return slices.Concat(v1.Received(path), v2.Received(path)) }
	require := func(isRight bool, got mesh.Response) error {
		if !isRight {
			return fmt.Errorf("it got %v, with the headers %v and the echo %+v", got, got.Header, got.Echo)
		}
		return nil
	}

	check("match", func(from *mesh.Pod, domain, _ string) error {
		for call, isMatch := range map[string]bool{
			"GET /exact": true, "GET /exact/1": false, "GET /id/12": true, "GET /id/x": false,
			"GET /\nX-Tester: yes": true, "GET /\nX-Tester: no": false, "GET /?beta=on": true, "GET /?beta=off": false,
			"PATCH /method": true, "GET /method": false, "GET /client": from == far, "GET /priority-low": true,
		} {
			want := v1
			if isMatch {
				want = v2
			}
			if err := checkAnswers(t, from, strings.Replace(call, " ", " http://catalog"+domain, 1), 5, want, 5, 5); err != nil {
				return err
			}
		}
		return nil
	})
	check("split by version", func(from *mesh.Pod, domain, _ string) error {
		return checkAnswers(t, from, "GET http://catalog"+domain+"/canary", 80, v2, 1, 20)
	})
	for _, call := range []string{"http://stock%s:5432", "https://stock%s", "grpc://stock%s:9090/shop.Stock/Get"} {
		check("split of "+call[:strings.Index(call, ":")], func(from *mesh.Pod, domain, _ string) error {
			return checkAnswers(t, from, "GET "+fmt.Sprintf(call, domain), 8, v2, 8, 8)
		})
	}
	check("split by cluster", func(from *mesh.Pod, domain, _ string) error {
		for path, want := range map[string]*mesh.Pod{"/to-a": v2, "/to-b": onB} {
			if err := checkAnswers(t, from, "GET http://wide"+domain+path, 8, want, 8, 8); err != nil {
				return err
			}
		}
		return checkAnswers(t, from, "GET http://wide"+domain+"/shares", 80, onB, 1, 20)
	})
	check("timeout", func(from *mesh.Pod, domain, _ string) error {
		if got := get(from, domain, "/timeout"); got.Status != http.StatusOK {
			return require(false, got)
		}
		got := get(from, domain, "/timeout?sleep=5s")
		return require(got.Status == http.StatusGatewayTimeout, got)
	})
	check("retries", func(from *mesh.Pod, domain, unique string) error {
		for _, c := range []struct {
			method, path, query string
			status, requests    int
		}{
			{"GET", "/retry", "status=409", 409, 3},
			{"GET", "/retry-not", "status=404", 404, 1},
			{"GET", "/per-try", "sleep=5s", 504, 2},
			{"POST", "/order", "status=503", 503, 1}, // Without a matching rule, a request that reached the app is not retried.
			{"GET", "/", "", 200, 1},                 // This call breaks the run of consecutive errors, which would eject the pod.
		} {
			path := strings.TrimSuffix(c.path, "/") + unique
			got := makeCall(t, from, c.method+" http://catalog"+domain+path+"?"+c.query)
			if n := len(received(path)); got.Status != c.status || n != c.requests {
				return fmt.Errorf("%s %s got %v after %d requests, want %d after %d", c.method, path, got, n, c.status, c.requests)
			}
		}
		return nil
	})
	check("fault", func(from *mesh.Pod, domain, unique string) error {
		if got := get(from, domain, "/abort"+unique); got.Status != http.StatusTeapot || len(received("/abort"+unique)) > 0 {
			return require(false, got)
		}
		start := time.Now()
		got := get(from, domain, "/delay")
		return require(got.Status == http.StatusOK && time.Since(start) >= 290*time.Millisecond, got)
	})
	check("mirror", func(from *mesh.Pod, domain, unique string) error {
		const samples = 40
		for range samples {
			get(from, domain, "/sample"+unique)
		}
		get(from, domain, "/audit"+unique)
		got := get(from, domain, "/shadow"+unique)
		audited := func(path string) int {
			return len(slices.DeleteFunc(received(path+unique), func(e mesh.Echo) bool { return e.Port != 8081 }))
		}
		mesh.Await(t, "the copies", func() error {
			if shadows, all, some := len(v2.Received("/shadow"+unique)), audited("/audit"), audited("/sample"); shadows != 1 || all != 1 || some == 0 || some == samples {
				return fmt.Errorf("v2 has %d of 1, and the other service has %d of 1 and %d of %d", shadows, all, some, samples)
			}
			return nil
		})
		return require(got.Echo.Server == v1.Name, got)
	})
	check("rewrite", func(from *mesh.Pod, domain, _ string) error {
		got := get(from, domain, "/old/1")
		return require(got.Echo.Path == "/new/1" && got.Echo.Host == "inner.example", got)
	})
	check("redirect", func(from *mesh.Pod, domain, _ string) error {
		got := get(from, domain, "/moved")
		return require(got.Status == http.StatusPermanentRedirect && got.Header.Get("Location") == "https://other.example/here", got)
	})
	check("headers", func(from *mesh.Pod, domain, _ string) error {
		got := get(from, domain, "/headers\nX-Set: old\nX-Add: old\nX-Remove: old")
		sent := got.Echo.Header
		return require(fmt.Sprint(sent["X-Set"], sent["X-Add"], sent["X-Remove"], got.Header["X-Reply"], got.Header["Content-Type"]) == "[new] [old new] [] [new] []", got)
	})
	check("cors", func(from *mesh.Pod, domain, _ string) error {
		for origin, want := range map[string]string{"https://shop.example": "https://shop.example PUT x-cart x-total 60 true", "https://evil.example": ""} {
			got := makeCall(t, from, "OPTIONS http://catalog"+domain+"/cors\nAccess-Control-Request-Method: PUT\nOrigin: "+origin)
			var values []string
			for _, name := range []string{"Allow-Origin", "Allow-Methods", "Allow-Headers", "Expose-Headers", "Max-Age", "Allow-Credentials"} {
				values = append(values, got.Header.Values("Access-Control-"+name)...)
			}
			if got.Status != http.StatusOK || strings.Join(values, " ") != want {
				return require(false, got)
			}
		}
		return nil
	})
}
