package traffic

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/why"
)

// chartMesh runs two versions of a catalog whose chart has its own Istio objects. The frontend calls it from the
// same cluster, and the till from another.
type chartMesh struct {
	*testing.T
	mesh           *mesh.Mesh
	a, b           *mesh.Cluster
	stable, canary *mesh.Pod
	frontend, till *mesh.Pod
	local, global  string // the catalog's two URLs
}

// TestForeignRouting adds a chart's own Istio objects to declared calls. Each call must behave as it would without
// Meshwright, or `meshwright doctor` must name the object and the affected callers.
func TestForeignRouting(t *testing.T) {
	t.Parallel()
	m := mesh.NewWithFacts(t)
	s := &chartMesh{T: t, mesh: m, a: m.Cluster(t, "a"), b: m.Cluster(t, "b")}
	s.local, s.global = mesh.Expand(t, "http://catalog.${NS}.svc.cluster.local:8080"), mesh.Expand(t, "http://catalog.${NS}.mesh.internal:8080")
	s.a.Service(t, "catalog")
	s.stable = s.a.Pod(t, mesh.PodConfig{App: "catalog", Labels: map[string]string{"version": "v1"}})
	s.canary = s.a.Pod(t, mesh.PodConfig{App: "catalog", Labels: map[string]string{"version": "v2"}})
	s.frontend, s.till = s.a.Pod(t, mesh.PodConfig{App: "frontend"}), s.b.Pod(t, mesh.PodConfig{App: "till"})

	s.keepsWildcardRule()
	s.keepsAffinity()
	s.namesRulesThatBreakCalls()
	s.namesBypassedCanary()
	s.namesSidecars()
	s.namesDisabledAutoMTLS()
	s.admitsOwnGateway()
}

// declare applies the documents, with additional fields for the catalog.
func (s *chartMesh) declare(fields string) string {
	return s.mesh.Apply(s.T, `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: "${NS}"}
spec:
  apps: {catalog: {labels: {app: catalog}}, frontend: {labels: {app: frontend}}, till: {labels: {app: till}}}
  placements: [{apps: [catalog, frontend], clusters: [a]}, {apps: [till], clusters: [b]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: "${NS}", group: prod}
spec: {port: 8080, targetPort: 8080, protocol: HTTP, `+fields+`}`)
}

// install creates or updates an Istio object in the test's namespace.
func (s *chartMesh) install(c *mesh.Cluster, kind, name, spec string) {
	c.Apply(s.T, fmt.Sprintf(`{apiVersion: networking.istio.io/v1, kind: %s, metadata: {name: %s, namespace: "${NS}"}, spec: {%s}}`, kind, name, spec))
}

func (s *chartMesh) uninstall(c *mesh.Cluster) {
	c.Kubectl(s.T, "delete virtualservices,destinationrules,sidecars,gateways.networking.istio.io --all --namespace ${NS}")
}

// expectFindings waits until the findings about routing on a cluster are exactly want, each as a level and a message.
func (s *chartMesh) expectFindings(c *mesh.Cluster, want ...string) {
	s.Helper()
	mesh.Await(s.T, "the findings about routing", func() error {
		var d response.Diagnosis
		s.mesh.Hub.Get(s.T, "/v2/clusters/"+c.Name+"/diagnosis", &d)
		var got []string
		for _, f := range d.Findings {
			if f.Check == "ForeignRouting" || f.Check == "AutoMTLS" {
				message := strings.NewReplacer(", which Meshwright does not manage,", "", mesh.Namespace(s.T), "NS").Replace(f.Message)
				got = append(got, string(f.Level)+": "+message)
			}
		}
		if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
			return fmt.Errorf("(-want +got):\n%s", diff)
		}
		return nil
	})
}

// expectCall waits until a call returns status, and checks that `meshwright why` agrees.
func (s *chartMesh) expectCall(from *mesh.Pod, url string, status int) {
	s.Helper()
	from.Expect(s.T, status, "GET", url)
	host, _, _ := strings.Cut(strings.TrimPrefix(url, "http://"), ":")
	s.expectAnswer(why.Call{Cluster: from.Cluster.Name, Client: from.App, Service: host, Method: "GET", Path: "/"}, status)
}

func (s *chartMesh) expectAnswer(call why.Call, status int) {
	s.Helper()
	mesh.Await(s.T, "a definite answer", func() error {
		answer, err := why.Check(func(args ...string) (string, error) { return s.mesh.Hub.TryRun(s.T, "", args...) }, call, status)
		if err == nil && answer.Verdict == response.VerdictUnknown {
			return fmt.Errorf("it is %+v", answer.Outcome)
		}
		return err
	})
}

// expectServers waits until 20 calls by one user reach the given number of pods, and returns one of them.
func (s *chartMesh) expectServers(from *mesh.Pod, url string, want int) (server string) {
	s.Helper()
	mesh.Await(s.T, fmt.Sprintf("the calls from %s to %s to reach %d pods", from.App, url, want), func() error {
		servers := map[string]bool{}
		for range 20 {
			r := from.Call("GET", url, "x-user: ada")
			if r.Status != http.StatusOK {
				return fmt.Errorf("a call got %v", r)
			}
			server, servers[r.Echo.Server] = r.Echo.Server, true
		}
		if len(servers) != want {
			return fmt.Errorf("they reach %v", servers)
		}
		return nil
	})
	return server
}

// keepsWildcardRule checks that the cluster's rule for *.local applies unless the service has a traffic policy.
func (s *chartMesh) keepsWildcardRule() {
	s.declare("clients: [frontend]")
	s.expectCall(s.frontend, s.local, http.StatusOK)
	if got := s.frontend.Call("GET", s.local).Echo.Header.Get("X-Forwarded-Client-Cert"); !strings.Contains(got, "/sa/frontend") {
		s.Errorf("the call has the identity %q, want that of the frontend", got)
	}
	limit := mesh.Expand(s.T, "outbound|8080||catalog.${NS}.svc.cluster.local::default_priority::max_connections::4096")
	if !strings.Contains(s.frontend.Admin(s.T, "clusters"), limit) {
		s.Errorf("the frontend's proxy lacks %s", limit)
	}
	s.install(s.a, "VirtualService", "unrelated", "hosts: [other], http: [{timeout: 1s, route: [{destination: {host: other}}]}]")
	s.install(s.a, "VirtualService", "plain", "hosts: [catalog], http: [{route: [{destination: {host: catalog}}]}]")
	s.install(s.a, "DestinationRule", "versions", "host: catalog, subsets: [{name: v1, labels: {version: v1}}]")
	s.install(s.a, "Sidecar", "default", `egress: [{hosts: ["./*", "istio-system/*"]}]`)

	s.declare("clients: [frontend, till], trafficPolicy: {circuitBreaking: {maxConnections: 100}}")
	s.expectFindings(s.a, "Info: DestinationRule istio-system/default has no effect on the calls from frontend to catalog.NS.svc.cluster.local, because Meshwright's rule takes precedence.")
	s.declare("clients: [frontend, till]")
	s.expectFindings(s.a)
	s.expectCall(s.till, s.global, http.StatusOK)
	s.a.Kubectl(s.T, "delete destinationrule versions --namespace ${NS}") // it hides the rule for *.local, with or without Meshwright
	wait.ForText(s.T, wait.Limit, limit, func() string { return s.frontend.Admin(s.T, "clusters") })
	s.a.Kubectl(s.T, "delete destinationrule default --namespace istio-system")
	s.expectFindings(s.a)
	s.uninstall(s.a)
}

const affinity = "host: catalog, trafficPolicy: {loadBalancer: {consistentHash: {httpHeaderName: x-user}}}"

// keepsAffinity installs the chart's rule after Meshwright's objects, as at a new shop.
func (s *chartMesh) keepsAffinity() {
	s.expectServers(s.frontend, s.local, 2)
	s.install(s.a, "DestinationRule", "chart", affinity)
	s.expectServers(s.frontend, s.local, 1)
	s.expectServers(s.frontend, s.global, 1)
	s.expectCall(s.till, s.global, http.StatusOK)
	const bypassed = "Warning: DestinationRule NS/chart is bypassed by all calls from till in other clusters."
	s.expectFindings(s.a, bypassed, "Info: DestinationRule NS/chart sets the traffic policy for the calls from frontend to catalog.NS.svc.cluster.local.")

	s.declare("clients: [frontend, till], trafficPolicy: {loadBalancing: {type: ROUND_ROBIN}}")
	s.expectServers(s.frontend, s.local, 2)
	s.expectFindings(s.a, bypassed, "Warning: DestinationRule NS/chart has no effect on the calls from frontend to catalog.NS.svc.cluster.local, because Meshwright's rule takes precedence.")

	s.install(s.a, "DestinationRule", "chart", affinity+`, exportTo: ["."]`)
	s.expectServers(s.frontend, s.local, 1)
	s.expectFindings(s.a, bypassed, "Error: DestinationRule NS/chart replaces Meshwright's traffic policy for the calls from frontend to catalog.NS.svc.cluster.local.")
	s.declare("clients: [frontend, till]")
}

func (s *chartMesh) namesRulesThatBreakCalls() {
	s.install(s.a, "DestinationRule", "chart", `host: catalog, exportTo: ["*"], subsets: [{name: v1, labels: {version: v1}}]`)
	s.expectFindings(s.a)
	s.expectCall(s.till, s.global, http.StatusOK)

	installAtGateway := func(fields string) {
		s.a.Apply(s.T, `{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: own, namespace: istio-system},
  spec: {host: "catalog.${NS}.svc.cluster.local", `+fields+`}}`)
	}
	installAtGateway("exportTo: [istio-system]")
	s.expectFindings(s.a, "Error: DestinationRule istio-system/own replaces Meshwright's rule for catalog.NS.svc.cluster.local at the east-west gateway, so all calls from till in other clusters fail.")
	s.expectCall(s.frontend, s.local, http.StatusOK)
	s.expectCall(s.till, s.global, http.StatusServiceUnavailable)

	installAtGateway("workloadSelector: {matchLabels: {istio: eastwestgateway}}") // istiod merges Meshwright's rule into this one
	s.expectFindings(s.a)
	s.expectCall(s.till, s.global, http.StatusOK)
	s.a.Kubectl(s.T, "delete destinationrule own --namespace istio-system")

	s.install(s.a, "DestinationRule", "chart", "host: catalog, exportTo: [], trafficPolicy: {tls: {mode: DISABLE}}")
	s.expectFindings(s.a, "Error: DestinationRule NS/chart turns off Istio's mutual TLS, so the calls from frontend to catalog.NS.svc.cluster.local fail.")
	s.expectCall(s.frontend, s.global, http.StatusServiceUnavailable)
	s.expectCall(s.till, s.global, http.StatusOK)
	s.uninstall(s.a)
}

func (s *chartMesh) namesBypassedCanary() {
	s.install(s.a, "DestinationRule", "versions", "host: catalog, subsets: [{name: v1, labels: {version: v1}}, {name: v2, labels: {version: v2}}]")
	s.install(s.a, "VirtualService", "canary", `hosts: [catalog],
		http: [{route: [{destination: {host: catalog, subset: v1}, weight: 100}, {destination: {host: catalog, subset: v2}, weight: 0}]}]`)
	const routes = "Info: VirtualService NS/canary routes the calls from frontend to catalog.NS.svc.cluster.local."
	s.expectFindings(s.a, routes, "Warning: VirtualService NS/canary is bypassed by calls from frontend to catalog.NS.mesh.internal, and by all calls from till in other clusters.")
	if got := s.expectServers(s.frontend, s.local, 1); got != s.stable.Name {
		s.Errorf("the calls reach %s, want %s", got, s.stable.Name)
	}
	s.expectServers(s.frontend, s.global, 2)

	// These are the two remedies on the page about canary controllers.
	s.declare(`clients: [frontend], globalName: "catalog.${NS}.svc.cluster.local"`)
	s.expectFindings(s.a, routes)
	s.expectServers(s.frontend, s.local, 1)

	s.declare("clients: [frontend, till], routes: [{name: canary, split: [{weight: 100, version: {labels: {version: v2}}}]}]")
	s.expectFindings(s.a,
		"Warning: VirtualService NS/canary has no effect on the calls from frontend to catalog.NS.svc.cluster.local, because Meshwright's routes take precedence.",
		"Warning: VirtualService NS/canary is bypassed by calls from frontend to catalog.NS.mesh.internal, and by all calls from till in other clusters.")
	for _, from := range []*mesh.Pod{s.frontend, s.till} {
		if got := s.expectServers(from, s.local, 1); got != s.canary.Name {
			s.Errorf("the calls from %s reach %s, want %s", from.App, got, s.canary.Name)
		}
	}
	s.uninstall(s.a)
	s.declare("clients: [frontend, till]")
}

func (s *chartMesh) namesSidecars() {
	s.install(s.b, "Sidecar", "default", `egress: [{hosts: ["./*.svc.cluster.local", "istio-system/*"]}]`)
	s.expectFindings(s.b, "Error: Sidecar NS/default hides catalog.NS.mesh.internal from till, so their calls to that name fail.")
	s.expectCall(s.till, s.global, mesh.NoAnswer)
	s.expectCall(s.till, s.local, http.StatusOK)
	s.install(s.b, "Sidecar", "default", `egress: [{hosts: ["./*.svc.cluster.local", "istio-system/*", "./catalog.${NS}.mesh.internal"]}]`)
	s.expectFindings(s.b)
	s.expectCall(s.till, s.global, http.StatusOK)

	s.install(s.a, "Sidecar", "frontend", `workloadSelector: {labels: {app: frontend}}, egress: [{hosts: ["./*.mesh.internal", "istio-system/*"]}]`)
	s.expectFindings(s.a, "Warning: Sidecar NS/frontend hides catalog.NS.svc.cluster.local from frontend, so their calls to that name fail.")
	s.expectCall(s.frontend, s.local, http.StatusServiceUnavailable)
	s.expectCall(s.frontend, s.global, http.StatusOK)
	s.uninstall(s.a)
}

func (s *chartMesh) namesDisabledAutoMTLS() {
	s.a.Apply(s.T, `{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default, namespace: istio-system}, spec: {mtls: {mode: DISABLE}}}`)
	s.expectFindings(s.a, "Error: The calls from frontend to catalog.NS.svc.cluster.local don't use mutual TLS and are refused, because PeerAuthentication istio-system/default has the mode DISABLE.")
	s.expectCall(s.frontend, s.local, http.StatusServiceUnavailable)

	s.declare("clients: [frontend, till], tlsMode: ISTIO_MUTUAL")
	s.expectFindings(s.a)
	s.expectCall(s.frontend, s.local, http.StatusOK)
	s.a.Kubectl(s.T, "delete peerauthentication default --namespace istio-system")
}

// admitsOwnGateway checks that a chart's gateway routes publish no more than they did without Meshwright.
func (s *chartMesh) admitsOwnGateway() {
	s.a.Gateway(s.T, "ingress")
	s.install(s.a, "Gateway", "public", "selector: {istio: ingressgateway}, servers: [{hosts: [shop.example], port: {number: 80, name: http, protocol: HTTP}}]")
	s.install(s.a, "VirtualService", "public", "hosts: [shop.example], gateways: [public], http: [{match: [{uri: {prefix: /public}}], route: [{destination: {host: catalog}}]}]")
	outside, url := s.mesh.Outside(s.T, ""), "http://"+s.a.IngressIP
	expect := func(method, path string, status int) {
		outside.Expect(s.T, status, method, url+path, "Host: shop.example")
	}

	s.declare("clients: [frontend]")
	s.expectFindings(s.a, "Warning: VirtualService NS/public routes calls from gateway istio-ingressgateway to catalog.NS.svc.cluster.local, which refuses them.")
	expect("GET", "/public", http.StatusForbidden)

	s.declare("clients: [frontend, {name: gateway, ingressGateway: true}]")
	expect("POST", "/public", http.StatusOK)
	expect("GET", "/admin", http.StatusNotFound)
	outside.Expect(s.T, http.StatusNotFound, "GET", url+"/admin", mesh.Expand(s.T, "Host: catalog.${NS}.mesh.internal"))
	s.expectFindings(s.a)

	s.declare("clients: [frontend, {name: gateway, ingressGateway: true, allow: [GET /public]}]")
	expect("POST", "/public", http.StatusForbidden)
	expect("GET", "/public", http.StatusOK)
	s.expectAnswer(why.Call{Cluster: "a", Client: "gateway", Service: "catalog", Method: "GET", Path: "/public"}, http.StatusOK)
	s.expectAnswer(why.Call{Cluster: "a", Client: "gateway", Service: "catalog", Method: "POST", Path: "/public"}, http.StatusForbidden)

	// A remote client must not hide the chart's subsets from the ingress gateway, which shares a namespace with the east-west gateway.
	s.install(s.a, "DestinationRule", "versions", "host: catalog, subsets: [{name: v1, labels: {version: v1}}]")
	s.install(s.a, "VirtualService", "public", "hosts: [shop.example], gateways: [public], http: [{match: [{uri: {prefix: /public}}], route: [{destination: {host: catalog, subset: v1}}]}]")
	s.declare("clients: [frontend, till, {name: gateway, ingressGateway: true}]")
	s.expectCall(s.till, s.global, http.StatusOK)
	expect("POST", "/public", http.StatusOK)
	s.expectFindings(s.a)

	s.declare("clients: [frontend, till], authorization: open")
	s.expectCall(s.till, s.global, http.StatusOK)
	expect("POST", "/public", http.StatusOK)
	s.expectFindings(s.a)

	s.declare("clients: [frontend], expose: {hosts: [shop.example]}")
	expect("GET", "/admin", http.StatusOK)
	s.expectFindings(s.a, "Warning: VirtualService NS/public routes calls from outside the mesh to catalog.NS.svc.cluster.local, but expose publishes the service regardless of those routes.")
}

// TestSampleGateway adds the Gateway from Istio's multi-network guide beside a generated Gateway.
func TestSampleGateway(t *testing.T) {
	t.Parallel()
	m := mesh.NewWithFacts(t)
	s := &chartMesh{T: t, mesh: m, a: m.Cluster(t, "a"), b: m.Cluster(t, "b")}
	s.global = mesh.Expand(t, "http://catalog.${NS}.mesh.internal:8080")
	s.a.Service(t, "catalog")
	s.a.Pod(t, mesh.PodConfig{App: "catalog"})
	s.till = s.b.Pod(t, mesh.PodConfig{App: "till"})
	gateway := s.a.Gateway(t, "eastwest")
	gateway.MayReject = true
	s.declare("clients: [till]")
	s.expectCall(s.till, s.global, http.StatusOK)

	s.install(s.a, "Gateway", "all-local", `selector: {istio: eastwestgateway},
  servers: [{port: {number: 15443, name: tls, protocol: TLS}, tls: {mode: AUTO_PASSTHROUGH}, hosts: ["*.local"]}]`)
	wait.ForText(t, wait.Limit, "Error adding/updating listener(s) 0.0.0.0_15443", gateway.Logs)
	s.expectFindings(s.a, "Error: Gateway NS/all-local also exposes catalog.NS.svc.cluster.local, so the east-west gateway rejects its listener. "+
		"After the gateway's next restart, all calls from other clusters fail.")
	s.uninstall(s.a)
	s.expectFindings(s.a)
	s.expectCall(s.till, s.global, http.StatusOK)
}
