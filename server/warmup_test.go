package server

import (
	"fmt"
	"strings"
	"testing"
	"time"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot"
)

// TestWarmUp checks when the server delays VirtualServices, and for how long. If a change routes an existing host's
// traffic to a new host or subset, the server sends the ServiceEntry or DestinationRule first. It sends the
// VirtualServices after the client has acknowledged that object and Config.WarmUpDelay has passed.
func TestWarmUp(t *testing.T) {
	const host = "one.entry.example"
	rule := func(subsets ...string) intent.Op {
		return resourceOp(t, "DestinationRule", "d", fmt.Sprintf(`{"host":%q,"subsets":[{"name":"%s"}]}`, host, strings.Join(subsets, `"},{"name":"`)), "a")
	}
	routeTo := func(name, from, to, subset string) intent.Op {
		return resourceOp(t, "VirtualService", name, fmt.Sprintf(`{"hosts":[%q],"http":[{"route":[{"destination":{"host":%q,"subset":%q}}]}]}`, from, to, subset), "a")
	}
	m := newStore(t)
	m.apply(t, entry(t, "one", "a"), rule("v1"), routeTo("r", host, host, "v1"))
	h := startServer(t, m, func(c *Config) { c.WarmUpDelay = time.Hour })
	s := newManualStream(t, h, destinationRules, serviceEntries, virtualServices)
	rules, routes := destinationRules+"[shop/d]", virtualServices+"[shop/r]"
	s.expect("first responses", rules, serviceEntries+"[shop/one]", routes)
	write := func(ops ...intent.Op) {
		m.apply(t, ops...)
		s.handleAndPush(request{})
	}
	acknowledgeAll := func() {
		for _, typeURL := range []string{destinationRules, serviceEntries, virtualServices} {
			s.acknowledge(typeURL)
		}
	}
	endWarmUp := func() {
		t.Helper()
		if s.warmUp.endsAt.IsZero() {
			t.Fatal("the end of the warm-up is not scheduled")
		}
		s.warmUp.endsAt = time.Now()
		s.handleAndPush(request{})
	}
	acknowledgeAll()

	write(rule("v1", "v2"), routeTo("r", host, host, "v2"))
	s.expect("a new subset is sent before the route to it", rules)
	s.handleAndPush(request{})
	if !s.warmUp.endsAt.IsZero() {
		t.Error("the warm-up delay started before the client acknowledged the subset")
	}
	acknowledgeAll()
	write(rule("v1", "v2", "v3"), routeTo("r", host, host, "v3"))
	if !s.warmUp.endsAt.IsZero() {
		t.Error("adding another subset did not extend the warm-up")
	}
	acknowledgeAll()
	s.expect("another new subset is sent without the route to it", rules)
	s.warmUp.startedAt = time.Now().Add(-maxWarmUps * time.Hour)
	write(rule("v1", "v2", "v3", "v4"), routeTo("r", host, host, "v4"))
	endWarmUp()
	s.expect("adding more subsets does not delay routes forever", rules, routes)
	acknowledgeAll()

	write(rule("v1", "v2", "v3", "v4", "v5"), routeTo("r", host, host, "v1"))
	s.expect("a route to an existing subset is not delayed", rules, routes)
	acknowledgeAll()

	write(entry(t, "two", "a"), routeTo("r", host, "two.entry.example", ""))
	acknowledgeAll()
	s.expect("a new host is sent before the route to it", serviceEntries+"[shop/one shop/two]")
	endWarmUp()
	s.expect("the route to the new host", routes)
	acknowledgeAll()

	write(entry(t, "three", "a"), routeTo("r3", "three.entry.example", "three.entry.example", ""))
	s.expect("a new host's own VirtualService is not delayed", serviceEntries+"[shop/one shop/three shop/two]", virtualServices+"[shop/r shop/r3]")
}

// TestRoutesComeAfterWarmUp checks that routes are sent after the warm-up delay without any further change or
// request.
func TestRoutesComeAfterWarmUp(t *testing.T) {
	m := newStore(t)
	h := startServer(t, m, func(c *Config) { c.WarmUpDelay = 10 * time.Millisecond })
	c := h.connect(t, "a.example:15010")
	c.Ask(destinationRules, serviceEntries, virtualServices)
	for range 3 {
		c.Ack(c.Next())
	}
	m.apply(t, entry(t, "one", "a"), route(t, "r", "one.entry.example", "a"))
	c.Ack(c.Next())
	diff(t, "routes", []string{"shop/r"}, xdstest.Names(t, c.Next()))
}

// TestReconnectInSteps moves traffic to another subset while the client is disconnected. On reconnecting, the
// client must receive the change in the same steps as a connected client would. This applies both when the server
// has served the client before, and when the server has restarted and only knows which snapshot the client last
// acknowledged.
func TestReconnectInSteps(t *testing.T) {
	const host = "one.entry.example"
	for _, isRestarted := range []bool{false, true} {
		t.Run(fmt.Sprint("restarted=", isRestarted), func(t *testing.T) {
			m := newStore(t)
			moveTo := func(subset string) {
				m.apply(t, entry(t, "one", "a"),
					resourceOp(t, "DestinationRule", "d", fmt.Sprintf(`{"host":%q,"subsets":[{"name":%q}]}`, host, subset), "a"),
					resourceOp(t, "VirtualService", "r", fmt.Sprintf(`{"hosts":[%[1]q],"http":[{"route":[{"destination":{"host":%[1]q,"subset":%[2]q}}]}]}`, host, subset), "a"))
			}
			moveTo("v1")
			delays := func(c *Config) { c.WarmUpDelay, c.RemovalDelay = time.Hour, time.Hour }
			h := startServer(t, m, delays)
			first := newManualStream(t, h, virtualServices, destinationRules, serviceEntries)
			routes := first.subs[virtualServices]
			stored := intent.ClusterStatus{Cluster: clusterPath("a"), Types: map[string]intent.Acknowledgment{routes.typeName(): {Version: routes.nonce, Revision: m.State().Revision()}}}
			moveTo("v2")
			if isRestarted {
				if err := m.Run(rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{stored}}); err != nil {
					t.Fatal(err)
				}
				h = startServer(t, m, delays, func(c *Config) { c.PreviousSnapshot = c.Snapshots.(*snapshot.Cache).AcknowledgedSnapshot })
			}

			s := newManualStream(t, h, virtualServices, destinationRules, serviceEntries)
			expectSubsets := func(want ...string) {
				t.Helper()
				spec, _ := s.subs[destinationRules].sent.Get("shop/d").Spec()
				var got []string
				for _, subset := range spec.(*networking.DestinationRule).Subsets {
					got = append(got, subset.Name)
				}
				diff(t, "subsets", want, got)
			}
			s.expect("the hosts and subsets are sent before the routes", destinationRules+"[shop/d]", serviceEntries+"[shop/one]")
			expectSubsets("v2", "v1")
			latest := s.warmUp.endsAt
			s.acknowledge(destinationRules)
			s.acknowledge(serviceEntries)
			if latest.IsZero() || !s.warmUp.endsAt.Before(latest) {
				t.Fatalf("the warm-up end time was %v before the client's acknowledgments and %v after them, want a nonzero time that moves earlier", latest, s.warmUp.endsAt)
			}
			s.expect("the warm-up")
			s.warmUp.endsAt = time.Now()
			s.handleAndPush(request{})
			s.expect("after the warm-up", virtualServices+"[shop/r]")
			s.acknowledge(virtualServices)
			expectSubsets("v2", "v1")
			s.closeRemovalWindow()
			expectSubsets("v2")
		})
	}
}
