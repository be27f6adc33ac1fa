package test

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/grpcecho"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/proxy"
)

// putCanaryRule stores a routing rule that sends v1 percent of the calls to version v1, and the rest to v2.
func putCanaryRule(t *testing.T, h *meshwright.Node, service string, v1 int) {
	t.Helper()
	h.Put(t, group+"/services/"+service+"/routes/canary", fmt.Sprintf(`
{split: [{weight: %d, version: {labels: {version: v1}}}, {weight: %d, version: {labels: {version: v2}}}]}`, v1, 100-v1))
}

// addVersions adds a pod of each version of a service to shop-1, as a Kubernetes
// registry would.
func addVersions(t *testing.T, h *meshwright.Node, name, protocol string, port int, v1, v2 string, podPort uint32) {
	t.Helper()
	raw := func(kind, name, spec string) {
		intent, body := meshwright.Raw(t, "edge/shop-1", fmt.Sprintf("{apiVersion: networking.istio.io/v1, kind: %s, metadata: {name: %s, namespace: shop}, spec: %s}", kind, name, spec))
		h.Put(t, group+"/istio-resources/"+intent, body)
	}
	raw("ServiceEntry", name, fmt.Sprintf(`{hosts: [%[1]s.shop.svc.cluster.local], location: MESH_INTERNAL, resolution: STATIC,
  ports: [{number: %[3]d, targetPort: %[4]d, name: port, protocol: %[2]s}], workloadSelector: {labels: {app: %[1]s}}}`, name, protocol, port, podPort))
	for version, address := range map[string]string{"v1": v1, "v2": v2} {
		raw("WorkloadEntry", name+"-"+version, fmt.Sprintf(`{address: %s, labels: {app: %s, version: %s, security.istio.io/tlsMode: istio}}`, address, name, version))
	}
}

// TestProxylessRouting checks that a proxyless gRPC client's calls follow the routing rules under both of a
// service's names, including after the rules change.
func TestProxylessRouting(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	placeApps(t, h, map[string]string{"checkout": shop1})
	one := grpcecho.StartServerAt(t, "v1", "127.0.3.1:0")
	two := grpcecho.StartServerAt(t, "v2", fmt.Sprintf("127.0.3.2:%d", one.Port()))
	const prices = group + "/services/prices"
	h.Put(t, prices, fmt.Sprintf("metadata: {name: prices}\nspec: {app: catalog, labels: {app: prices}, serviceName: prices, port: 9090, targetPort: %d, protocol: GRPC}", one.Port()))
	h.Put(t, prices+"/clients/checkout", "{app: checkout, labels: {app: checkout}, namespaces: [front]}")
	putCanaryRule(t, h, "prices", 75)
	addVersions(t, h, "prices", "GRPC", 9090, one.Host(), two.Host(), one.Port())
	h.Put(t, prices+"/routes/testers", `
{priority: 1, match: [{headers: {x-tester: {exact: "yes"}}}], split: [{weight: 100, version: {labels: {version: v2}}}]}`)
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2), ClusterID: "shop-1", Network: "shop-1"})
	waitForBundle(t, h, i, "edge/shop-1")

	node := proxy.Node{Namespace: "front", ClusterID: "shop-1", Network: "shop-1"}
	clients := map[string]*grpcecho.Client{}
	for _, host := range []string{"prices.shop.svc.cluster.local", "prices.shop.mesh.internal"} {
		clients[host] = grpcecho.DialAs(t, i.XDSAddr(), host+":9090", node)
	}
	follow := func(what string, share float64) {
		for host, c := range clients {
			wait.Until(t, "calls of "+host+" to follow "+what, func() error { return checkShare(c, "v1", "v2", share) })
		}
	}
	follow("the rule", 0.75)
	for host, c := range clients {
		for range 20 {
			if got, err := c.Call("x-tester", "yes"); got != "v2" || err != nil {
				t.Fatalf("a tester's call of %s is answered by %q, %v, want v2", host, got, err)
			}
		}
	}
	putCanaryRule(t, h, "prices", 20)
	follow("the changed rule", 0.20)
}
