package server

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// TestWarmUp checks which routes wait for their destinations, and for how long.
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
	s.expect("a new subset comes alone", rules)
	s.handleAndPush(request{})
	if !s.warmUp.endsAt.IsZero() {
		t.Error("the delay runs before the client has acknowledged the subset")
	}
	acknowledgeAll()
	write(rule("v1", "v2", "v3"), routeTo("r", host, host, "v3"))
	if !s.warmUp.endsAt.IsZero() {
		t.Error("a further subset does not extend the warm-up")
	}
	acknowledgeAll()
	s.expect("a further subset", rules)
	s.warmUp.startedAt = time.Now().Add(-maxWarmUps * time.Hour)
	write(rule("v1", "v2", "v3", "v4"), routeTo("r", host, host, "v4"))
	endWarmUp()
	s.expect("further subsets don't hold routes back forever", rules, routes)
	acknowledgeAll()

	write(rule("v1", "v2", "v3", "v4", "v5"), routeTo("r", host, host, "v1"))
	s.expect("a route to a known subset does not wait", rules, routes)
	acknowledgeAll()

	write(entry(t, "two", "a"), routeTo("r", host, "two.entry.example", ""))
	acknowledgeAll()
	s.expect("a new host comes alone", serviceEntries+"[shop/one shop/two]")
	endWarmUp()
	s.expect("the route to the new host", routes)
	acknowledgeAll()

	write(entry(t, "three", "a"), routeTo("r3", "three.entry.example", "three.entry.example", ""))
	s.expect("the route for a new host does not wait", serviceEntries+"[shop/one shop/three shop/two]", virtualServices+"[shop/r shop/r3]")
}

// TestRoutesComeAfterWarmUp checks that the routes need no further change or request.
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
