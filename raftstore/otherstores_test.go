package raftstore

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestOtherStores starts a node that belongs to a different store, at a member's address and at an address in
// Join. The metric must count that node for as long as it responds.
func TestOtherStores(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		metrics := prometheus.NewRegistry()
		mustBeReady(t, hostConfig(t, w, "a"))
		config := hostConfig(t, w, "b", "a", "d")
		config.Registerer = metrics
		b := mustBeReady(t, config)
		c := mustBeReady(t, hostConfig(t, w, "c", "a"))
		wait.True(t, "all vote", func() bool { return voters(t, b) == "a b c" })
		expect := func(when string, want float64) {
			t.Helper()
			time.Sleep(2 * otherStoresInterval) // on synctest's fake clock
			if got, ok := metricstest.Values(t, metrics)["meshwright_raftstore_other_stores"]; !ok || got != want {
				t.Errorf("%s: %v other stores, want %v", when, got, want)
			}
		}
		expect("with all members", 0)

		mustClose(t, c)
		c = mustBeReady(t, hostConfig(t, w, "c"))
		expect("after a member lost its disk and started without Join", 1)
		d := mustBeReady(t, hostConfig(t, w, "d"))
		expect("with a third store at an address of Join", 2)

		mustClose(t, c)
		mustClose(t, d)
		mustOpen(t, hostConfig(t, w, "c", "a"))
		expect("with a new node that waits to join", 0)
	})
}

// TestRefuseOtherStore sends requests from a member of another store. All must be
// refused.
func TestRefuseOtherStore(t *testing.T) {
	s, other := mustBeReady(t, peerConfig(t)), mustBeReady(t, peerConfig(t))
	HandleQuery(s, "topic", func(query string) string { return query })
	for _, request := range []struct{ method, path string }{
		{"POST", "/proposals"}, {"POST", "/members"}, {"POST", "/removed"}, {"POST", "/queries/topic"},
	} {
		err := other.transport.Call(t.Context(), request.method, s.transport.Address, request.path, nil, nil, nil)
		if err == nil || !strings.Contains(err.Error(), "belongs to store") {
			t.Errorf("%s %s: %v", request.method, request.path, err)
		}
	}
}

// TestStartWithoutJoin starts a member that lost its disk, without --join. The node then bootstraps its own
// store, and its log must explain how to fix that.
func TestStartWithoutJoin(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		mustClose(t, all[2])
		c := hostConfig(t, w, "c")
		log := captureLog(&c)
		mustBeReady(t, c)
		want := "to make it a member of store " + all[0].State().StoreID() + ", start it with --join and an empty data directory"
		wait.True(t, "it names the fix", func() bool { return log.Contains(want) })
	})
}

// TestInviteMemberOfOtherStore invites a node that already belongs to another store.
func TestInviteMemberOfOtherStore(t *testing.T) {
	a, b := mustBeReady(t, peerConfig(t)), mustBeReady(t, peerConfig(t))
	_, err := a.InviteMember(t.Context(), b.Address())
	if rejection, ok := err.(*intent.Error); !ok || rejection.Kind != intent.Conflict || !strings.Contains(err.Error(), "empty data directory") {
		t.Errorf("inviting a node that has a store: %v", err)
	}
	mustClose(t, b)
	c := peerConfig(t, a)
	c.Dir = b.config.Dir
	log := captureLog(&c)
	b = mustBeReady(t, c)
	wait.True(t, "it says why it does not join", func() bool { return log.Contains("found another store") })
	if b.State().StoreID() == a.State().StoreID() {
		t.Error("a node that had a store has joined another one")
	}
}
