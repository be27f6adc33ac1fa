package server

import (
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestEveryTypeGetsResponse subscribes to the types of all Istio releases, to an unknown Istio type, and to
// non-Istio types.
func TestEveryTypeGetsResponse(t *testing.T) {
	h := startServer(t, newStore(t))
	c := h.connect(t, "a.example:15010")
	c.Ask(meshConfig, "type.googleapis.com/envoy.config.cluster.v3.Cluster", "v1/ConfigMap")
	urls := map[string]bool{}
	for _, typ := range resource.XDSTypes {
		urls[typ.Group+"/"+typ.Version+"/"+typ.Kind] = true
	}
	urls["networking.istio.io/v2/Future"] = true
	for url := range urls {
		c.Ask(url)
	}
	for range len(urls) {
		r := c.Next()
		if !urls[r.TypeUrl] {
			t.Fatalf("%s was answered twice, or never asked for", r.TypeUrl)
		}
		delete(urls, r.TypeUrl)
		if r.VersionInfo == "" || r.Nonce != r.VersionInfo {
			t.Errorf("%s: version %q, nonce %q", r.TypeUrl, r.VersionInfo, r.Nonce)
		}
		diff(t, r.TypeUrl, &discovery.DiscoveryResponse{TypeUrl: r.TypeUrl, VersionInfo: r.VersionInfo, Nonce: r.Nonce}, r)
		c.Ack(r)
	}
	// No response is pending, so the next response must come from the next change.
	m := h.store
	m.apply(t, route(t, "r", "one", "a"))
	if r := c.Next(); r.TypeUrl != virtualServices {
		t.Errorf("%s was sent after all were answered", r.TypeUrl)
	}
}

// TestSubscriptionsAreLimited checks the limits for the number of subscriptions and
// the length of a type URL.
func TestSubscriptionsAreLimited(t *testing.T) {
	h := startServer(t, newStore(t))

	s := newBareStream(t, h.server, stateOfTheWorld, func(any) error { return nil })
	var err error
	n := 0
	for ; err == nil && n < 1000; n++ {
		err = s.handleRequest(request{typeURL: "x.istio.io/v1/K" + string(rune('A'+n))})
	}
	if len(s.subscriptions) != maxSubscriptions || err == nil {
		t.Errorf("%d subscriptions after %d requests, error %v", len(s.subscriptions), n, err)
	}
	if err := s.handleRequest(request{typeURL: sixtyFourKB}); err == nil {
		t.Error("an endless type URL is accepted")
	}
}
