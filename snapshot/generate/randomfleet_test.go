package generate_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// TestSmallFleets checks small random fleets (see [checkFleet]). If one fails, rapid looks
// for the smallest fleet that fails.
func TestSmallFleets(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		tb := rapidTB{t, rt}
		d := fleettest.RandomFleet(tb, fleettest.RapidDice(rt), fleettest.FleetSize{Clusters: 4, Groups: 2, PerGroup: 2, Namespaces: 2}, fleettest.NewTally())
		checkFleet(tb, d.Store.State())
	})
}

// rapidTB is a testing.TB that reports failures to rapid.
type rapidTB struct {
	testing.TB
	rt *rapid.T
}

func (r rapidTB) Helper()                           {}
func (r rapidTB) Errorf(format string, args ...any) { r.rt.Errorf(format, args...) }
func (r rapidTB) Fatal(args ...any)                 { r.rt.Fatal(args...) }
func (r rapidTB) Fatalf(format string, args ...any) { r.rt.Fatalf(format, args...) }

// TestRandomFleets checks large random fleets, and that the order of independent writes
// does not matter.
func TestRandomFleets(t *testing.T) {
	seeds := fleettest.FleetSeeds()
	tally, deleted := fleettest.NewTally(), 0
	for _, seed := range seeds {
		t.Run(fmt.Sprint("fleet-seed=", seed), func(t *testing.T) {
			roll := fleettest.SeededDice(seed)
			d := fleettest.RandomFleet(t, roll, fleettest.FleetSize{Clusters: 24, Groups: 8, PerGroup: 10, Namespaces: 4}, tally)
			st := d.Store.State()
			if n := countIntents(st); n < 200 {
				t.Errorf("the fleet has %d intents, want 200 at least", n)
			}
			checkFleet(t, st)
			checkOrderOfWrites(t, d, roll)
			deleted += checkDeletedService(t, d)
		})
	}
	if len(seeds) > 1 {
		if deleted == 0 {
			t.Error("no fleet has a Kubernetes Service with several services of which one could be deleted")
		}
		tally.Check(t)
	}
}

// countIntents counts the intents that are in groups.
func countIntents(st *state.State) int {
	n := 0
	for _, kind := range intent.Kinds {
		if kind != intent.KindCluster && kind != intent.KindGroup {
			n += st.Len(kind)
		}
	}
	return n
}

// checkOrderOfWrites applies a fleet's writes to another store in a different order. Writes to the same object
// keep their relative order. A write that is rejected because it depends on a later write is retried. In the
// end, every cluster must have the same objects, apart from virtual addresses, which are allocated in write
// order.
func checkOrderOfWrites(t *testing.T, d *fleettest.FleetBuilder, roll fleettest.Dice) {
	t.Helper()
	other := fleettest.NewMemoryStore()
	pending := slices.Clone(d.Writes)
	for len(pending) > 0 {
		shuffled := fleettest.Shuffle(pending, roll)
		var later []intent.Op
		for _, op := range shuffled {
			if other.Apply(op) != nil {
				later = append(later, op)
			}
		}
		if len(later) == len(pending) {
			t.Fatalf("%d writes are refused in another order, for example %s: %v", len(later), later[0].Path, other.Apply(later[0]))
		}
		pending = later
	}
	for cluster := range d.Store.State().List(intent.KindCluster, "") {
		want, got := withoutVIPs(t, d.Store.State(), cluster), withoutVIPs(t, other.State(), cluster)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("cluster %s has different objects after the same writes in another order (-first +other):\n%s", cluster.Path, diff)
		}
	}
}

// checkDeletedService deletes one of several service intents that describe the same Kubernetes Service. Every
// cluster must then have the same objects as if that intent had never existed. It skips intents that restrict
// callers outside the mesh, because the remaining intents inherit that restriction. It returns the number of
// intents that it deleted.
func checkDeletedService(t *testing.T, d *fleettest.FleetBuilder) int {
	t.Helper()
	st := d.Store.State()
	for in := range st.List(intent.KindService, "") {
		if len(topology.IntentsOfService(st, in)) == 1 || topology.ListsAddresses(st, in) {
			continue
		}
		after, _, err := rules.Apply(st, rules.Command{Kind: rules.Transact, Ops: []intent.Op{fleettest.RemoveOp(in.Path)}})
		if err != nil {
			continue // a routing rule mirrors calls to it
		}
		never := fleettest.NewMemoryStore()
		for _, op := range d.Writes {
			if !op.Path.IsWithin(in.Path) {
				never.MustApply(t, op)
			}
		}
		for _, cluster := range plan.UnitClusters(st, in) {
			want, got := withoutVIPs(t, never.State(), st.Get(cluster)), withoutVIPs(t, after, st.Get(cluster))
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s after the deletion of %s (-never there +deleted):\n%s", cluster, in.Path, diff)
			}
		}
		return 1
	}
	return 0
}

// withoutVIPs returns a cluster's objects and problems, with virtual addresses replaced by names.
func withoutVIPs(t *testing.T, st *state.State, cluster *intent.Object) []string {
	t.Helper()
	hosts := map[string]string{}
	for o := range st.Exported() {
		host := st.HostWithVIP(o)
		hosts[st.VIP(host).V4.String()] = "v4 of " + host
		hosts[st.VIP(host).V6.String()] = "v6 of " + host
		hosts[st.InstanceVIP(host).V4.String()] = "v4 of the instances of " + host
		hosts[st.InstanceVIP(host).V6.String()] = "v6 of the instances of " + host
	}
	resources, problems := clusterObjects(st, st.Get(cluster.Path))
	var out []string
	for _, manifest := range manifestsOf(t, resources) {
		text, err := json.Marshal(manifest)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, string(vipRE.ReplaceAllFunc(text, func(a []byte) []byte { return []byte(hosts[string(a)]) })))
	}
	for _, p := range problems {
		out = append(out, string(p.Intent)+": "+p.Message)
	}
	return out
}

var vipRE = regexp.MustCompile(`240\.(0|241)\.[0-9]+\.[0-9]+|(fd6d:6573:6877|100:):[0-9a-f:]+`)
