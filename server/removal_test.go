package server

import (
	"fmt"
	"testing"
	"time"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestRemovedHostStaysWhileDraining checks that a removed host is kept for some time after the client has
// acknowledged routes that no longer use it, because the proxies receive those routes later.
func TestRemovedHostStaysWhileDraining(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one.entry.example", "a"), entry(t, "one", "a"))
	h := startServer(t, m, func(c *Config) { c.RemovalDelay = time.Hour })
	c := h.connect(t, "a.example:15010")
	c.Ask(serviceEntries, virtualServices, gateways)
	for range 3 {
		c.Ack(c.Next())
	}
	m.apply(t, route(t, "r", "two.entry.example", "a"), fleettest.RemoveOp(resourcePath("one")), entry(t, "two", "a"))
	made := c.Next()
	diff(t, "entries", []string{"shop/one", "shop/two"}, xdstest.Names(t, made))
	c.Ack(made)
	led := c.Next()
	diff(t, "routes", []string{"shop/r"}, xdstest.Names(t, led))
	c.Ack(led)
	m.apply(t, resourceOp(t, "Gateway", "g", `{"servers":[{"port":{"number":80,"name":"http","protocol":"HTTP"},"hosts":["*"]}]}`, "a"))
	if r := c.Next(); r.TypeUrl != gateways {
		t.Errorf("%s was sent an hour early", r.TypeUrl)
	}
}

// TestRemovedHostGoesAfterDraining checks that a drained host is removed without a further change, and that the
// status reports the current version only after that.
func TestRemovedHostGoesAfterDraining(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one.entry.example", "a"), entry(t, "one", "a"))
	h := startServer(t, m, func(c *Config) { c.RemovalDelay = 10 * time.Millisecond })
	c := h.connect(t, "a.example:15010")
	c.Ask(serviceEntries, virtualServices)
	c.Ack(c.Next())
	c.Ack(c.Next())
	m.apply(t, fleettest.RemoveOp(resourcePath("r")), fleettest.RemoveOp(resourcePath("one")))
	led := c.Next()
	diff(t, "first", virtualServices, led.TypeUrl)
	c.Ack(led)
	gone := c.Next()
	diff(t, "then", serviceEntries, gone.TypeUrl)
	diff(t, "entries", []string{}, xdstest.Names(t, gone))
	c.Ack(gone)
	wait.True(t, "the last version to be acknowledged", func() bool {
		types := h.tracker.Status(clusterPath("a")).Types
		return types[0].Acknowledged.Version == h.desired("a", resource.ServiceEntry).Version()
	})
}

// TestHostGoesWithRefusedRoute changes a route, which the client rejects, and then reverts the change. No route
// response is needed at that point, but the new host must still be removed.
func TestHostGoesWithRefusedRoute(t *testing.T) {
	m := newStore(t)
	m.apply(t, entry(t, "one", "a"), route(t, "r", "one.entry.example", "a"))
	h := startServer(t, m)
	c := h.open(t, "a.example:15010")
	c.Ask(serviceEntries, nil)
	c.Ask(virtualServices, nil)
	c.Ack(c.Next())
	c.Ack(c.Next())
	m.apply(t, entry(t, "two", "a"), route(t, "r", "two.entry.example", "a"))
	c.Ack(c.expect("an entry more", resource.ServiceEntry, []string{"shop/two"}, nil))
	c.Nack(c.expect("a route to it", resource.VirtualService, []string{"shop/r"}, nil))
	m.apply(t, fleettest.RemoveOp(resourcePath("two")), route(t, "r", "one.entry.example", "a"))
	c.expect("an entry less", resource.ServiceEntry, nil, []string{"shop/two"})
}

// TestPolicyGoesWithRefusedRoute is like TestHostGoesWithRefusedRoute, but for a policy that only the rejected
// route needed.
func TestPolicyGoesWithRefusedRoute(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one", "a"))
	h := startServer(t, m)
	c := h.open(t, "a.example:15010")
	c.Ask(policies, nil)
	c.Ask(virtualServices, nil)
	c.Ack(c.Next())
	c.Ack(c.Next())
	m.apply(t, resourceOf(t, "security.istio.io/v1", "AuthorizationPolicy", "p", `{}`, "a"), route(t, "r", "two", "a"))
	c.Ack(c.expect("a policy", resource.AuthorizationPolicy, []string{"shop/p"}, nil))
	c.Nack(c.expect("a route that needs it", resource.VirtualService, []string{"shop/r"}, nil))
	m.apply(t, fleettest.RemoveOp(resourcePath("p")), route(t, "r", "one", "a"))
	c.expect("no policy", resource.AuthorizationPolicy, nil, []string{"shop/p"})
}

// manualStream is a stream without goroutines: the test calls each step.
type manualStream struct {
	*stream
	t    *testing.T
	h    *testServer
	subs map[string]*subscription
	sent []string // the type and resource names of each response
}

func newManualStream(t *testing.T, h *testServer, typeURLs ...string) *manualStream {
	t.Helper()
	s := &manualStream{t: t, h: h, subs: map[string]*subscription{}}
	s.stream = newBareStream(t, h.server, stateOfTheWorld, func(message any) error {
		r := unmarshalled(t, message.(encoded))
		s.sent = append(s.sent, fmt.Sprint(r.TypeUrl, xdstest.Names(t, r)))
		return nil
	})
	for _, url := range typeURLs {
		s.handleAndPush(request{typeURL: url, node: &core.Node{Id: "istiod"}})
	}
	for _, sub := range s.subscriptions {
		s.subs[sub.typeURL] = sub
	}
	return s
}

// handleAndPush handles r, unless its type URL is empty, and then pushes pending responses.
func (s *manualStream) handleAndPush(r request) {
	s.t.Helper()
	if r.typeURL != "" {
		if err := s.handleRequest(r); err != nil {
			s.t.Fatal(err)
		}
	}
	s.h.waitUntilBuilt(s.t)
	if err := s.push(true); err != nil {
		s.t.Fatal(err)
	}
}

// acknowledge acknowledges the last response for a type.
func (s *manualStream) acknowledge(typeURL string) {
	s.t.Helper()
	s.handleAndPush(request{typeURL: typeURL, nonce: s.subs[typeURL].nonce})
}

// closeRemovalWindow ends the removal window.
func (s *manualStream) closeRemovalWindow() {
	s.t.Helper()
	if !s.isRemovalScheduled() {
		s.t.Fatal("the client has not acknowledged routes")
	}
	s.removal.closesAt = time.Now()
	s.handleAndPush(request{})
}

func (s *manualStream) expect(what string, want ...string) {
	s.t.Helper()
	diff(s.t, what, want, s.sent)
	s.sent = nil
}

// TestRemovalWindow checks that removed hosts are dropped only after the client has acknowledged routes that
// don't use them and the removal window has closed. Sending routes during a window starts a new window.
func TestRemovalWindow(t *testing.T) {
	m := newStore(t)
	to := func(target string) {
		m.apply(t, route(t, "r", target+".entry.example", "a"), entry(t, target, "a"))
	}
	to("one")
	h := startServer(t, m, func(c *Config) { c.RemovalDelay = time.Hour })
	s := newManualStream(t, h, serviceEntries, virtualServices)
	s.expect("first responses", serviceEntries+"[shop/one]", virtualServices+"[shop/r]")
	s.acknowledge(serviceEntries)
	s.acknowledge(virtualServices)
	s.closeRemovalWindow()
	s.expect("nothing kept")

	m.apply(t, fleettest.RemoveOp(resourcePath("one")), entry(t, "two", "a"), route(t, "r", "two.entry.example", "a"))
	s.handleAndPush(request{})
	s.expect("new host first", serviceEntries+"[shop/one shop/two]", virtualServices+"[shop/r]")
	m.apply(t, fleettest.RemoveOp(resourcePath("two")), entry(t, "three", "a"), route(t, "r", "three.entry.example", "a"))
	s.handleAndPush(request{})
	s.expect("new routes wait for the ACK", serviceEntries+"[shop/one shop/three shop/two]")
	s.acknowledge(virtualServices)
	s.expect("after the ACK", virtualServices+"[shop/r]")
	s.acknowledge(virtualServices)
	s.expect("the window is still open")
	s.closeRemovalWindow()
	s.expect("the second window", serviceEntries+"[shop/three shop/two]")
	s.closeRemovalWindow()
	s.expect("after the second window", serviceEntries+"[shop/three]")
}

// resolvedEntry returns an operation that stores the ServiceEntry "one" with a single endpoint.
func resolvedEntry(t *testing.T, resolution, address string) intent.Op {
	t.Helper()
	return resourceOp(t, "ServiceEntry", "one", fmt.Sprintf(`{"hosts":["one.entry.example"],"location":"MESH_INTERNAL",
		"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":%q,"endpoints":[{"address":%q}]}`, resolution, address), "a")
}

// TestSwitchToDNS checks that an entry's first DNS name is sent one removal window after its new resolution,
// although no route changes. Other changes of an endpoint are sent at once.
func TestSwitchToDNS(t *testing.T) {
	m := newStore(t)
	set := func(resolution, address string) { m.apply(t, resolvedEntry(t, resolution, address)) }
	set("STATIC", "192.0.2.1")
	h := startServer(t, m, func(c *Config) { c.RemovalDelay = time.Hour })
	s := newManualStream(t, h, serviceEntries, virtualServices)
	s.acknowledge(serviceEntries)
	s.acknowledge(virtualServices)
	s.closeRemovalWindow()
	s.expect("first responses", serviceEntries+"[shop/one]", virtualServices+"[]")
	expectEntry := func(what string, isFinal bool) {
		t.Helper()
		s.acknowledge(serviceEntries)
		s.expect(what, serviceEntries+"[shop/one]")
		diff(t, what+" is final", isFinal, s.subs[serviceEntries].sent == h.desired("a", resource.ServiceEntry))
	}

	set("STATIC", "192.0.2.2")
	s.handleAndPush(request{})
	expectEntry("another address", true)

	set("DNS", "gateway.example")
	s.handleAndPush(request{})
	expectEntry("the new resolution", false)
	s.closeRemovalWindow()
	expectEntry("the name", true)

	set("DNS", "other.example")
	s.handleAndPush(request{})
	expectEntry("another name", true)
}

// TestSwitchToDNSKeepsRules removes a host in the same change that switches another entry to DNS. The host is
// retained during the removal window, so its DestinationRule must be too. Otherwise, the host would be called
// in plaintext.
func TestSwitchToDNSKeepsRules(t *testing.T) {
	m := newStore(t)
	m.apply(t, resolvedEntry(t, "STATIC", "192.0.2.1"), entry(t, "two", "a"),
		resourceOp(t, "DestinationRule", "two-rule", `{"host":"two.entry.example"}`, "a"))
	h := startServer(t, m, func(c *Config) { c.RemovalDelay = time.Hour })
	s := newManualStream(t, h, destinationRules, serviceEntries, virtualServices)
	s.acknowledge(destinationRules)
	s.acknowledge(serviceEntries)
	s.acknowledge(virtualServices)
	s.closeRemovalWindow()
	s.expect("first responses", destinationRules+"[shop/two-rule]", serviceEntries+"[shop/one shop/two]", virtualServices+"[]")

	m.apply(t, resolvedEntry(t, "DNS", "gateway.example"), fleettest.RemoveOp(resourcePath("two")), fleettest.RemoveOp(resourcePath("two-rule")))
	s.handleAndPush(request{})
	s.acknowledge(serviceEntries)
	s.expect("during the window", serviceEntries+"[shop/one shop/two]")
	s.closeRemovalWindow()
	s.expect("after the window", serviceEntries+"[shop/one]")
	s.acknowledge(serviceEntries)
	s.expect("after the host's removal", destinationRules+"[]")
}

// TestDrainingHostsAreLimited checks that frequent changes don't make a client accumulate an unbounded number
// of removed hosts.
func TestDrainingHostsAreLimited(t *testing.T) {
	m := newStore(t)
	name := func(i int) string { return fmt.Sprintf("e%02d", i) }
	m.apply(t, entry(t, name(0), "a"), route(t, "r", name(0)+".entry.example", "a"))
	h := startServer(t, m, func(c *Config) { c.RemovalDelay = time.Hour })
	s := newManualStream(t, h, serviceEntries, virtualServices)
	s.acknowledge(virtualServices)
	for i := 1; i < 50; i++ {
		m.apply(t, fleettest.RemoveOp(resourcePath(name(i-1))), entry(t, name(i), "a"), route(t, "r", name(i)+".entry.example", "a"))
		s.handleAndPush(request{})
		s.acknowledge(virtualServices)
		s.closeRemovalWindow()
		if n := s.subs[serviceEntries].sent.Len(); n > 4 {
			t.Fatalf("%d entries are kept after %d changes", n, i)
		}
	}
}

// TestSentStatesAreLimited checks that the server keeps a client's state for a while after its stream ends, and
// that it never keeps more states than the maximum number of streams.
func TestSentStatesAreLimited(t *testing.T) {
	m := newStore(t)
	h := startServer(t, m, func(c *Config) { c.MaxStreams = 3 })
	for i := range 10 {
		c := h.connect(t, "a.example:15010")
		c.Send(&discovery.DiscoveryRequest{TypeUrl: gateways, Node: &core.Node{Id: fmt.Sprint(i)}})
		c.Next()
		c.Close()
	}
	count := func(now time.Time) int {
		h.server.mu.Lock()
		defer h.server.mu.Unlock()
		h.server.expireSentStates(now)
		return len(h.server.sentStates)
	}
	wait.True(t, "streams have left", func() bool { return goroutines("(*Server).serveStream") == 0 })
	if n := count(time.Now()); n != 3 {
		t.Errorf("%d clients are remembered, want 3", n)
	}
	if n := count(time.Now().Add(2 * sentStateTTL)); n != 0 {
		t.Errorf("%d clients are remembered too long", n)
	}
}

// TestRuleOutlivesItsHost checks that a DestinationRule is sent before its host, and is removed only after the
// client has acknowledged the host's removal, even if there are no routes. New hosts wait for that ACK.
func TestRuleOutlivesItsHost(t *testing.T) {
	m := newStore(t)
	rule := func(name string) intent.Op {
		return resourceOp(t, "DestinationRule", name+"-rule", fmt.Sprintf(`{"host":"%s.entry.example"}`, name), "a")
	}
	m.apply(t, entry(t, "one", "a"), rule("one"))
	h := startServer(t, m)
	s := newManualStream(t, h, destinationRules, serviceEntries)
	s.expect("the rule first", destinationRules+"[shop/one-rule]", serviceEntries+"[shop/one]")
	s.acknowledge(destinationRules)
	s.acknowledge(serviceEntries)
	m.apply(t, fleettest.RemoveOp(resourcePath("one")), fleettest.RemoveOp(resourcePath("one-rule")))
	s.handleAndPush(request{})
	s.expect("the host goes", serviceEntries+"[]")
	m.apply(t, entry(t, "two", "a"), rule("two"))
	s.handleAndPush(request{})
	s.expect("the next host waits", destinationRules+"[shop/one-rule shop/two-rule]")
	s.acknowledge(serviceEntries)
	s.expect("after the ACK", destinationRules+"[shop/two-rule]", serviceEntries+"[shop/two]")
}

// TestFilterOutlivesItsPolicy checks that an EnvoyFilter that policies depend on is sent before those policies
// and removed after them. Other EnvoyFilters are updated after the hosts and before the routes.
func TestFilterOutlivesItsPolicy(t *testing.T) {
	m := newStore(t)
	s := newManualStream(t, startServer(t, m), envoyFilters, policies, serviceEntries, virtualServices)
	s.expect("first responses", envoyFilters+"[]", policies+"[]", serviceEntries+"[]", virtualServices+"[]")

	filter := func(name string) intent.Op {
		return resourceOf(t, "networking.istio.io/v1alpha3", "EnvoyFilter", name, `{}`, "a")
	}
	paths := filter("paths")
	paths.Object.IstioResourceSpec().Resource.Metadata.Labels = map[string]string{resource.PolicyFilterLabel: "true"}
	m.apply(t, paths, filter("other"), resourceOf(t, "security.istio.io/v1", "AuthorizationPolicy", "p", `{}`, "a"), entry(t, "one", "a"), route(t, "r", "one.entry.example", "a"))
	s.handleAndPush(request{})
	s.expect("additions", envoyFilters+"[shop/paths]", policies+"[shop/p]", serviceEntries+"[shop/one]", envoyFilters+"[shop/other shop/paths]", virtualServices+"[shop/r]")
	for url := range s.subs {
		s.acknowledge(url)
	}

	m.apply(t, fleettest.RemoveOp(resourcePath("paths")), fleettest.RemoveOp(resourcePath("other")), fleettest.RemoveOp(resourcePath("p")))
	s.handleAndPush(request{})
	s.expect("removals", envoyFilters+"[shop/paths]", policies+"[]")
	s.acknowledge(policies)
	s.expect("after the ACK", envoyFilters+"[]")
}
