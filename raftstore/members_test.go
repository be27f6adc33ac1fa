package raftstore

import (
	"context"
	"errors"
	"flag"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// memberOn returns the member that runs on host.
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
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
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
		var rejection *intent.Error
		if err := all[2].RemoveMember(t.Context(), string(all[2].transport.NodeID)); !errors.As(err, &rejection) || rejection.Kind != intent.Conflict {
			t.Errorf("removing the last voter: %v", err)
		}
		if err := all[2].RemoveMember(t.Context(), "nobody"); !errors.As(err, &rejection) || rejection.Kind != intent.NotFound {
			t.Errorf("removing nobody: %v", err)
		}
	})
}

// TestReadReplica writes through a read replica, and promotes it.
func TestReadReplica(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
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

// TestRemoveMembersAtOnce removes two members concurrently. Together the removals would cost the store its
// majority, so one of them must be rejected.
func TestRemoveMembersAtOnce(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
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
			var rejection *intent.Error
			if err := <-ended; errors.As(err, &rejection) && rejection.Kind == intent.Conflict {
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

// TestStopOfLeader stops the leader. It must transfer leadership, so that the next write does not wait for an
// election timeout and no write has an unknown outcome.
func TestStopOfLeader(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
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

var cycles = flag.Int("cycles", 1, "how often TestGrowAndShrink goes from one member to five and back")

// memberPool holds the running members of a store, which writers pick from.
type memberPool struct {
	t  *testing.T
	mu sync.Mutex // guards up
	up []*Store
}

func (f *memberPool) at(i int) *Store {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.up[i%len(f.up)]
}

// grow adds members until the store has size voting members.
func (f *memberPool) grow(size int) {
	f.t.Helper()
	for len(f.up) < size {
		c := peerConfig(f.t, f.at(0))
		c.ElectionTimeout = DefaultConfig().ElectionTimeout
		s := mustBeReady(f.t, c)
		f.mu.Lock()
		f.up = append(f.up, s)
		f.mu.Unlock()
		wait.True(f.t, "the new member votes", s.isRegistered)
	}
}

// shrink removes members until size are left. It removes the oldest members first, because they are the
// leaders.
func (f *memberPool) shrink(size int) {
	f.t.Helper()
	for len(f.up) > size {
		leaving := f.at(0)
		if err := f.at(1).RemoveMember(f.t.Context(), string(leaving.transport.NodeID)); err != nil {
			f.t.Fatal(err)
		}
		if err := waitFailed(f.t, leaving); !errors.Is(err, transport.ErrRemoved) {
			f.t.Errorf("a member that was removed failed with %v", err)
		}
		f.mu.Lock()
		f.up = f.up[1:]
		f.mu.Unlock()
		mustClose(f.t, leaving)
	}
}

// write creates clusters through any member until ctx is done, and returns their names and each write's
// latency. If a departing member rejects a write or reports an unknown outcome, the write is retried on another
// member and counted once.
func (f *memberPool) write(ctx context.Context, writer int) (made []string, took []time.Duration) {
	for i := writer; ctx.Err() == nil; i++ {
		name := uniqueName()
		c := cluster(name)
		c.ID = name
		start := time.Now()
		for {
			_, err := rules.Commit(context.WithoutCancel(ctx), f.at(i), c)
			if err == nil {
				break
			}
			if !errors.Is(err, intent.ErrUnavailable) && !errors.Is(err, intent.ErrUnknownOutcome) {
				f.t.Errorf("write %s: %v", name, err)
				return made, took
			}
			i++
		}
		made, took = append(made, name), append(took, time.Since(start))
	}
	return made, took
}

// TestGrowAndShrink grows a store from one member to five and back, while clients write through all members. No
// write may be lost or slow.
func TestGrowAndShrink(t *testing.T) {
	first := testConfig(t.TempDir())
	first.ElectionTimeout = DefaultConfig().ElectionTimeout // this node will lead other nodes on the real clock
	f := &memberPool{t: t, up: []*Store{mustBeReady(t, first)}}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var mu sync.Mutex
	var made []string
	var took []time.Duration
	var writing sync.WaitGroup
	for w := range 4 {
		writing.Go(func() {
			names, times := f.write(ctx, w)
			mu.Lock()
			defer mu.Unlock()
			made, took = append(made, names...), append(took, times...)
		})
	}
	for range *cycles {
		for _, size := range []int{3, 5} {
			f.grow(size)
		}
		for _, size := range []int{3, 1} {
			f.shrink(size)
		}
	}
	stop()
	writing.Wait()
	left := f.at(0)
	mustCatchUp(t, left)
	lost := 0
	for _, name := range made {
		if left.State().Get(clusterPath(name)) == nil {
			lost++
		}
	}
	if lost > 0 || left.State().Len(intent.KindCluster) != len(made) {
		t.Errorf("%d of %d acknowledged writes are lost, the store has %d", lost, len(made), left.State().Len(intent.KindCluster))
	}
	slices.Sort(took)
	at := func(part float64) time.Duration {
		return took[int(part*float64(len(took)-1))].Round(100 * time.Microsecond)
	}
	t.Logf("%d cycles, %d writes, none lost; a write took %s (median), %s (p99), %s at most", *cycles, len(made), at(0.5), at(0.99), at(1))
}
