package server

import (
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/timestamppb"
	mcp "istio.io/api/mcp/v1alpha1"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// deltaClient is a delta xDS client that can check responses against the expected resources.
type deltaClient struct {
	*xdstest.Delta
	t *testing.T
	h *testServer
}

func (h *testServer) open(t *testing.T, authority string) *deltaClient {
	t.Helper()
	return &deltaClient{xdstest.NewDelta(t.Context(), t, h.dial(t, authority)), t, h}
}

// expect receives the next response. The response must have cluster a's current version, contain the resources
// in changed, and list the names in removed.
func (r *deltaClient) expect(what string, id resource.TypeID, changed, removed []string) *discovery.DeltaDiscoveryResponse {
	r.t.Helper()
	got := r.Next()
	typ := resource.Types[id]
	diff(r.t, what, wholeDelta(r.t, r.h.desired("a", id), typ.APIVersion()+"/"+typ.Kind, changed, removed), got)
	return got
}

func wholeDelta(t *testing.T, set *snapshot.ResourceSet, typeURL string, changed, removed []string) *discovery.DeltaDiscoveryResponse {
	t.Helper()
	r := &discovery.DeltaDiscoveryResponse{
		SystemVersionInfo: set.Version(), Nonce: set.Version(), TypeUrl: typeURL, RemovedResources: removed,
	}
	whole := unmarshalled(t, set.EncodeStateOfTheWorld(typeURL))
	for _, name := range changed {
		o := set.Get(name)
		if o == nil {
			t.Fatalf("%s is not in the set", name)
		}
		resource := &discovery.Resource{Name: name, Version: o.Version}
		for _, entry := range whole.Resources {
			var m mcp.Resource
			if err := entry.UnmarshalTo(&m); err != nil {
				t.Fatal(err)
			}
			if m.Metadata.Name == name {
				resource.Resource = entry
			}
		}
		r.Resources = append(r.Resources, resource)
	}
	return r
}

// TestDelta checks that a client first receives all resources, and afterward only the differences.
func TestDelta(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r1", "one", "a"), route(t, "r2", "one", "a"), route(t, "r3", "one", "a"))
	h := startServer(t, m)
	c := h.open(t, "a.example:15010")
	c.Ask(virtualServices, nil)
	c.Ask(gateways, nil)
	first := c.expect("first response", resource.VirtualService, []string{"shop/r1", "shop/r2", "shop/r3"}, nil)
	c.Ack(first)
	empty := c.expect("empty type", resource.Gateway, nil, nil)
	c.Ack(empty)

	m.apply(t, route(t, "r2", "two", "a"), fleettest.RemoveOp(resourcePath("r1")), route(t, "r4", "one", "a"), route(t, "b", "one", "b"))
	second := c.expect("second response", resource.VirtualService, []string{"shop/r2", "shop/r4"}, []string{"shop/r1"})

	// Nothing else is sent for the type until the client sends an ACK or NACK. Changes made in the meantime are
	// combined into one response.
	m.apply(t, route(t, "r5", "one", "a"))
	h.waitUntilBuilt(t)
	m.apply(t, fleettest.RemoveOp(resourcePath("r5")), route(t, "r6", "one", "a"))
	h.waitUntilBuilt(t)
	c.Ack(second)
	c.expect("third response", resource.VirtualService, []string{"shop/r6"}, nil)
}

// TestDeltaAfterRejection checks that the response after a NACK is computed relative to the resources that the
// client last acknowledged.
func TestDeltaAfterRejection(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r1", "one", "a"))
	h := startServer(t, m)
	c := h.open(t, "a.example:15010")
	c.Ask(virtualServices, nil)
	c.Ack(c.Next())
	m.apply(t, route(t, "r2", "one", "a"))
	c.Nack(c.Next())
	m.apply(t, route(t, "r3", "one", "a"))
	third := c.expect("response after a refusal", resource.VirtualService, []string{"shop/r2", "shop/r3"}, nil)
	c.Nack(third)
	// The resources match the client's again, so no response is expected.
	m.apply(t, fleettest.RemoveOp(resourcePath("r2")), fleettest.RemoveOp(resourcePath("r3")))
	h.waitUntilBuilt(t)
	m.apply(t, route(t, "r1", "two", "a"))
	c.expect("response after the way back", resource.VirtualService, []string{"shop/r1"}, nil)
}

// TestDeltaResume checks that a reconnecting client receives only the differences from the resources that it
// already has.
func TestDeltaResume(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r1", "one", "a"), route(t, "r2", "one", "a"), route(t, "r3", "one", "a"))
	h := startServer(t, m)
	have := map[string]string{}
	for o := range h.desired("a", resource.VirtualService).All() {
		have[o.FullName()] = o.Version
	}
	have["shop/old"] = "0"
	m.apply(t, fleettest.RemoveOp(resourcePath("r1")), route(t, "r3", "two", "a"))
	h.waitUntilBuilt(t)

	c := h.open(t, "a.example:15010")
	c.Ask(virtualServices, have)
	first := c.expect("net change", resource.VirtualService, []string{"shop/r3"}, []string{"shop/old", "shop/r1"})

	// After a NACK, the client still has the versions that it listed in its initial request.
	c.Nack(first)
	m.apply(t, route(t, "r4", "one", "a"))
	second := c.expect("net change after a refusal", resource.VirtualService, []string{"shop/r3", "shop/r4"}, []string{"shop/old", "shop/r1"})
	c.Ack(second)
	m.apply(t, route(t, "r5", "one", "a"))
	c.expect("next step", resource.VirtualService, []string{"shop/r5"}, nil)

	// A client that is up to date receives an empty response.
	have = map[string]string{}
	for o := range h.desired("a", resource.VirtualService).All() {
		have[o.FullName()] = o.Version
	}
	c = h.open(t, "a.example:15010")
	c.Ask(virtualServices, have)
	c.expect("nothing missed", resource.VirtualService, nil, nil)
}

// TestDeltaNamesAreWildcard checks that subscribing to or unsubscribing from names has no effect: the client
// always receives all resources of the type.
func TestDeltaNamesAreWildcard(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r1", "one", "a"), route(t, "r2", "one", "a"))
	h := startServer(t, m)
	c := h.open(t, "a.example:15010")
	c.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: virtualServices, ResourceNamesSubscribe: []string{"shop/r1"}})
	first := c.expect("all", resource.VirtualService, []string{"shop/r1", "shop/r2"}, nil)
	c.Ack(first)
	c.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: virtualServices, ResourceNamesSubscribe: []string{"shop/r2"}})
	c.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: virtualServices, ResourceNamesUnsubscribe: []string{"*"}})
	c.Ask("networking.istio.io/v2/Future", nil)
	diff(t, "unknown type of Istio's", &discovery.DeltaDiscoveryResponse{
		SystemVersionInfo: emptyVersion, Nonce: emptyVersion, TypeUrl: "networking.istio.io/v2/Future",
	}, c.Next())
	m.apply(t, route(t, "r3", "one", "a"))
	c.expect("next step", resource.VirtualService, []string{"shop/r3"}, nil)
}

// wholeResponse returns the expected state-of-the-world response with one VirtualService.
func wholeResponse(t *testing.T, set *snapshot.ResourceSet, typeURL, name, to string) *discovery.DiscoveryResponse {
	t.Helper()
	body, err := anypb.New(&networking.VirtualService{
		Hosts: []string{name + ".mesh.internal"},
		Http: []*networking.HTTPRoute{{Route: []*networking.HTTPRouteDestination{{
			Destination: &networking.Destination{Host: to + ".shop.svc.cluster.local"}, // istiod does not expand short names that it receives over xDS
		}}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	entry, err := anypb.New(&mcp.Resource{
		Metadata: &mcp.Metadata{
			Name: "shop/" + name, CreateTime: timestamppb.New(fleettest.Epoch), Version: set.Get("shop/" + name).Version,
			Labels:      map[string]string{"app.kubernetes.io/managed-by": "meshwright"},
			Annotations: map[string]string{"meshwright.io/intents": "istioresource/p/g/" + name},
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

// TestResponseUsesRequestedTypeURL checks the response to istiod's first request. The response's type URL must
// match the request's, but the resource bodies must use the API version that istiod decodes, regardless of the
// version requested.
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
