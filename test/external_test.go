package test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/proxy"
)

// TestExternalClients checks with a real istiod which connections an ingress gateway
// accepts from clients outside the mesh, with which secrets, and to which service
// they go.
func TestExternalClients(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	putCluster(t, h, 1, "gateways: ["+eastWestGateway+", {name: ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}]")
	cert, key := fleettest.KeyPair().ServiceCertificate, fleettest.KeyPair().ServicePrivateKey
	given := fmt.Sprintf("external: {externalCerts: {serviceCertificate: %s, servicePrivateKey: %s}}", cert, key)
	mutual := fmt.Sprintf("external: {externalCerts: {serviceCertificate: %[1]s, servicePrivateKey: %[2]s, caCertificate: %[1]s}}", cert, key)
	external := func(name, protocol string, port int, certs string) {
		h.Put(t, webIntents+"/inbound-intents/"+name, fmt.Sprintf(`
metadata: {name: %[1]s}
spec: {app: catalog, appLabel: app=%[1]s, serviceName: %[1]s, port: %[3]d, protocol: %[2]s, externalSupport: true, externalName: %[1]s.example.com, %[4]s}`, name, protocol, port, certs))
		name, body := meshwright.Raw(t, "edge/shop-1", serviceManifest(name, protocol, port))
		h.Put(t, webIntents+"/istio-resources/"+name, body)
	}
	external("pages", "HTTP", 8000, "")
	external("other", "HTTP", 8001, "")
	external("prices", "GRPC", 9090, given)
	external("orders", "HTTP", 8002, mutual)
	external("basket", "HTTP", 8003, "external: {externalCerts: {credentialName: basket-cert}}")
	external("vault", "TLS", 8443, "")
	external("cache", "REDIS", 6379, mutual)
	external("stock", "TCP", 5432, "")

	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)})
	waitForBundle(t, h, i, "edge/shop-1")
	gateway := proxy.Node{Type: "router", Name: "ingress-1", Namespace: "istio-ingress", Labels: map[string]string{"istio": "ingressgateway"}}
	secrets := secretNames(t, h)
	sds := func(name string) string { return "kubernetes://" + secrets[name] }
	want := []proxy.FilterChain{
		{Port: 80, Clusters: []string{
			"other.example.com outbound|8001||other.shop.svc.cluster.local",
			"pages.example.com outbound|8000||pages.shop.svc.cluster.local",
		}},
		{Port: 443, ServerNames: "basket.example.com", Secret: "kubernetes://basket-cert", Clusters: []string{"basket.example.com outbound|8003||basket.shop.svc.cluster.local"}},
		{Port: 443, ServerNames: "cache.example.com", Secret: sds("cache"), ClientCASecret: sds("cache") + "-cacert", Clusters: []string{"outbound|6379||cache.shop.svc.cluster.local"}},
		{Port: 443, ServerNames: "orders.example.com", Secret: sds("orders"), ClientCASecret: sds("orders") + "-cacert", Clusters: []string{"orders.example.com outbound|8002||orders.shop.svc.cluster.local"}},
		{Port: 443, ServerNames: "prices.example.com", Secret: sds("prices"), Clusters: []string{"prices.example.com outbound|9090||prices.shop.svc.cluster.local"}},
		{Port: 443, ServerNames: "vault.example.com", Clusters: []string{"outbound|8443||vault.shop.svc.cluster.local"}},
		{Port: 5432, Clusters: []string{"outbound|5432||stock.shop.svc.cluster.local"}},
	}
	wait.Until(t, "the ingress gateway to accept the exposed services", func() error {
		got, err := proxy.Fetch(t.Context(), i.XDSAddr(), gateway)
		if err != nil {
			return err
		}
		if diff := cmp.Diff(want, got.FilterChains()); diff != "" {
			return fmt.Errorf("the gateway's filter chains (-want +got):\n%s", diff)
		}
		// From the gateway to the service, calls use mutual TLS.
		if diff := cmp.Diff([]string{"outbound_.8000_._.pages.shop.svc.cluster.local"}, got.OutboundSNIs("pages.shop.svc.cluster.local")); diff != "" {
			return fmt.Errorf("SNIs to the service (-want +got):\n%s", diff)
		}
		return nil
	})
	if strings.Contains(h.Logs(), key) {
		t.Error("the node logged a private key")
	}
}

// secretNames returns the names of the generated secrets by the names of their
// inbounds.
func secretNames(t *testing.T, h *meshwright.Node) map[string]string {
	t.Helper()
	var list struct{ Items []meshwright.Object }
	h.Get(t, "/v2/cluster-providers/edge/clusters/shop-1/bundle?kinds=Secret", &list)
	out := map[string]string{}
	for _, o := range list.Items {
		path := o.Metadata.Annotations["meshwright.io/intents"]
		if o.Metadata.Namespace != "istio-ingress" {
			t.Errorf("%s is not in the namespace of the gateway", o.ID())
		}
		out[path[strings.LastIndexByte(path, '/')+1:]] = o.Metadata.Name
	}
	return out
}
