package raftstore

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestBootstrapRaces starts new nodes at random times, while killing some of them and wiping their disks. The
// nodes must bootstrap exactly one store.
func TestBootstrapRaces(t *testing.T) {
	if *historySeed != 0 {
		bootstrapRace(t, *historySeed)
		return
	}
	for _, seed := range seeds.New(*histories) {
		bootstrapRace(t, seed)
	}
}

func bootstrapRace(t *testing.T, seed uint64) {
	t.Helper()
	withRig(t, seed, 20*time.Millisecond, func(t *testing.T, f *rig, must func(error)) {
		random := f.random
		f.expect = 3 + random.IntN(3)
		var hosts []string
		for i := range f.expect {
			hosts = append(hosts, fmt.Sprintf("n%d:1", i))
		}
		for _, host := range hosts {
			must(f.start(host, hosts...))
			time.Sleep(time.Duration(random.Int64N(int64(200 * time.Millisecond)))) // on synctest's fake clock
			if up := f.nodes(); random.IntN(3) == 0 && len(up) > 0 {
				victim := up[random.IntN(len(up))].Address()
				must(f.crash(victim))
				synctest.Wait() // A node may be about to join the victim's store, in which case the victim's disk must be kept.
				if hasStore := len(joinedStores(f)) > 0; random.IntN(2) == 0 && !hasStore {
					must(os.RemoveAll(f.disks[victim]))
				}
			}
		}
		must(f.mend())
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for _, s := range f.nodes() {
			must(s.WaitReady(ctx))
		}
		if ids := joinedStores(f); len(ids) != 1 {
			t.Errorf("seed %d: %d nodes bootstrapped the stores %v", seed, len(f.nodes()), ids)
		}
	})
}

// joinedStores returns the number of running nodes that have joined each store, keyed by store ID.
func joinedStores(f *rig) map[string]int {
	ids := map[string]int{}
	for _, s := range f.nodes() {
		if s.hasJoined() {
			ids[s.transport.StoreID()]++
		}
	}
	return ids
}

// replicaConfig returns the config of a node that bootstraps a store together with the given hosts, which are
// listed in Join. The Helm chart configures its pods in the same way.
func replicaConfig(t *testing.T, w *memorynetwork.Network, host string, hosts ...string) Config {
	t.Helper()
	c := hostConfig(t, w, host, hosts...)
	c.BootstrapExpect = len(hosts)
	return c
}

// TestNoSecondStore grows a store from one node to three, and stops all of them. Some nodes then lose their
// disks and restart long before the nodes that still have the data. The empty nodes must wait and then join the
// existing store, even if it has lost its majority.
func TestNoSecondStore(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	hosts := []string{"a", "b", "c"}
	for _, lost := range []string{"a", "b", "ab", "ac", "bc"} {
		t.Run("without the disks of "+lost, func(t *testing.T) {
			bubble(t, func(t *testing.T, w *memorynetwork.Network) {
				old := []*Store{mustBeReady(t, replicaConfig(t, w, "a", "a"))}
				for _, host := range hosts[1:] {
					old = append(old, mustBeReady(t, replicaConfig(t, w, host, hosts...)))
				}
				for _, s := range old {
					wait.True(t, "all vote", func() bool { return voters(t, s) == "a b c" })
				}
				store := old[0].State().StoreID()
				for _, s := range old {
					mustClose(t, s)
				}

				var empty []*Store
				for host := range strings.SplitSeq(lost, "") {
					empty = append(empty, mustOpen(t, replicaConfig(t, w, host, hosts...)))
				}
				time.Sleep(time.Minute) // on synctest's fake clock
				want := fmt.Sprintf("this node has not joined a store yet: only %d of the 3 nodes listed in --join responded, and the others may already have a store", len(lost))
				for _, s := range empty {
					if got := fmt.Sprint(s.Ready()); got != want {
						t.Errorf("%s says %q, want %q", s.Address(), got, want)
					}
				}

				for i, host := range hosts {
					if !strings.Contains(lost, host) {
						c := replicaConfig(t, w, host, hosts...)
						c.Dir = old[i].config.Dir
						mustOpen(t, c)
					}
				}
				time.Sleep(time.Minute) // on synctest's fake clock
				for _, s := range empty {
					if got := s.transport.StoreID(); got != store {
						t.Errorf("%s belongs to store %q, want %s", s.Address(), got, store)
					}
				}
			})
		})
	}
}

// TestScaleUpBeforeFirstNode starts two additional nodes before the first node, which was originally configured
// to run alone. All three must end up in one store.
func TestScaleUpBeforeFirstNode(t *testing.T) {
	for _, firstJoin := range [][]string{{"a"}, {"a", "b", "c"}} { // the first node may still have its old settings
		bubble(t, func(t *testing.T, w *memorynetwork.Network) {
			all := []*Store{mustOpen(t, replicaConfig(t, w, "b", "a", "b", "c")), mustOpen(t, replicaConfig(t, w, "c", "a", "b", "c"))}
			time.Sleep(time.Minute) // on synctest's fake clock
			all = append(all, mustOpen(t, replicaConfig(t, w, "a", firstJoin...)))
			var stores []string
			for _, s := range all {
				waitReady(t, s)
				stores = append(stores, s.State().StoreID())
			}
			if diff := cmp.Diff(slices.Repeat(stores[:1], 3), stores); diff != "" {
				t.Errorf("stores when a joins %v (-want +got):\n%s", firstJoin, diff)
			}
		})
	}
}

// TestBootstrapTogether starts three new nodes at once. They must bootstrap one store.
func TestBootstrapTogether(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		var all []*Store
		for _, host := range []string{"a", "b", "c"} {
			all = append(all, mustOpen(t, replicaConfig(t, w, host, "a", "b", "c")))
		}
		for _, s := range all {
			waitReady(t, s)
			if s.State().StoreID() != all[0].State().StoreID() {
				t.Errorf("stores %s and %s", s.State().StoreID(), all[0].State().StoreID())
			}
		}
		wait.True(t, "all vote", func() bool { return len(voters(t, all[0])) == 5 })
	})
}

// TestBootstrapWithReadReplica bootstraps a store while a read replica with the lowest node ID is waiting to
// join.
func TestBootstrapWithReadReplica(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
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
