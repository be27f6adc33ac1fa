package test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/proxy"
)

// TestTLSModes checks with a real istiod, for each TLS type and protocol, what the
// sidecar of the server accepts and what clients in the same cluster send.
func TestTLSModes(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	placeApps(t, h, map[string]string{"checkout": edge1})
	const ports = "{number: 8080, name: http, protocol: HTTP}, {number: 9090, name: grpc, protocol: GRPC}, {number: 5432, name: tcp, protocol: TCP}, {number: 8443, name: tls, protocol: TLS}"
	servers := map[string]proxy.Node{}
	for n, mode := range []string{"MUTUAL", "SIMPLE", "NONE"} {
		name := strings.ToLower(mode)
		path := webIntents + "/inbound-intents/" + name
		h.Put(t, path, fmt.Sprintf(`
metadata: {name: %[1]s}
spec: {app: catalog, appLabel: app=%[1]s, serviceName: %[1]s, port: 8080, protocol: HTTP, management: {tlsType: %[2]s},
  ports: [{name: grpc, port: 9090, protocol: GRPC}, {name: tcp, port: 5432, protocol: TCP}, {name: tls, port: 8443, protocol: TLS}]}`, name, mode))
		h.Put(t, path+"/clients/checkout", "metadata: {name: checkout}\nspec: {app: checkout, appLabel: app=checkout, namespaces: [], cidrs: []}")
		servers[mode] = addWorkload(t, h, name, fmt.Sprintf("10.1.0.%d", n+1), ports)
	}
	other := addWorkload(t, h, "other", "10.1.0.9", ports)
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)})
	waitForBundle(t, h, i, "edge/shop-1")
	caller := proxy.Read(t, i.XDSAddr(), proxy.Node{Name: "checkout-1", Namespace: "shop", Labels: map[string]string{"app": "checkout"}})

	want := map[string]map[int]string{
		"MUTUAL": {8080: "mutual TLS", 9090: "mutual TLS", 5432: "mutual TLS", 8443: "mutual TLS"},
		// If callers use TLS themselves, their sidecars add none.
		"SIMPLE": {8080: "TLS", 9090: "TLS", 5432: "TLS", 8443: "plain"},
		"NONE":   {8080: "plain", 9090: "plain", 5432: "plain", 8443: "plain"},
	}
	for mode, opened := range want {
		server := proxy.Read(t, i.XDSAddr(), servers[mode])
		for port, kind := range opened {
			if got := server.AcceptsPlaintext(port); got != (mode != "MUTUAL") {
				t.Errorf("%s: plaintext is accepted at port %d: %v", mode, port, got)
			}
			for _, domain := range []string{"svc.cluster.local", "mesh.internal"} {
				cluster := proxy.Cluster(port, "", strings.ToLower(mode)+".shop."+domain)
				var got []string
				for _, s := range caller.TransportSockets(cluster) {
					got = append(got, s.Kind)
				}
				if diff := cmp.Diff([]string{kind}, got); diff != "" {
					t.Errorf("%s: TLS that callers use for %s (-want +got):\n%s", mode, cluster, diff)
				}
			}
		}
	}
	if !proxy.Read(t, i.XDSAddr(), other).AcceptsPlaintext(8080) {
		t.Error("a workload without an intent accepts only mutual TLS")
	}
}
