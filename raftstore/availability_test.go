package raftstore

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// availableHosts returns the hosts of the nodes that are available.
func availableHosts(all []*Store) string {
	var hosts []string
	for _, s := range all {
		if s.Available() == nil {
			hosts = append(hosts, strings.TrimSuffix(s.Address(), port))
		}
	}
	return strings.Join(hosts, " ")
}

// TestAvailableOnlyWithLeader isolates members from the network. They must stay ready, but be unavailable until
// the network is repaired.
func TestAvailableOnlyWithLeader(t *testing.T) {
	for _, test := range []struct {
		name string
		cut  []string
		want string
	}{
		{"a follower", []string{"c"}, "a b"},
		{"the leader", []string{"a"}, "b c"},
		{"all", []string{"a", "b", "c"}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			bubble(t, func(t *testing.T, w *memorynetwork.Network) {
				all := threeMembers(t, w)
				isolate(w, test.cut...)
				time.Sleep(leaderTimeout + 2*leaderProbeInterval) // on synctest's fake clock
				if got := availableHosts(all); got != test.want {
					t.Errorf("%q are available, want %q", got, test.want)
				}
				for _, s := range all {
					if err := s.Ready(); err != nil {
						t.Errorf("%s is not ready: %v", s.Address(), err)
					}
				}
				isolate(w)
				wait.True(t, "all are available again", func() bool { return availableHosts(all) == "a b c" })
			})
		})
	}
}

// TestUnavailableWithoutWayToLeader simulates a firewall that lets a follower receive the leader's messages but
// blocks the follower's outgoing connections. The follower has a leader, but can't forward writes.
func TestUnavailableWithoutWayToLeader(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		mustClose(t, all[2])
		c := hostConfig(t, w, "c")
		c.Dir, c.Network.Dial = all[2].config.Dir, w.Of("x"+port).Dial // the follower's outgoing connections originate from x
		all[2] = mustBeReady(t, c)
		w.Cut([]string{"a" + port, "b" + port, "x" + port}, func(from, _ string) bool { return from == "x"+port })
		time.Sleep(leaderTimeout + 2*leaderProbeInterval) // on synctest's fake clock
		if _, leader := all[2].raft.LeaderWithID(); leader == "" {
			t.Error("the follower does not hear the leader")
		}
		if got := availableHosts(all); got != "a b" {
			t.Errorf("%q are available, want a b", got)
		}
		isolate(w)
	})
}

// TestAvailableDuringElection isolates the leader without a leadership transfer. The other members must stay
// available throughout the election.
func TestAvailableDuringElection(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		isolate(w, "a")
		for end := time.Now().Add(3 * leaderTimeout); time.Now().Before(end); time.Sleep(10 * time.Millisecond) { // on synctest's fake clock
			if err := errors.Join(all[1].Available(), all[2].Available()); err != nil {
				t.Fatal(err)
			}
		}
		isolate(w)
	})
}

// TestAvailableWithFullDisk fills a follower's disk, and then the leader's. Only the leader must stay
// available, so that reads continue to be served.
func TestAvailableWithFullDisk(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		first, second := hostConfig(t, w, "a"), hostConfig(t, w, "b", "a")
		leaderFull, _ := fullDisk(&first)
		followerFull, _ := fullDisk(&second)
		leader, follower := mustBeReady(t, first), mustBeReady(t, second)
		wait.True(t, "both vote", func() bool { return voters(t, follower) == "a b" })
		followerFull.Store(true)
		mustPropose(t, leader, cluster("a"))
		if err := follower.Available(); !errors.Is(err, intent.ErrDiskFull) {
			t.Errorf("the follower says %v, want %v", err, intent.ErrDiskFull)
		}
		leaderFull.Store(true)
		mustPropose(t, leader, cluster("b"))
		if got := availableHosts([]*Store{leader, follower}); got != "a" {
			t.Errorf("%q are available, want a", got)
		}
	})
}

// TestCutOffAndDegraded isolates all members. A node must be cut off first and degraded later, and must recover
// from both when it reaches a leader again.
func TestCutOffAndDegraded(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		check := func(when string, wantCutOff, wantDegraded bool) {
			t.Helper()
			if cutOff, degraded := all[1].CutOff(), all[1].Degraded(); (cutOff != nil) != wantCutOff || (degraded != nil) != wantDegraded {
				t.Errorf("%s: CutOff() = %v, Degraded() = %v", when, cutOff, degraded)
			}
		}
		check("with a leader", false, false)
		isolate(w, "a", "b", "c")
		time.Sleep(leaderTimeout) // the clock is virtual
		check("during what may be an election", false, false)
		time.Sleep(cutOffAfter)
		check("after cutOffAfter", true, false)
		time.Sleep(degradedAfter)
		check("after degradedAfter", true, true)
		isolate(w)
		wait.True(t, "the node has a leader again", func() bool { return all[1].CutOff() == nil && all[1].Degraded() == nil })
		mustPropose(t, all[1], cluster("a"))
	})
}
