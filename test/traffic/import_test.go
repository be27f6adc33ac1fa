package traffic

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/clusters/istiod"
	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestImport imports and hands over a cluster's objects. Two of the ServiceEntries share a port, and have only
// the addresses that istiod allocated.
func TestImport(t *testing.T) {
	t.Parallel()
	m := mesh.New(t)
	a := m.Cluster(t, "a")
	databases := map[string]string{}
	for _, name := range []string{"billing.example.com", "ledger.example.com"} {
		databases[name] = m.Outside(t, "", 5432, 8080).IP
		m.AddName(t, name, databases[name])
	}
	a.Apply(t, `
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: ledger, namespace: "${NS}"}
spec: {hosts: [ledger.example.com], resolution: DNS, ports: [{number: 5432, name: tcp, protocol: TCP}]}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: read-only, namespace: "${NS}"}
spec: {rules: [{to: [{operation: {methods: [GET]}}]}]}`)
	a.Service(t, "web")
	web := a.Pod(t, mesh.PodConfig{App: "web"})
	checkCalls := func() {
		t.Helper()
		for name, ip := range databases {
			expectUseOfCluster(t, web, "|5432||"+name, func() { expectAnswerFrom(t, web, "http://"+name+":5432", ip) })
		}
		web.Expect(t, http.StatusOK, "GET", mesh.Expand(t, "http://web.${NS}.svc.cluster.local:8080"))
		web.Expect(t, http.StatusForbidden, "DELETE", mesh.Expand(t, "http://web.${NS}.svc.cluster.local:8080"))
	}
	checkCalls()

	// The commands run on the cluster's node, because istiod serves its debug pages only to localhost.
	hub, err := url.Parse(m.Hub.URL())
	if err != nil {
		t.Fatal(err)
	}
	forward := &httptest.Server{Listener: a.Listen(t, 9051), Config: &http.Server{Handler: httputil.NewSingleHostReverseProxy(hub)}}
	forward.Start()
	t.Cleanup(forward.Close)
	run := func(args string) string {
		return a.Run(t, meshwright.Binary(t)+" "+args+" --server http://127.0.0.1:9051 --kubeconfig kubeconfig")
	}
	before := readProxyConfig(t, web)
	if plan := run("import edge/a"); strings.Count(plan, "istiod allocates addresses only for ServiceEntries in the API server") != len(databases) {
		t.Errorf("the plan does not leave both ServiceEntries:\n%s", plan)
	}
	run("import hand-over edge/a --istiod http://127.0.0.1:15014 --backup backup.yaml")
	const want = "serviceentry.networking.istio.io/ledger\nserviceentry.networking.istio.io/billing"
	if left := a.Kubectl(t, "get istio-io --all-namespaces --output name"); left != want {
		t.Errorf("the API server has\n%s\nwant\n%s", left, want)
	}
	checkCalls()
	if diff := cmp.Diff(before, readProxyConfig(t, web)); diff != "" {
		t.Errorf("the sidecar's configuration has changed (-before +after):\n%s", diff)
	}

	// This subtest is here because it changes a cluster record, which tests on the shared mesh must not do.
	t.Run("calls don't bypass a missing egress gateway", func(t *testing.T) {
		m.AddName(t, "api.example.com", databases["ledger.example.com"])
		web.Expect(t, http.StatusOK, "GET", "http://api.example.com:8080")
		m.Apply(t, strings.Replace(a.Record(), "istio-egressgateway", "No_Service", 1)+
			externalServiceDocs("api: app: web, externalServiceName: api.example.com, port: 8080, protocol: HTTP, egressGateway: true"))
		web.Expect(t, http.StatusServiceUnavailable, "GET", "http://api.example.com:8080")
		if name := "RouteConfiguration 8080"; readProxyConfig(t, web)[name] == before[name] {
			t.Errorf("a hand-over would not see this change of the %s", name)
		}
	})
}

// readProxyConfig reads the configuration of a pod's proxy as a hand-over does.
func readProxyConfig(t *testing.T, pod *mesh.Pod) istiod.ProxyConfig {
	t.Helper()
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "127.0.0.1:15014"})
	forward.Transport = pod.Cluster.Client().Transport
	server := httptest.NewServer(forward)
	defer server.Close()
	reader, err := istiod.New(istiod.Config{URLs: []string{server.URL}, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	proxies, err := reader.ListProxies(t.Context())
	i := slices.IndexFunc(proxies, func(p istiod.Proxy) bool { return p.ID == pod.Name+"."+pod.Namespace })
	if i < 0 {
		t.Fatalf("istiod has the proxies %v (%v)", proxies, err)
	}
	config, err := reader.ReadProxyConfig(t.Context(), proxies[i])
	if err != nil {
		t.Fatal(err)
	}
	return config
}
