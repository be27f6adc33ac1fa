package traffic

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestClosedNamespace makes the same calls in an open and a closed namespace. Only the calls to undeclared pods may differ, and no
// declared call may fail in between. Cluster a receives its policies by xDS, and cluster b from the agent's installer.
func TestClosedNamespace(t *testing.T) {
	m := mesh.NewWithFacts(t)
	a := m.AddCluster(t, mesh.ClusterConfig{Name: "a"})
	b := m.AddCluster(t, mesh.ClusterConfig{Name: "b", Fields: "delivery: bundle"})
	serve := func(c *mesh.Cluster, app string) *mesh.Pod {
		c.Service(t, app, servicePort("http", 8080, 8080))
		return c.Pod(t, mesh.PodConfig{App: app})
	}
	catalog, news, web := serve(a, "catalog"), serve(a, "news"), serve(a, "web")
	till := serve(b, "till")
	serve(b, "legacy")
	serve(a, "refunds")
	worker := a.Pod(t, mesh.PodConfig{App: "worker"})
	serve(b, "typo")
	strangerA := a.Pod(t, mesh.PodConfig{App: "stranger", NoSidecar: true})
	strangerB := b.Pod(t, mesh.PodConfig{App: "stranger", NoSidecar: true})

	const port = "port: 8080, targetPort: 8080, protocol: HTTP"
	// One write enforces two services and closes the namespace, or reverses both.
	documents := func(undeclared string) string {
		open, audit := "open", "audit"
		if undeclared == "deny" {
			open, audit = "clients", "clients"
		}
		return groupDoc("undeclared: "+undeclared, "catalog=catalog a", "news a", "web a", "legacy b", "till b", "tpyo b") +
			serviceDoc("news", "news", port+", openPorts: [9090], expose: {hosts: [news.example]}, authorization: "+open) +
			clientDoc("news", "till") + clientDoc("news", "web") +
			serviceDoc("legacy", "legacy", port+", authorization: "+audit) + clientDoc("legacy", "web")
	}
	m.Apply(t, documents("allow")+
		serviceDoc("catalog", "catalog", port+", openPorts: [9090]")+clientDoc("catalog", "web")+clientDoc("catalog", "till")+
		serviceDoc("typo", "tpyo", port)+
		intentDoc(prodPath+"/istio-resources/metrics", `clusters: [a], resource: {apiVersion: security.istio.io/v1, kind: AuthorizationPolicy,
  metadata: {name: metrics}, spec: {selector: {matchLabels: {app: worker}}, rules: [{to: [{operation: {ports: ["9090"]}}]}]}}`))
	a.Gateway(t, "ingress")
	m.AddName(t, "news.example", a.IngressIP)

	local := func(app string) string { return "DELETE http://" + app + ".${NS}.svc.cluster.local:8080" }
	global := func(app string) string { return "DELETE http://" + app + ".${NS}.mesh.internal:8080" }
	steady := []callCase{{web, local("news"), 200}, {till, global("news"), 200}, {web, global("legacy"), 200}}
	declared := append([]callCase{
		{web, local("catalog"), 200},
		{till, global("catalog"), 200},
		{catalog, local("catalog"), 200},
		{news, local("catalog"), 403},
		{strangerA, "GET http://" + catalog.IP + ":9090", 200},
		{strangerA, "GET http://" + news.IP + ":9090", 200},
		{strangerA, "GET http://" + worker.IP + ":9090", 200},
		{strangerB, "GET http://news.example", 200},
	}, steady...)
	expect := func(status int) {
		t.Helper()
		expectCases(t, []callCase{
			{strangerA, local("refunds"), status}, {web, local("refunds"), status}, // a forgotten service
			{news, local("web"), status}, {strangerB, local("till"), status}, // apps without a Service document
			{till, local("typo"), status},
		})
		expectCases(t, declared)
	}
	expect(http.StatusOK)
	s := &evidenceSite{t: t, mesh: m}
	awaitFinding := func(text string) {
		wait.ForText(t, detectionLimit, text, func() string { return fmt.Sprint(s.diagnose(a).Findings) })
	}
	awaitFinding("may be able to call them: refunds and web.")

	load := startSteadyLoad(t, steady)
	for _, mode := range []string{"deny", "allow", "deny", "allow", "deny"} {
		load.step.Store("undeclared: " + mode)
		m.Apply(t, documents(mode), "--confirm")
		expect(map[string]int{"allow": http.StatusOK, "deny": http.StatusForbidden}[mode])
	}
	awaitFinding("unless their pods have no sidecar: refunds and web.")
	s.expectWhy("till", "catalog", "allowed Verified Verified")
	strangerA.Expect(t, http.StatusOK, "GET", "http://"+web.IP+":15021/healthz/ready") // as the kubelet does
	strangerA.Expect(t, http.StatusOK, "GET", "http://"+web.IP+":15020/stats/prometheus")
	if r := strangerA.Call("GET", "http://"+web.IP+":9090"); r.Status == http.StatusOK {
		t.Errorf("a port that no Service lists answers %v", r)
	}

	load.step.Store("deleting a document")
	m.Hub.Delete(t, mesh.Expand(t, servicePath("catalog")))
	expectCases(t, []callCase{{web, local("catalog"), 403}, {strangerA, local("catalog"), 403}})
}
