package traffic

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestTakeOver moves a cluster's objects into IstioResources, and deletes the originals. Two ServiceEntries stay, which share a port, and
// have only the addresses that istiod allocated.
func TestTakeOver(t *testing.T) {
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
`)
	policy := mesh.Expand(t, `
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: read-only, namespace: "${NS}"}
spec: {rules: [{to: [{operation: {methods: [GET]}}]}]}`)
	a.Apply(t, policy)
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

	before := readProxyConfig(t, web)
	m.Apply(t, meshwright.IstioResources(t, "clusters: [a]", policy))
	m.Hub.Run(t, "", "wait", "group", meshwright.OwnGroup)
	a.Kubectl(t, mesh.Expand(t, "delete authorizationpolicy read-only --namespace ${NS}"))
	checkCalls()
	if diff := cmp.Diff(before, readProxyConfig(t, web)); diff != "" {
		t.Errorf("the sidecar's configuration has changed (-before +after):\n%s", diff)
	}

	// This subtest is here because it changes a cluster record, which tests on the shared mesh must not do.
	t.Run("calls don't bypass a missing egress gateway", func(t *testing.T) {
		m.AddName(t, "api.example.com", databases["ledger.example.com"])
		web.Expect(t, http.StatusOK, "GET", "http://api.example.com:8080")
		m.Apply(t, strings.Replace(a.Record(), "istio-egressgateway", "No_Service", 1)+
			externalServiceDocs("api: app: web, host: api.example.com, port: 8080, protocol: HTTP, egressGateway: true"))
		web.Expect(t, http.StatusServiceUnavailable, "GET", "http://api.example.com:8080")
		if slices.Equal(readProxyConfig(t, web), before) {
			t.Error("readProxyConfig does not see a changed route")
		}
	})
}

// readProxyConfig returns the listeners, routes and clusters that istiod has for a pod's proxy, as sorted JSON texts.
func readProxyConfig(t *testing.T, pod *mesh.Pod) (texts []string) {
	t.Helper()
	response, err := pod.Cluster.Client().Get("http://127.0.0.1:15014/debug/config_dump?types=lds,rds,cds&proxyID=" + pod.Name + "." + pod.Namespace)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var dump struct{ Configs []json.RawMessage }
	if err := json.NewDecoder(response.Body).Decode(&dump); err != nil {
		t.Fatal(err)
	}
	for _, text := range dump.Configs {
		texts = append(texts, string(text))
	}
	slices.Sort(texts)
	return texts
}
