package rollout

import (
	"bytes"
	"fmt"
	"log/slog"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/raftstore/archive"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// hashes returns a hash of each cluster's complete configuration.
func hashes(st *state.State, summaryOf func(intent.Path) *snapshot.Summary) map[intent.Path]string {
	out := map[intent.Path]string{}
	for o := range st.List(intent.KindCluster, "") {
		out[o.Path] = summaryOf(o.Path).Version(func(*resource.Type) bool { return true })
	}
	return out
}

func runCache(t *testing.T, store *fleettest.MemoryStore) *snapshot.Cache {
	config := snapshot.DefaultConfig()
	config.Source, config.Logger = store, slog.Default()
	cache := snapshot.New(config)
	background.Run(t, cache.Run)
	return cache
}

// reloaded returns st as a node would load it after a restart.
func reloaded(t *testing.T, st *state.State) *state.State {
	var file bytes.Buffer
	if _, err := archive.WriteState(t.Context(), &file, st); err != nil {
		t.Fatal(err)
	}
	out, err := archive.ReadState(&file, state.NewestFormat)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestRandomRollouts transforms one random fleet into another, using plain writes and concurrent rollouts. At
// each revision, the cache, a restarted node and the history must agree on each cluster's objects, and a
// rollout step must not affect clusters outside the step.
func TestRandomRollouts(t *testing.T) {
	// With this seed, two services share their pods, and the trust domain changes for a client of one of them.
	const sharedPods = 4841344075372052056
	for _, seed := range append(fleettest.FleetSeeds(), sharedPods) {
		t.Run(fmt.Sprint("fleet-seed=", seed), func(t *testing.T) {
			roll, size := fleettest.SeededDice(seed), fleettest.FleetSize{Clusters: 5, Groups: 2, PerGroup: 2, Namespaces: 2}
			store := fleettest.RandomFleet(t, roll, size, fleettest.NewTally()).Store
			size.PerGroup++
			writes := fleettest.RandomFleet(t, roll, size, fleettest.NewTally()).Writes
			cache := runCache(t, store)
			defer cache.Watch(fleettest.ClusterPath(0)).Stop()
			built := func(st *state.State) map[intent.Path]string {
				return hashes(st, func(c intent.Path) *snapshot.Summary { return cache.Build(st, c).Summary() })
			}
			past := map[intent.Revision]map[intent.Path]string{store.State().Revision(): built(store.State())}
			for range 80 {
				old := store.State()
				c := randomCommand(old, roll, writes)
				if store.Run(c) != nil || store.State() == old {
					continue
				}
				st := store.State()
				for advanced := cache.Advanced(); cache.Revision() < st.Revision() || !cache.IsComplete(); advanced = cache.Advanced() {
					<-advanced
				}
				past[st.Revision()] = built(reloaded(t, st))
				if diff := cmp.Diff(past[st.Revision()], hashes(st, cache.Summary)); diff != "" {
					t.Fatalf("revision %d (-restarted +cache):\n%s", st.Revision(), diff)
				}
				for cluster, hash := range past[st.Revision()] {
					if c.Control != nil && hash != past[old.Revision()][cluster] && gets(old, c.Control.Rollout, cluster) == gets(st, c.Control.Rollout, cluster) {
						t.Fatalf("%s of %s has changed %s", c.Control.Action, c.Control.Rollout, cluster)
					}
				}
			}
			for revision, want := range past {
				earlier, _ := store.State().AsOf(revision)
				if diff := cmp.Diff(want, built(earlier)); diff != "" {
					t.Fatalf("revision %d (-then +history):\n%s", revision, diff)
				}
			}
			if len(store.State().Rollouts()) == 0 {
				t.Error("no rollout has started")
			}
		})
	}
}

func gets(st *state.State, rollout, cluster intent.Path) bool {
	p := specOf(st, rollout).Progress
	return p.Phase == waves.Succeeded || p.HasReached(cluster.ClusterName())
}

// randomCommand returns a write, the start of a rollout, or a rollout action. The command may be invalid.
func randomCommand(st *state.State, roll fleettest.Dice, writes []intent.Op) rules.Command {
	if active := st.ActiveRollouts(); len(active) > 0 && roll("act", 5) < 2 {
		return control(st, active[roll("on", len(active))].Path, []waves.Action{waves.Abort, waves.Promote}[min(1, roll("action", 6))])
	}
	op := writes[roll("write", len(writes))]
	if op.Path.Service() != "" && roll("delete", 5) == 0 {
		op = fleettest.RemoveOp(op.Path)
	}
	c, _, err := startCommand(st, waves.Strategy{Waves: []waves.Wave{{Percent: 40}}}, op)
	if err != nil || roll("plain", 3) == 0 {
		c.Rollout = nil
	}
	return c
}
