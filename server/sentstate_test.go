package server

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"testing"
	"time"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// overlappingStream is one of several streams of the same client. It has no goroutines: the test calls each step.
type overlappingStream struct {
	*stream
	t *testing.T
	h *testServer
}

func newOverlappingStream(t *testing.T, h *testServer, p *protocol) *overlappingStream {
	return &overlappingStream{newBareStream(t, h.server, p, func(any) error { return nil }), t, h}
}

// pushLatest sends the responses that are due for the store's current revision.
func (s *overlappingStream) pushLatest() {
	s.t.Helper()
	s.h.waitUntilBuilt(s.t)
	if err := s.push(true); err != nil {
		s.t.Fatal(err)
	}
}

func (s *overlappingStream) receive(r request) {
	s.t.Helper()
	if err := s.handleRequest(r); err != nil {
		s.t.Fatal(err)
	}
	s.pushLatest()
}

func (s *overlappingStream) subscribeTo(typeURLs ...string) {
	s.t.Helper()
	for _, url := range typeURLs {
		s.receive(request{typeURL: url, node: &core.Node{Id: "istiod"}})
	}
}

// subscribeToRest subscribes to all ordered types that the stream has no subscription to.
func (s *overlappingStream) subscribeToRest() {
	s.t.Helper()
	for _, url := range slices.Sorted(maps.Keys(orderedTypes)) {
		if s.subscriptionTo(orderedTypes[url]) == nil {
			s.subscribeTo(url)
		}
	}
}

// acknowledgeAll acknowledges responses until the stream sends no more.
func (s *overlappingStream) acknowledgeAll() {
	s.t.Helper()
	for {
		i := slices.IndexFunc(s.subscriptions, func(sub *subscription) bool { return sub.awaitingACK })
		if i < 0 {
			return
		}
		s.receive(request{typeURL: s.subscriptions[i].typeURL, nonce: s.subscriptions[i].nonce})
	}
}

// synchronize brings the client up to date, and ends the removal window.
func (s *overlappingStream) synchronize() {
	s.t.Helper()
	s.subscribeToRest()
	s.pushLatest()
	s.acknowledgeAll()
	if s.isRemovalScheduled() {
		s.removal.closesAt = time.Now()
	}
	s.pushLatest()
	s.acknowledgeAll()
}

// sentHosts returns the hosts that the last response for a type refers to.
func (s *overlappingStream) sentHosts(typeURL string) (hosts []string) {
	s.t.Helper()
	for o := range s.subscriptionTo(orderedTypes[typeURL]).sent.All() {
		spec, err := o.Spec()
		if err != nil {
			s.t.Fatal(err)
		}
		switch spec := spec.(type) {
		case *networking.ServiceEntry:
			hosts = append(hosts, spec.Hosts...)
		case *networking.DestinationRule:
			hosts = append(hosts, spec.Host)
		case *networking.Sidecar:
			for _, host := range spec.Egress[0].Hosts {
				hosts = append(hosts, host[len("./"):])
			}
		}
	}
	return hosts
}

// expectRetained subscribes to all types, and checks that the stream retains host during its removal window.
func (s *overlappingStream) expectRetained(host string) {
	s.t.Helper()
	s.subscribeToRest()
	s.acknowledgeAll()
	for _, url := range []string{sidecars, destinationRules, serviceEntries} {
		if hosts := s.sentHosts(url); !slices.Contains(hosts, host) {
			s.t.Errorf("%s has the hosts %v, but the client's proxies still route to %s", url, hosts, host)
		}
	}
}

// replaceHost returns the operations that replace the host old, if there is one, in the ServiceEntries, the
// DestinationRules and the Sidecar.
func replaceHost(t *testing.T, old, name string) []intent.Op {
	t.Helper()
	ops := []intent.Op{
		entry(t, name, "a"),
		resourceOp(t, "DestinationRule", name+"-rule", fmt.Sprintf(`{"host":"%s.entry.example"}`, name), "a"),
		resourceOp(t, "Sidecar", "scope", fmt.Sprintf(`{"egress":[{"hosts":["./%s.entry.example"]}]}`, name), "a"),
	}
	if old != "" {
		ops = append(ops, fleettest.RemoveOp(resourcePath(old)), fleettest.RemoveOp(resourcePath(old+"-rule")))
	}
	return ops
}

// routeToNewHost is like replaceHost, but also points a route to the new host.
func routeToNewHost(t *testing.T, old, name string) []intent.Op {
	t.Helper()
	return append(replaceHost(t, old, name), route(t, "r", name+".entry.example", "a"))
}

func withLongDelays(c *Config) { c.SubscribeTimeout, c.RemovalDelay = time.Hour, time.Hour }

// TestReconnectRetainsHostsWithTheirRules lets a client's old stream push a change between two subscriptions of
// the new stream. Each host that the new stream retains must have its DestinationRule and be in the Sidecar.
func TestReconnectRetainsHostsWithTheirRules(t *testing.T) {
	for _, p := range []*protocol{stateOfTheWorld, delta} {
		for _, first := range []string{sidecars, destinationRules, serviceEntries} {
			t.Run(fmt.Sprint(p.name, " ", path.Base(first), " first"), func(t *testing.T) {
				m := newStore(t)
				m.apply(t, replaceHost(t, "", "one")...)
				h := startServer(t, m, withLongDelays)
				old, next := newOverlappingStream(t, h, p), newOverlappingStream(t, h, p)
				old.synchronize()
				change := func(from, to string) {
					m.apply(t, replaceHost(t, from, to)...)
					old.pushLatest()
				}

				change("one", "two")
				next.subscribeTo(first)
				change("two", "three")
				m.apply(t, replaceHost(t, "three", "four")...)
				next.subscribeToRest()
				next.acknowledgeAll()

				for _, host := range next.sentHosts(serviceEntries) {
					for _, url := range []string{sidecars, destinationRules} {
						if !slices.Contains(next.sentHosts(url), host) {
							t.Errorf("host %s is missing from %s", host, url)
						}
					}
				}
			})
		}
	}
}

// TestOldStreamDoesNotOverwriteSentState lets a client reconnect twice before the server detects the end of its first
// stream. The third stream must retain the host of the routes that the second stream sent.
func TestOldStreamDoesNotOverwriteSentState(t *testing.T) {
	for _, p := range []*protocol{stateOfTheWorld, delta} {
		t.Run(p.name, func(t *testing.T) {
			m := newStore(t)
			m.apply(t, routeToNewHost(t, "", "one")...)
			h := startServer(t, m, withLongDelays)
			first, second, third := newOverlappingStream(t, h, p), newOverlappingStream(t, h, p), newOverlappingStream(t, h, p)
			first.synchronize()
			m.apply(t, routeToNewHost(t, "one", "two")...)
			second.synchronize()

			m.apply(t, routeToNewHost(t, "two", "three")...)
			first.pushLatest()
			m.apply(t, route(t, "r", "one.entry.example", "a"), entry(t, "one", "a"))
			first.pushLatest()
			third.expectRetained("two.entry.example")
		})
	}
}

// TestAbandonedStreamStartsLate lets the server read the requests of an abandoned stream after the client has
// subscribed on another stream. The next stream must retain the host that the client received last.
func TestAbandonedStreamStartsLate(t *testing.T) {
	for _, p := range []*protocol{stateOfTheWorld, delta} {
		t.Run(p.name, func(t *testing.T) {
			m := newStore(t)
			m.apply(t, routeToNewHost(t, "", "one")...)
			h := startServer(t, m, withLongDelays)
			abandoned, used, next := newOverlappingStream(t, h, p), newOverlappingStream(t, h, p), newOverlappingStream(t, h, p)
			used.synchronize()
			abandoned.subscribeTo(gateways)
			m.apply(t, routeToNewHost(t, "one", "two")...)
			used.synchronize()
			abandoned.subscribeTo(serviceEntries)

			m.apply(t, routeToNewHost(t, "two", "three")...)
			next.expectRetained("two.entry.example")
		})
	}
}
