package traffic

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestShop follows the pages whose commands need real clusters. Its name gives it the namespace of their examples.
func TestShop(t *testing.T) {
	t.Parallel()
	m := mesh.NewWithFacts(t)
	shop1 := m.AddCluster(t, mesh.ClusterConfig{Name: "shop-1", ReportsFailedCalls: true})
	shop2 := m.AddCluster(t, mesh.ClusterConfig{Name: "shop-2", ReportsFailedCalls: true})
	for _, c := range []*mesh.Cluster{shop1, shop2} {
		c.Apply(t, "{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {istio-injection: enabled}}}")
	}
	shop1.Service(t, "catalog")
	inShop := shop1.Pod(t, mesh.PodConfig{App: "catalog"})
	frontend := shop2.Pod(t, mesh.PodConfig{App: "frontend"})
	place := func(clusters string) {
		m.Apply(t, intentDoc(prodPath, "apps: {catalog: {labels: {app: catalog}}, frontend: {labels: {app: frontend}}}, "+
			"placements: [{apps: [catalog], clusters: ["+clusters+"]}, {apps: [frontend], clusters: [shop-2]}]"))
	}
	applyExample := func(page string) {
		example := testfile.FindAll(t, "(?s)```yaml\n(.*?)```", testfile.Read(t, repository.Path(t, page)))[1][1] // the first is a cluster
		m.Hub.Run(t, example, "apply", "--confirm", "-f", "-")
	}
	place("shop-1")
	fleet := testfile.Read(t, repository.Path(t, "deploy/example/fleet.yaml"))
	m.Hub.Run(t, fleet[strings.LastIndex(fleet, "---\n"):], "apply", "-f", "-") // the catalog

	shell := m.Hub.NewSession(t, doctest.Config{Timeout: detectionLimit})
	shell.Replace("192.0.2.10", shop1.EastWestIP)
	shell.Retry(t, doctest.Blocks(t, "README.md")[0].Commands...)
	shell.Retry(t, doctest.Blocks(t, "docs/tasks/why.md")[0].Commands...)
	expectCatalogs(t, frontend, inShop)

	shop1.Service(t, "catalog", servicePort("http", 8080, 9090))
	time.Sleep(20 * time.Second)
	shell.Retry(t, doctest.Blocks(t, "docs/tasks/troubleshooting.md")[0].Commands...)
	shop1.Service(t, "catalog")

	center := m.AddCluster(t, mesh.ClusterConfig{Name: "dc-1"})
	center.Service(t, "catalog")
	inCenter := center.Pod(t, mesh.PodConfig{App: "catalog"})
	center.Gateway(t, "ingress")
	m.AddName(t, "www.shop.example", center.IngressIP)
	place("shop-1, dc-1")
	applyExample("docs/tasks/expose.md")
	expectCatalogs(t, frontend, inShop, inCenter)

	drain := doctest.Blocks(t, "docs/tasks/drain.md")
	field := strings.TrimSpace(strings.TrimPrefix(drain[0].Content(), "spec:"))
	shell.Save(t, "editor", `sed -i 's/^spec:$/&\n  `+field+`/' "$1"`)
	shell.Exec(t, "export VISUAL='sh editor'")
	shell.Run(t, drain[1].Commands...)
	expectCatalogs(t, frontend, inShop)
	browser := m.Outside(t, "")
	for sent, want := range map[string]string{"/api/items/7": "/items/7", "/api/": "/", "/api": "/"} {
		if got := browser.Expect(t, http.StatusOK, "GET", "http://www.shop.example"+sent).Echo; got.Path != want || got.Server != inCenter.Name {
			t.Errorf("%s arrives at %s as %s, want %s at the drained cluster", sent, got.Server, got.Path, want)
		}
	}
	shell.Save(t, "editor", `sed -i '/`+field+`/d' "$1"`)
	shell.Run(t, drain[2].Commands...)
	expectCatalogs(t, frontend, inShop, inCenter)
}

// expectCatalogs waits until a series of calls to the catalog is answered by exactly the given pods.
func expectCatalogs(t *testing.T, caller *mesh.Pod, servers ...*mesh.Pod) {
	t.Helper()
	wait.Within(t, detectionLimit, "the calls to reach their servers", func() error {
		answered := map[string]bool{}
		for range 40 {
			answered[caller.Call("GET", "http://catalog.shop.mesh.internal:8080/items").Echo.Server] = true
		}
		if len(answered) != len(servers) || slices.ContainsFunc(servers, func(p *mesh.Pod) bool { return !answered[p.Name] }) {
			return fmt.Errorf("they reach %q", slices.Sorted(maps.Keys(answered)))
		}
		return nil
	})
}
