package test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/proxy"
)

// TestSeveralIntentsForOneService checks with two real istiods that intents for one service
// add up: one exposes it with TLS, one with plain HTTP, and one adds a port that another
// cluster calls. The callers know the service by its Kubernetes name, too, although it does
// not run on their cluster.
func TestSeveralIntentsForOneService(t *testing.T) {
	t.Parallel()
	h := startExample(t)
	putCluster(t, h, 1, "gateways: ["+eastWestGateway+", "+ingressGateway+"]")
	for name, more := range map[string]string{
		"pages":       "port: 8000, protocol: HTTP, externalSupport: true, externalName: pages.example.com, external: {externalCerts: {credentialName: pages-cert}}",
		"pages-plain": "port: 8000, protocol: HTTP, externalSupport: true, externalName: pages.example.com, management: {tlsType: NONE}",
		"pages-store": "port: 5432, protocol: TCP",
	} {
		h.Put(t, webIntents+"/inbound-intents/"+name, fmt.Sprintf("metadata: {name: %s}\nspec: {app: catalog, appLabel: app=pages, serviceName: pages, %s}", name, more))
	}
	h.Put(t, webIntents+"/inbound-intents/pages-store/clients/frontend", "metadata: {name: frontend}\nspec: {app: frontend, appLabel: app=frontend, namespaces: [], cidrs: []}")
	putStock(t, h, "")
	for name, port := range map[string]int{"pages": 8000, "stock": 5432} {
		name, body := meshwright.Raw(t, "edge/shop-1", serviceManifest(name, map[int]string{8000: "HTTP", 5432: "TCP"}[port], port))
		h.Put(t, webIntents+"/istio-resources/"+name, body)
	}

	server := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2), ClusterID: "shop-1"})
	client := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(3), ClusterID: "shop-2"})
	waitForBundle(t, h, server, "edge/shop-1")
	waitForBundle(t, h, client, "edge/shop-2")

	ingress := proxy.Node{Type: "router", Name: "ingress-1", Namespace: "istio-system", ClusterID: "shop-1", Labels: map[string]string{"istio": "ingressgateway"}}
	const pages = "pages.example.com outbound|8000||pages.shop.svc.cluster.local"
	want := []proxy.FilterChain{
		{Port: 80, Clusters: []string{pages}},
		{Port: 443, ServerNames: "pages.example.com", Secret: "kubernetes://pages-cert", Clusters: []string{pages}},
	}
	wait.Until(t, "the ingress gateway to accept the services of both intents", func() error {
		got, err := proxy.Fetch(t.Context(), server.XDSAddr(), ingress)
		if err != nil {
			return err
		}
		if diff := cmp.Diff(want, got.FilterChains()); diff != "" {
			return fmt.Errorf("the gateway's filter chains (-want +got):\n%s", diff)
		}
		return nil
	})

	eastWest := proxy.Node{Type: "router", Name: "eastwest-1", Namespace: "istio-system", ClusterID: "shop-1", Labels: map[string]string{"istio": "eastwestgateway"}}
	sidecar := proxy.Node{Name: "frontend-1", Namespace: "shop", ClusterID: "shop-2", Labels: map[string]string{"app": "frontend"}}
	checkCalls := func() error {
		return checkSNIs(t, []string{"catalog.shop.mesh.internal", "pages.shop.mesh.internal", "stock.shop.mesh.internal"}, server, eastWest, client, sidecar)
	}
	wait.Until(t, "the east-west gateway to accept the calls of the frontend", checkCalls)
	wait.Until(t, "the frontend to know both names of the services", func() error {
		names, err := proxy.FetchNames(t.Context(), client.XDSAddr(), sidecar)
		if err != nil {
			return err
		}
		for _, service := range []string{"pages", "stock"} {
			global := names[service+".shop.mesh.internal"]
			if kubernetes := names[service+".shop.svc.cluster.local"]; len(global) != 1 || !cmp.Equal(global, kubernetes) {
				return fmt.Errorf("%s has the addresses %v, and %v by its Kubernetes name", service, global, kubernetes)
			}
		}
		return nil
	})

	// The objects that the service has only once get other names when an intent comes that is the first in the
	// order of their names, and when it goes. Calls must always find their way.
	first := webIntents + "/inbound-intents/a-pages"
	done, result := make(chan struct{}), make(chan error)
	checks := 0
	go func() {
		var err error
		for ; err == nil; checks++ {
			select {
			case <-done:
				result <- nil
				return
			default:
				err = checkCalls()
			}
		}
		<-done
		result <- err
	}()
	for _, change := range []func(){
		func() {
			h.Put(t, first, "metadata: {name: a-pages}\nspec: {app: catalog, appLabel: app=pages, serviceName: pages, port: 8000, protocol: HTTP}")
		},
		func() { h.Delete(t, first) },
	} {
		change()
		waitForBundle(t, h, server, "edge/shop-1")
		waitForBundle(t, h, client, "edge/shop-2")
	}
	close(done)
	if err := <-result; err != nil {
		t.Errorf("after %d checks while the objects changed their names: %v", checks, err)
	}
}
