package test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/grpcecho"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/proxy"
)

// routedServices has a service of each protocol. Routing rules split their calls by
// version.
var routedServices = map[string]struct {
	protocol string
	port     int
}{
	"pages": {"HTTP", 8080}, "prices": {"GRPC", 9090}, "stock": {"TCP", 5432}, "vault": {"TLS", 8443},
}

// putCanaryRule stores a routing rule that sends a share of all calls to version v1.
func putCanaryRule(t *testing.T, h *meshwright.Node, service string, v1 int) {
	t.Helper()
	h.Put(t, webIntents+"/inbound-intents/"+service+"/routing-rules/canary", fmt.Sprintf(`
metadata: {name: canary}
spec: {split: [{weight: %d, version: {labels: {version: v1}}}, {weight: %d, version: {labels: {version: v2}}}]}`, v1, 100-v1))
}

// addVersions adds a pod of each version of a service to shop-1, as a Kubernetes
// registry would.
func addVersions(t *testing.T, h *meshwright.Node, name, protocol string, port int, v1, v2 string, podPort uint32) {
	t.Helper()
	raw := func(kind, name, spec string) {
		intent, body := meshwright.Raw(t, "edge/shop-1", fmt.Sprintf("{apiVersion: networking.istio.io/v1, kind: %s, metadata: {name: %s, namespace: shop}, spec: %s}", kind, name, spec))
		h.Put(t, webIntents+"/istio-resources/"+intent, body)
	}
	raw("ServiceEntry", name, fmt.Sprintf(`{hosts: [%[1]s.shop.svc.cluster.local], location: MESH_INTERNAL, resolution: STATIC,
  ports: [{number: %[3]d, targetPort: %[4]d, name: port, protocol: %[2]s}], workloadSelector: {labels: {app: %[1]s}}}`, name, protocol, port, podPort))
	for version, address := range map[string]string{"v1": v1, "v2": v2} {
		raw("WorkloadEntry", name+"-"+version, fmt.Sprintf(`{address: %s, labels: {app: %s, version: %s, security.istio.io/tlsMode: istio}}`, address, name, version))
	}
}

// TestRoutingRules checks with two real istiods how calls of each protocol are split
// by version: in the cluster of the server, from another cluster, where the SNI
// selects the version, and from outside the mesh. A proxyless gRPC client then makes
// such calls.
func TestRoutingRules(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	putCluster(t, h, 1, "gateways: ["+eastWestGateway+", "+ingressGateway+"]")
	placeApps(t, h, map[string]string{"checkout": edge1})
	one := grpcecho.StartServerAt(t, "v1", "127.0.3.1:0")
	two := grpcecho.StartServerAt(t, "v2", fmt.Sprintf("127.0.3.2:%d", one.Port()))
	for name, s := range routedServices {
		path := webIntents + "/inbound-intents/" + name
		h.Put(t, path, fmt.Sprintf(`
metadata: {name: %[1]s}
spec: {app: catalog, appLabel: app=%[1]s, serviceName: %[1]s, port: %[3]d, targetPort: %[4]d, protocol: %[2]s,
  externalSupport: true, externalName: %[1]s.example.com}`, name, s.protocol, s.port, one.Port()))
		for client, namespaces := range map[string]string{"frontend": "", "checkout": "front"} {
			h.Put(t, path+"/clients/"+client, fmt.Sprintf("metadata: {name: %[1]s}\nspec: {app: %[1]s, appLabel: app=%[1]s, namespaces: [%[2]s], cidrs: []}", client, namespaces))
		}
		putCanaryRule(t, h, name, 75)
		addVersions(t, h, name, s.protocol, s.port, one.Host(), two.Host(), one.Port())
	}
	h.Put(t, webIntents+"/inbound-intents/prices/routing-rules/testers", `
metadata: {name: testers}
spec: {priority: 1, match: [{headers: {x-tester: {exact: "yes"}}}], split: [{weight: 100, version: {labels: {version: v2}}}]}`)

	server := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2), ClusterID: "shop-1", Network: "shop-1"})
	client := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(3), ClusterID: "shop-2", Network: "shop-2"})
	waitForBundle(t, h, server, "edge/shop-1")
	waitForBundle(t, h, client, "edge/shop-2")
	r := routedProxies{
		otherCluster: proxy.Read(t, client.XDSAddr(), proxy.Node{Name: "frontend-1", Namespace: "shop", ClusterID: "shop-2", Network: "shop-2"}),
		sameCluster:  proxy.Read(t, server.XDSAddr(), proxy.Node{Name: "checkout-1", Namespace: "front", ClusterID: "shop-1", Network: "shop-1"}),
		gateway: proxy.Read(t, server.XDSAddr(), proxy.Node{
			Type: "router", Name: "gateway-1", Namespace: "istio-system", Labels: map[string]string{"istio": "eastwestgateway"}, ClusterID: "shop-1", Network: "shop-1",
		}),
		ingress: proxy.Read(t, server.XDSAddr(), proxy.Node{
			Type: "router", Name: "ingress-1", Namespace: "istio-system", Labels: map[string]string{"istio": "ingressgateway"}, ClusterID: "shop-1", Network: "shop-1",
		}),
		pods: map[string]string{"v1": one.Addr(), "v2": two.Addr()},
	}
	t.Run("other cluster", r.checkOtherCluster)
	t.Run("same cluster", r.checkSameCluster)
	t.Run("outside", r.checkIngress)
	checkRoutedCalls(t, h, server)
}

// routedProxies has the configurations of the proxies that call the routed services.
type routedProxies struct {
	otherCluster, sameCluster, gateway, ingress *proxy.Config

	pods map[string]string // host:port by version
}

// weightedRoute returns the text for a route to two versions.
func weightedRoute(port int, host string, v1 int) string {
	return fmt.Sprintf("%s x %d %s x %d", proxy.Cluster(port, "version-v1", host), v1, proxy.Cluster(port, "version-v2", host), 100-v1)
}

// readRoutes returns the routes of a sidecar for a service: from the virtual host
// for HTTP, and from the listeners for other protocols.
func readRoutes(c *proxy.Config, port int, host string) []string {
	if vh := c.VirtualHost(fmt.Sprint(port), host); vh != nil {
		return vh.Routes
	}
	var out []string
	for _, name := range listenersAt(c, port) {
		for _, to := range c.TCPClusters(name) {
			if strings.Contains(to, "|"+host) {
				out = append(out, to)
			}
		}
	}
	slices.Sort(out)
	return out
}

// checkOtherCluster checks that callers in another cluster split their calls by
// subsets, and that the server's gateway forwards the SNI of each subset to the pods
// of that version.
func (r *routedProxies) checkOtherCluster(t *testing.T) {
	for name, s := range routedServices {
		host := name + ".shop.mesh.internal"
		want := []string{weightedRoute(s.port, host, 75)}
		switch s.protocol {
		case "TLS": // routed by the server name
			want[0] += " " + host + " " + name + ".shop.svc.cluster.local"
		case "GRPC":
			want = append([]string{proxy.Cluster(s.port, "version-v2", host)}, want...)
		}
		if diff := cmp.Diff(want, readRoutes(r.otherCluster, s.port, host)); diff != "" {
			t.Errorf("routes to %s (-want +got):\n%s", name, diff)
		}
		for version, pod := range r.pods {
			cluster, sni := proxy.Cluster(s.port, "version-"+version, host), fmt.Sprintf("outbound_.%d_.version-%s_.%s", s.port, version, host)
			if diff := cmp.Diff([]proxy.TransportSocket{{For: "all", Kind: "mutual TLS", SNI: sni}}, r.otherCluster.TransportSockets(cluster)); diff != "" {
				t.Errorf("TLS to %s (-want +got):\n%s", cluster, diff)
			}
			if diff := cmp.Diff([]string{"192.0.2.10:15443"}, r.otherCluster.EndpointAddrs(cluster)); diff != "" {
				t.Errorf("endpoints of %s (-want +got):\n%s", cluster, diff)
			}
			if diff := cmp.Diff([]string{pod}, r.gateway.EndpointAddrs(sni)); diff != "" {
				t.Errorf("clusters to which the gateway forwards %s (-want +got):\n%s", sni, diff)
			}
		}
	}
	// The gateway accepts exactly the SNIs that sidecars send: one for each version, and
	// one for each service as a whole.
	sent := r.otherCluster.OutboundSNIs("catalog.shop.mesh.internal")
	for name := range routedServices {
		sent = append(sent, r.otherCluster.OutboundSNIs(name+".shop.mesh.internal")...)
	}
	slices.Sort(sent)
	if diff := cmp.Diff(sent, r.gateway.FilterChainServerNames(15443)); diff != "" {
		t.Errorf("SNIs (-sent +accepted):\n%s", diff)
	}
}

// checkSameCluster checks that callers in the cluster of the server split their
// calls by pods, for each name of the service.
func (r *routedProxies) checkSameCluster(t *testing.T) {
	for name, s := range routedServices {
		service := name + ".shop.svc.cluster.local"
		to := weightedRoute(s.port, service, 75)
		want := map[string][]string{service: {to}, name + ".shop.mesh.internal": {to}}
		switch s.protocol {
		case "GRPC":
			for host := range want {
				want[host] = []string{proxy.Cluster(s.port, "version-v2", service), to}
			}
		case "TCP": // routed by the address, which is the same for both names
			want = map[string][]string{service: {to, to}}
		case "TLS":
			want = map[string][]string{service: {to + fmt.Sprintf(" %[1]s.shop %[1]s.shop.svc %[1]s.shop.svc.cluster.local", name), to + " " + name + ".shop.mesh.internal"}}
		}
		for host, routes := range want {
			if diff := cmp.Diff(routes, readRoutes(r.sameCluster, s.port, host)); diff != "" {
				t.Errorf("routes to %s (-want +got):\n%s", host, diff)
			}
		}
		for version, pod := range r.pods {
			if diff := cmp.Diff([]string{pod}, r.sameCluster.EndpointAddrs(proxy.Cluster(s.port, "version-"+version, service))); diff != "" {
				t.Errorf("pods of %s %s (-want +got):\n%s", name, version, diff)
			}
		}
	}
}

// checkIngress checks that ingress gateways follow the rules.
func (r *routedProxies) checkIngress(t *testing.T) {
	to := func(name string) string {
		return weightedRoute(routedServices[name].port, name+".shop.svc.cluster.local", 75)
	}
	want := []proxy.FilterChain{
		{Port: 80, Clusters: []string{
			"pages.example.com " + to("pages"),
			"prices.example.com " + to("prices"),
			"prices.example.com " + proxy.Cluster(9090, "version-v2", "prices.shop.svc.cluster.local"),
		}},
		{Port: 443, ServerNames: "vault.example.com", Clusters: []string{to("vault")}},
		{Port: 5432, Clusters: []string{to("stock")}},
	}
	if diff := cmp.Diff(want, r.ingress.FilterChains()); diff != "" {
		t.Errorf("the ingress gateway's filter chains (-want +got):\n%s", diff)
	}
}

// checkRoutedCalls checks that the calls of a proxyless gRPC client follow the
// rules, and a change of them.
func checkRoutedCalls(t *testing.T, h *meshwright.Node, i *istiod.Istiod) {
	t.Helper()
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
