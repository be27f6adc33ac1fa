package server

import (
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	rpcstatus "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/timestamppb"
	mcp "istio.io/api/mcp/v1alpha1"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// connect opens a stream as an istiod that dials authority.
func (h *testServer) connect(t testing.TB, authority string, options ...grpc.DialOption) *xdstest.Istiod {
	t.Helper()
	return xdstest.NewIstiod(t.Context(), t, h.dial(t, authority, options...))
}

// names returns the resources of a response by namespace/name.
func names(t testing.TB, r *discovery.DiscoveryResponse) []string {
	t.Helper()
	out := []string{}
	for _, entry := range r.Resources {
		var m mcp.Resource
		if err := entry.UnmarshalTo(&m); err != nil {
			t.Fatal(err)
		}
		out = append(out, m.Metadata.Name)
	}
	return out
}

// wholeResponse returns the response that has one VirtualService.
func wholeResponse(t *testing.T, set *snapshot.ResourceSet, typeURL, name, to string) *discovery.DiscoveryResponse {
	t.Helper()
	body, err := anypb.New(&networking.VirtualService{
		Hosts: []string{name + ".mesh.internal"},
		Http: []*networking.HTTPRoute{{Route: []*networking.HTTPRouteDestination{{
			Destination: &networking.Destination{Host: to + ".shop.svc.cluster.local"}, // istiod completes no names over xDS
		}}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	entry, err := anypb.New(&mcp.Resource{
		Metadata: &mcp.Metadata{
			Name: "shop/" + name, CreateTime: timestamppb.New(fleettest.Epoch), Version: set.Get("shop/" + name).Version,
			Labels:      map[string]string{"app.kubernetes.io/managed-by": "meshwright"},
			Annotations: map[string]string{"meshwright.io/intents": string(resourcePath(name))},
		},
		Body: body,
	})
	if err != nil {
		t.Fatal(err)
	}
	return &discovery.DiscoveryResponse{
		VersionInfo: set.Version(), Nonce: set.Version(), TypeUrl: typeURL, Resources: []*anypb.Any{entry},
	}
}

// TestResponseUsesRequestedTypeURL checks the response to istiod's first request. Its
// type URL must be the one of the request, and its bodies must have the version that
// istiod decodes, whatever it asks for.
func TestResponseUsesRequestedTypeURL(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one", "a"), route(t, "other", "two", "b"))
	h := startServer(t, m)
	for _, typeURL := range []string{virtualServices, "networking.istio.io/v1alpha3/VirtualService", "networking.istio.io/v1beta1/VirtualService"} {
		c := h.connect(t, "a.example:15010")
		c.Ask(typeURL)
		got := c.Next()
		diff(t, "response to "+typeURL, wholeResponse(t, h.desired("a", resource.VirtualService), typeURL, "r", "one"), got)
	}
}

// TestEveryTypeGetsResponse subscribes to the types of all releases, to an unknown
// type of Istio's, and to types that are not Istio's.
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
	// No response is due now. The next one comes with the next change.
	m := h.store
	m.apply(t, route(t, "r", "one", "a"))
	if r := c.Next(); r.TypeUrl != virtualServices {
		t.Errorf("%s was sent after all were answered", r.TypeUrl)
	}
}

// TestOnlyWhatChangedIsSent checks that a change is sent only to the clusters and
// for the types that it concerns.
func TestOnlyWhatChangedIsSent(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one", "a"), entry(t, "e", "a", "b"))
	h := startServer(t, m)
	a, b := h.connect(t, "a.example:15010"), h.connect(t, "b.example:15010")
	for _, c := range []*xdstest.Istiod{a, b} {
		c.Ask(serviceEntries, virtualServices)
		c.Ack(c.Next())
		c.Ack(c.Next())
	}
	m.apply(t, route(t, "r", "two", "a"))
	got := a.Next()
	diff(t, "a's response", wholeResponse(t, h.desired("a", resource.VirtualService), virtualServices, "r", "two"), got)
	a.Ack(got)

	// Both types change in one transaction. They are sent in order.
	m.apply(t, route(t, "r2", "two", "a", "b"), entry(t, "e2", "a", "b"))
	want := map[*xdstest.Istiod][]string{a: {"shop/r", "shop/r2"}, b: {"shop/r2"}}
	for _, c := range []*xdstest.Istiod{a, b} {
		first, second := c.Next(), c.Next()
		diff(t, "types", []string{serviceEntries, virtualServices}, []string{first.TypeUrl, second.TypeUrl})
		diff(t, "entries", []string{"shop/e", "shop/e2"}, names(t, first))
		diff(t, "routes", want[c], names(t, second))
		c.Ack(first)
		c.Ack(second)
	}
	// A push is counted once it is sent, which may be after it is received.
	pushed := func(n float64) {
		t.Helper()
		wait.True(t, "pushes are counted", func() bool { return h.metric(t, "pushes_total") == n })
	}
	pushed(9)
	m.apply(t, fleettest.RemoveOp(resourcePath("r2")), fleettest.RemoveOp(resourcePath("e2")))
	for _, c := range []*xdstest.Istiod{a, b} {
		first := c.Next()
		c.Ack(first)
		diff(t, "types that lose objects", []string{virtualServices, serviceEntries}, []string{first.TypeUrl, c.Next().TypeUrl})
	}
	pushed(13)
}

// TestACKAndNACK checks how ACKs, NACKs and stale answers appear in the cluster's
// status.
func TestACKAndNACK(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one", "a"))
	h := startServer(t, m)
	c := h.connect(t, "a.example:15010")
	c.Ask(virtualServices)
	first := c.Next()
	c.Ack(first)
	wait.True(t, "the first version is acknowledged", func() bool {
		types := h.tracker.Status(clusterPath("a")).Types
		return len(types) == 1 && types[0].Acknowledged != nil && types[0].Acknowledged.Version == first.VersionInfo
	})
	m.apply(t, route(t, "r", "two", "a"))
	second := c.Next()
	c.Ack(first) // overtaken
	c.Send(&discovery.DiscoveryRequest{
		TypeUrl: virtualServices, VersionInfo: first.VersionInfo, ResponseNonce: second.Nonce,
		ErrorDetail: &rpcstatus.Status{Code: 3, Message: "no such host"},
	})
	var got response.XDSStatus
	wait.True(t, "the second version is rejected", func() bool {
		got = h.tracker.Status(clusterPath("a"))
		return got.Types[0].Rejected != nil
	})
	peer := got.Connections[0].Peer
	peer.Address = ""
	diff(t, "peer", response.Peer{
		Protocol: "sotw", Authority: "a.example:15010",
		Node: "sidecar~10.0.0.1~istiod-0.istio-system~istio-system.svc.cluster.local", Revision: "canary",
	}, peer)
	at := got.Types[0]
	for _, mark := range []*response.VersionAt{at.Sent, at.Acknowledged} {
		mark.At = time.Time{}
	}
	at.Rejected.At = time.Time{}
	revision := m.Set().Revision()
	diff(t, "status", response.TypeStatus{
		Type:         "networking.istio.io/VirtualService",
		Sent:         &response.VersionAt{Version: second.VersionInfo, Revision: revision},
		Acknowledged: &response.VersionAt{Version: first.VersionInfo, Revision: revision - 1},
		Rejected:     &response.Rejection{Version: second.VersionInfo, Message: "no such host"},
	}, at)
	// The refused version is not sent again, but the next one is.
	m.apply(t, route(t, "r", "three", "a"))
	c.Ack(c.Next())
	wait.True(t, "the third version is acknowledged", func() bool {
		types := h.tracker.Status(clusterPath("a")).Types
		return types[0].Rejected == nil && types[0].Acknowledged.Revision == m.Set().Revision()
	})
	for answer, want := range map[string]float64{"ack": 2, "nack": 1, "stale": 1} {
		if got := h.metric(t, "acks_total", answer); got != want {
			t.Errorf("%v answers counted as %s, want %v", got, answer, want)
		}
	}
}

// TestNoResponseBeforeStoreIsLoaded checks that a client gets nothing before the store
// is loaded, and then everything.
func TestNoResponseBeforeStoreIsLoaded(t *testing.T) {
	m := newMemoryStore()
	m.Ready = make(chan struct{})
	h := startServer(t, m)
	c := h.connect(t, "a.example:15010")
	c.Ask(virtualServices)
	wait.True(t, "the stream waits", func() bool { return goroutines("(*Server).waitUntilCurrent") > 0 })
	m.apply(t, cluster(t, "a"))
	if h.tracker.Status(clusterPath("a")).Connectivity != response.NeverSeen {
		t.Error("the stream was admitted before the store was loaded")
	}
	m.apply(t, cluster(t, "b"),
		fleettest.PutOp(t, trafficGroup.Group(), &intent.GroupSpec{Namespace: "shop"}),
		fleettest.PutOp(t, trafficGroup, &intent.TrafficGroupSpec{}), route(t, "r", "one", "a"))
	close(m.Ready)
	diff(t, "first response", []string{"shop/r"}, names(t, c.Next()))
	if unknown := h.metric(t, "unknown_cluster_streams_total"); unknown != 0 {
		t.Errorf("%v streams were counted as unknown while the store was loading", unknown)
	}
}

// TestNoResponseWhileNodeIsBehind checks that a client that comes from another
// node gets nothing older than it has.
func TestNoResponseWhileNodeIsBehind(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "old", "one", "a"))
	m.current = make(chan struct{})
	h := startServer(t, m)
	c := h.connect(t, "a.example:15010")
	c.Ask(virtualServices)
	wait.True(t, "the stream waits", func() bool { return goroutines("(*memoryStore).WaitCurrent") > 0 })
	m.apply(t, route(t, "new", "two", "a"))
	close(m.current)
	diff(t, "first response", []string{"shop/new", "shop/old"}, names(t, c.Next()))
}

// TestDeletedClusterKeepsItsConfiguration checks that deleting a cluster ends its
// streams, without a last response.
func TestDeletedClusterKeepsItsConfiguration(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one", "a"))
	h := startServer(t, m)
	c, d := h.connect(t, "a.example:15010"), h.open(t, "a.example:15010")
	c.Ask(virtualServices)
	c.Ack(c.Next())
	d.Ask(virtualServices, nil)
	d.Ack(d.Next())
	m.apply(t, fleettest.RemoveOp(resourcePath("r")), fleettest.RemoveOp(clusterPath("a")))
	select {
	case r, ok := <-c.Responses:
		if ok {
			t.Errorf("a response was sent: %v", r)
		}
	case <-time.After(wait.Limit):
		t.Fatal("the stream does not end")
	}
	if got := c.End(); got != codes.NotFound {
		t.Errorf("the stream ended with %v, want NotFound", got)
	}
	if got := d.End(); got != codes.NotFound {
		t.Errorf("the delta stream ended with %v, want NotFound", got)
	}
}
