package raftstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/metricstest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// hostConfig returns the config of a node on a host of the network, which joins other
// hosts.
func hostConfig(t testing.TB, w *memoryNetwork, host string, join ...string) Config {
	t.Helper()
	c := testConfig(t.TempDir())
	c.ElectionTimeout = 500 * time.Millisecond
	c.network, c.Addr = w.of(host+port), host+port
	for _, name := range join {
		c.Join = append(c.Join, name+port)
	}
	return c
}

// port is the same on all hosts.
const port = ":9019"

// isolate cuts hosts off from all others. Without any it repairs the network.
func isolate(w *memoryNetwork, hosts ...string) {
	w.set([]string{"a" + port, "b" + port, "c" + port}, func(from, to string) bool {
		return slices.Contains(hosts, strings.TrimSuffix(from, port)) || slices.Contains(hosts, strings.TrimSuffix(to, port))
	})
}

// peerConfig returns the config of a node on loopback that joins others.
func peerConfig(t testing.TB, join ...*Store) Config {
	t.Helper()
	c := testConfig(t.TempDir())
	c.ElectionTimeout = 500 * time.Millisecond
	for _, s := range join {
		c.Join = append(c.Join, s.Address())
	}
	return c
}

// bubble runs a test with a network in memory and the clock of testing/synctest.
func bubble(t *testing.T, test func(t *testing.T, w *memoryNetwork)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := newMemoryNetwork(1, time.Millisecond)
		t.Cleanup(func() { // after the stores are closed
			for _, host := range []string{"a", "b", "c", "d", "x", "y", "z"} {
				w.hangUp(host + port)
			}
			w.carrying.Wait()
		})
		test(t, w)
	})
}

// threeMembers starts a store on the hosts a, b and c, which all vote.
func threeMembers(t *testing.T, w *memoryNetwork) []*Store {
	t.Helper()
	all := []*Store{mustBeReady(t, hostConfig(t, w, "a")), mustBeReady(t, hostConfig(t, w, "b", "a")), mustBeReady(t, hostConfig(t, w, "c", "a"))}
	// A member that has not heard of the last promotion refuses its vote to the others.
	for _, s := range all {
		wait.True(t, "all vote, as "+s.Address()+" knows", func() bool { return voters(t, s) == "a b c" })
	}
	return all
}

// voters returns the hosts of the members that vote.
func voters(t testing.TB, s *Store) string {
	t.Helper()
	var out []string
	for _, m := range s.raftMembers() {
		if _, host := transport.ParseAddress(m.Address); roleOf(m) == intent.Voter {
			out = append(out, strings.TrimSuffix(host, port))
		}
	}
	return strings.Join(out, " ")
}

// TestEveryNodeTakesWrites writes through each member. All must return the same
// results, and show the acknowledged writes.
func TestEveryNodeTakesWrites(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		var want []string
		for i, s := range all {
			name := fmt.Sprint("c", i)
			want = append(want, name)
			r := mustPropose(t, s, cluster(name))
			if r.Revision != intent.Revision(i+1) || s.Set().Get(clusterPath(name)) != r.Objects[0] || len(r.Changes) != 1 {
				t.Errorf("node %d answered %+v and shows %v", i, r, s.Set().Get(clusterPath(name)))
			}
			_, err := s.Propose(t.Context(), cluster(name))
			var refusal *intent.Error
			if !errors.As(err, &refusal) || refusal.Kind != intent.Conflict {
				t.Errorf("node %d refuses with %v", i, err)
			}
		}
		for i, s := range all {
			mustCatchUp(t, s)
			if diff := cmp.Diff(want, names(s.Set())); diff != "" {
				t.Errorf("node %d (-want +got):\n%s", i, diff)
			}
		}
	})
}

// TestBootstrapTogether starts three new nodes at once. They must bootstrap one store.
func TestBootstrapTogether(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		var all []*Store
		for _, host := range []string{"a", "b", "c"} {
			all = append(all, mustOpen(t, replicaConfig(t, w, host, "a", "b", "c")))
		}
		for _, s := range all {
			waitReady(t, s)
			if s.Set().StoreID() != all[0].Set().StoreID() {
				t.Errorf("stores %s and %s", s.Set().StoreID(), all[0].Set().StoreID())
			}
		}
		wait.True(t, "all vote", func() bool { return len(voters(t, all[0])) == 5 })
	})
}

// memberOn returns the member on a host.
func memberOn(t testing.TB, s *Store, host string) intent.Member {
	t.Helper()
	for _, m := range s.Members(t.Context()) {
		if m.Address == host+port {
			return m
		}
	}
	return intent.Member{}
}

// TestRemoveMembers removes the leader twice. It must transfer leadership and fail with
// ErrRemoved. The last voter can't be removed.
func TestRemoveMembers(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		mustPropose(t, all[1], cluster("a"))
		for i, host := range []string{"a", "b"} {
			if err := all[2].RemoveMember(t.Context(), memberOn(t, all[2], host).ID); err != nil {
				t.Fatal(err)
			}
			if err := waitFailed(t, all[i]); !errors.Is(err, transport.ErrRemoved) {
				t.Errorf("%s fails with %v", host, err)
			}
			mustPropose(t, all[2], cluster("without-"+host))
		}
		if got := voters(t, all[2]); got != "c" {
			t.Errorf("members %q, want c", got)
		}
		var refusal *intent.Error
		if err := all[2].RemoveMember(t.Context(), string(all[2].transport.NodeID)); !errors.As(err, &refusal) || refusal.Kind != intent.Conflict {
			t.Errorf("removing the last voter: %v", err)
		}
		if err := all[2].RemoveMember(t.Context(), "nobody"); !errors.As(err, &refusal) || refusal.Kind != intent.NotFound {
			t.Errorf("removing nobody: %v", err)
		}
	})
}

// TestReadReplica writes through a read replica, and promotes it.
func TestReadReplica(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		a := mustBeReady(t, hostConfig(t, w, "a"))
		c := hostConfig(t, w, "b", "a")
		c.ReadReplica = true
		b := mustBeReady(t, c)
		mustPropose(t, b, cluster("a"))
		want := []intent.Member{
			{ID: string(a.transport.NodeID), Address: "a" + port, Role: intent.Voter, Leader: true, Reachable: true, Revision: 1, Format: state.NewestFormat},
			{ID: string(b.transport.NodeID), Address: "b" + port, Role: intent.ReadReplica, Reachable: true, Revision: 1, Format: state.NewestFormat},
		}
		if diff := cmp.Diff(want, b.Members(t.Context())); diff != "" {
			t.Errorf("members (-want +got):\n%s", diff)
		}
		if err := b.PromoteMember(t.Context(), string(b.transport.NodeID)); err != nil {
			t.Fatal(err)
		}
		if got := voters(t, a); got != "a b" {
			t.Errorf("voters %q after a promotion, want a b", got)
		}
	})
}

// TestNoMajority isolates the members. Proposals and barriers must fail as unavailable,
// until there is a majority again.
func TestNoMajority(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		isolate(w, "a", "b")
		short, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		for i, s := range all {
			if err := s.Barrier(short); !errors.Is(err, intent.ErrUnavailable) {
				t.Errorf("node %d: barrier says %v", i, err)
			}
		}
		wait.True(t, "the leader steps down", func() bool { _, id := all[0].raft.LeaderWithID(); return id == "" })
		if _, err := all[0].Propose(t.Context(), cluster("a")); !errors.Is(err, intent.ErrUnavailable) {
			t.Errorf("a proposal that nobody could take: %v", err)
		}
		isolate(w)
		mustPropose(t, all[0], cluster("b"))
		checkClusters(t, all[0], "b")
	})
}

// TestIsolateLeader proposes to a leader that has just been isolated. The proposal must
// be repeated with the next leader.
func TestIsolateLeader(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		isolate(w, "a")
		answered := make(chan error, 1)
		go func() {
			_, err := all[0].Propose(t.Context(), cluster("old"))
			answered <- err
		}()
		mustPropose(t, all[1], cluster("new"))
		isolate(w)
		if err := <-answered; err != nil {
			t.Errorf("the proposal that was cut off: %v", err)
		}
		checkClusters(t, all[0], "new", "old")
	})
}

// TestDegraded isolates all members. WaitCurrent must wait for a leader, and return without
// one after degradedAfter.
func TestDegraded(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		if err := all[0].WaitCurrent(t.Context()); err != nil || all[0].Degraded() != nil {
			t.Fatalf("with a leader: %v, %v", err, all[0].Degraded())
		}
		isolate(w, "a", "b", "c")
		start := time.Now()
		if err := all[1].WaitCurrent(t.Context()); err != nil {
			t.Error(err)
		}
		if took := time.Since(start); took < degradedAfter || took > 2*degradedAfter {
			t.Errorf("without a leader it waited for %s, want some %s", took, degradedAfter)
		}
		if all[1].Degraded() == nil {
			t.Error("the node does not say that it is degraded")
		}
		isolate(w)
		wait.True(t, "it has a leader again", func() bool { return all[1].Degraded() == nil })
		mustPropose(t, all[1], cluster("a"))
	})
}

// TestRemoveMembersAtOnce removes two members at once, which together would take away
// the majority. One removal must be refused.
func TestRemoveMembersAtOnce(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		d := mustBeReady(t, hostConfig(t, w, "d", "a"))
		wait.True(t, "all vote", func() bool { return voters(t, all[0]) == "a b c d" })
		mustClose(t, d)
		ended := make(chan error)
		for _, s := range all[1:] {
			go func() { ended <- all[0].RemoveMember(t.Context(), string(s.transport.NodeID)) }()
		}
		refused := 0
		for range all[1:] {
			var refusal *intent.Error
			if err := <-ended; errors.As(err, &refusal) && refusal.Kind == intent.Conflict {
				refused++
			} else if err != nil {
				t.Error(err)
			}
		}
		if refused != 1 {
			t.Errorf("%d removals were refused, want 1", refused)
		}
		mustPropose(t, all[0], cluster("a"))
	})
}

// TestBootstrapWithReadReplica bootstraps a store while a read replica, which has the
// lowest id, waits for one.
func TestBootstrapWithReadReplica(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		replica := hostConfig(t, w, "d", "all")
		replica.ReadReplica = true
		setNodeID(t, replica.Dir, strings.Repeat("0", 32))
		all := []*Store{mustOpen(t, replica)}
		for _, host := range []string{"a", "b", "c"} {
			all = append(all, mustOpen(t, replicaConfig(t, w, host, "a", "b", "c")))
		}
		for _, s := range all {
			waitReady(t, s)
		}
		wait.True(t, "all others vote", func() bool { return len(voters(t, all[0])) == 5 })
	})
}

// TestUnreachableMembers checks that a metric counts the members that are down.
func TestUnreachableMembers(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		metrics := prometheus.NewRegistry()
		config := hostConfig(t, w, "a")
		config.Registerer = metrics
		a := mustBeReady(t, config)
		mustBeReady(t, hostConfig(t, w, "b", "a"))
		c := mustBeReady(t, hostConfig(t, w, "c", "a"))
		wait.True(t, "all vote", func() bool { return voters(t, a) == "a b c" })
		expect := func(want float64) {
			t.Helper()
			time.Sleep(2 * clockInterval) // the bubble's time
			if got := metricstest.Values(t, metrics)["meshwright_raftstore_unreachable_members"]; got != want {
				t.Errorf("%v members are unreachable, want %v", got, want)
			}
		}
		expect(0)
		mustClose(t, c)
		expect(1)
	})
}

// TestStopOfLeader stops the leader. It must transfer leadership: the next write does not
// wait until the others notice that they have no leader, and no outcome is unknown.
func TestStopOfLeader(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		mustPropose(t, all[1], cluster("a"))
		start := time.Now()
		mustClose(t, all[0])
		mustPropose(t, all[1], cluster("b"))
		if took, limit := time.Since(start), all[1].config.ElectionTimeout; took >= limit {
			t.Errorf("the store takes a write after %s, want less than the election timeout, %s", took, limit)
		}
		mustPropose(t, all[2], cluster("c"))
	})
}
