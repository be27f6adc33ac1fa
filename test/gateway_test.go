package test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/proxy"
)

// TestSNIFilterChains checks with two real istiods that the server's
// east-west gateway accepts each SNI that the client's proxies send, and that this
// gateway is the client's endpoint.
func TestSNIFilterChains(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	extra := func(name, protocol string, port int) {
		h.Put(t, webIntents+"/inbound-intents/"+name, fmt.Sprintf(`
metadata: {name: %[1]s}
spec: {app: catalog, appLabel: app=%[1]s, serviceName: %[1]s, port: %[3]d, protocol: %[2]s}`, name, protocol, port))
		h.Put(t, webIntents+"/inbound-intents/"+name+"/clients/frontend", `
metadata: {name: frontend}
spec: {app: frontend, appLabel: app=frontend, namespaces: [], cidrs: []}`)
	}
	extra("prices", "GRPC", 9090)
	extra("stock", "TCP", 5432)
	extra("vault", "TLS", 8443)

	server := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2), ClusterID: "shop-1", Network: "shop-1"})
	client := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(3), ClusterID: "shop-2", Network: "shop-2"})
	waitForBundle(t, h, server, "edge/shop-1")
	waitForBundle(t, h, client, "edge/shop-2")

	sidecar := proxy.Node{
		Name: "frontend-1", Namespace: "shop", Labels: map[string]string{"app": "frontend"},
		ServiceAccount: "frontend", ClusterID: client.Config.ClusterID, Network: client.Config.Network,
	}
	gateway := proxy.Node{
		Type: "router", Name: "gateway-1", Namespace: "istio-system", Labels: map[string]string{"istio": "eastwestgateway"},
		ClusterID: server.Config.ClusterID, Network: server.Config.Network,
	}
	hosts := []string{"catalog.shop.mesh.internal", "prices.shop.mesh.internal", "stock.shop.mesh.internal", "vault.shop.mesh.internal"}
	wait.Until(t, "the gateway to accept each of the clients' SNIs", func() error {
		return checkSNIs(t, hosts, server, gateway, client, sidecar)
	})
}

// checkSNIs checks that a gateway accepts the SNIs that a sidecar sends.
func checkSNIs(t *testing.T, hosts []string, server *istiod.Istiod, gateway proxy.Node, client *istiod.Istiod, sidecar proxy.Node) error {
	sent, err := proxy.Fetch(t.Context(), client.XDSAddr(), sidecar)
	if err != nil {
		return err
	}
	taken, err := proxy.Fetch(t.Context(), server.XDSAddr(), gateway)
	if err != nil {
		return err
	}
	chains := taken.FilterChainServerNames(15443)
	for _, host := range hosts {
		clusters := sent.OutboundClusters(host)
		if len(clusters) == 0 {
			return fmt.Errorf("the sidecar has no cluster for %s", host)
		}
		for _, cluster := range clusters {
			if got, want := sent.EndpointAddrs(cluster), []string{"192.0.2.10:15443"}; !slices.Equal(got, want) {
				return fmt.Errorf("endpoints of %s = %q, want %q", cluster, got, want)
			}
		}
		snis := sent.OutboundSNIs(host)
		if len(snis) < len(clusters) {
			return fmt.Errorf("clusters %q of %s send the SNIs %q only", clusters, host, snis)
		}
		for _, sni := range snis {
			if !slices.Contains(chains, sni) {
				return fmt.Errorf("the gateway accepts %q, but not %s", chains, sni)
			}
		}
	}
	for _, chain := range chains {
		if !slices.ContainsFunc(hosts, func(host string) bool { return strings.HasSuffix(chain, "_."+host) }) {
			return fmt.Errorf("the gateway accepts %s, which no intent exposes", chain)
		}
	}
	return nil
}

// TestNodePorts checks that gateways that are reached at node ports listen at the
// target ports of their Services.
func TestNodePorts(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	putCluster(t, h, 1, `gateways: [
  {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10], ports: {tls: 32001}},
  {name: ingressgateway, role: ingress, addresses: [192.0.2.10], ports: {http: 30080, https: 32443}}]`)
	for name, protocol := range map[string]string{"pages": "HTTP", "vault": "TLS"} {
		h.Put(t, webIntents+"/inbound-intents/"+name, fmt.Sprintf(`
metadata: {name: %[1]s}
spec: {app: catalog, appLabel: app=%[1]s, serviceName: %[1]s, port: 8000, protocol: %[2]s, externalSupport: true, externalName: %[1]s.example.com}`, name, protocol))
		kind, body := meshwright.Raw(t, "edge/shop-1", serviceManifest(name, protocol, 8000))
		h.Put(t, webIntents+"/istio-resources/"+kind, body)
	}
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)})
	waitForBundle(t, h, i, "edge/shop-1")
	taken := func(name string) *proxy.Config {
		got, err := proxy.Fetch(t.Context(), i.XDSAddr(), proxy.Node{
			Type: "router", Name: name + "-1", Namespace: "istio-system", Labels: map[string]string{"istio": name},
		})
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	wait.Until(t, "the gateways to listen", func() error {
		const sni = "outbound_.8080_._.catalog.shop.mesh.internal"
		if got := taken("eastwestgateway").FilterChainServerNames(15443); !slices.Contains(got, sni) {
			return fmt.Errorf("at port 15443 the east-west gateway accepts %q, but not %s", got, sni)
		}
		got := taken("ingressgateway").FilterChains()
		for _, want := range []proxy.FilterChain{
			{Port: 80, Clusters: []string{"pages.example.com outbound|8000||pages.shop.svc.cluster.local"}},
			{Port: 443, ServerNames: "vault.example.com", Clusters: []string{"outbound|8000||vault.shop.svc.cluster.local"}},
		} {
			if !slices.ContainsFunc(got, func(e proxy.FilterChain) bool { return cmp.Equal(want, e) }) {
				return fmt.Errorf("the ingress gateway accepts %v, want %v", got, want)
			}
		}
		return nil
	})
}

// TestDeletedClient checks that deleting a client removes its route and its
// exposure at the gateway.
func TestDeletedClient(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	server := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)})
	client := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(3)})
	waitForBundle(t, h, client, "edge/shop-2")
	h.Delete(t, webIntents+"/inbound-intents/catalog/clients/frontend?cascade=true")
	waitForBundle(t, h, server, "edge/shop-1")
	waitForBundle(t, h, client, "edge/shop-2")
	if left := h.Bundle(t, "edge/shop-2"); len(left) != 0 {
		t.Errorf("the client's cluster still gets %d objects", len(left))
	}
	for _, o := range h.Bundle(t, "edge/shop-1") {
		if o.Kind == "Gateway" {
			t.Errorf("the server's cluster still has %s", o.ID())
		}
	}
}
