package snapshot

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
)

// TestDeletionLeavesNothing deletes random fleets, and checks that nothing is left in the
// store and in the Cache.
func TestDeletionLeavesNothing(t *testing.T) {
	for _, seed := range fleettest.FleetSeeds() {
		t.Run(fmt.Sprint("fleet-seed=", seed), func(t *testing.T) {
			roll := fleettest.SeededDice(seed)
			deleteAll(t, fleettest.RandomFleet(t, roll, fleettest.FleetSize{Clusters: 24, Groups: 8, PerGroup: 10, Namespaces: 4}, fleettest.NewTally()), roll)
		})
	}
}

// deleteAll deletes everything in a random order, while the Cache follows.
func deleteAll(t *testing.T, d *fleettest.FleetBuilder, roll fleettest.Dice) {
	t.Helper()
	full := d.Store.Set()
	cache := newCache(d.Store)
	cache.buildAll(full)
	var pending []intent.Op
	for _, kind := range []intent.Kind{intent.KindInbound, intent.KindClient, intent.KindIstioResource, intent.KindGroup, intent.KindCluster} {
		for o := range full.List(kind, "") {
			pending = append(pending, fleettest.RemoveOp(o.Path))
		}
	}
	for len(pending) > 0 {
		var later []intent.Op
		for _, op := range fleettest.Shuffle(pending, roll) {
			if d.Store.Set().Get(op.Path) != nil && d.Store.Apply(op) != nil {
				later = append(later, op)
			}
			if roll("build", 10) == 0 {
				cache.buildAll(d.Store.Set())
			}
		}
		if len(later) == len(pending) {
			t.Fatalf("%d objects can't be deleted, for example %s: %v", len(later), later[0].Path, d.Store.Apply(later[0]))
		}
		pending = later
	}
	cache.buildAll(d.Store.Set())

	empty := d.Store.Set()
	records := 0
	for r := range empty.Records() { // the header, objects and addresses
		if r.HistoryEntry == nil {
			records++
		}
	}
	if records != 1 {
		t.Errorf("the empty store has %d records apart from its history, want only its header", records)
	}
	for o := range full.List(intent.KindInbound, "") {
		if vip := empty.VIP(full.Host(o)); vip != (intent.VIP{}) {
			t.Errorf("host %s still has the address %v", full.Host(o), vip)
		}
	}
	s := cache.built
	if left := len(s.snapshots) + len(s.summaries) + len(s.unbuilt) + len(cache.clusters); left > 0 {
		t.Errorf("the Cache still has %d entries", left)
	}
	for name, value := range gauges(t, cache.metrics) {
		if name != "meshwright_snapshot_revision" && value != 0 {
			t.Errorf("%s is %v, want 0", name, value)
		}
	}
}
