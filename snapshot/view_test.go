package snapshot

import (
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestViewsAreShared checks that clusters that call the same service share one view, that a change is generated
// once for all of them, and that a cluster that connects later causes no additional generation.
func TestViewsAreShared(t *testing.T) {
	const shops = 50
	m, group := fleettest.Fleet(t, 2), fleettest.GroupSpec("shop", 0, 1)
	group.Placements[1].Selector = &v1.Selector{MatchLabels: map[string]string{"tier": "shop"}}
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(0), group))
	for i := 1; i <= shops; i++ {
		m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), fleettest.ClusterSpec(i), "tier", "shop"))
	}
	cache := newCache(m)
	cache.Watch(fleettest.ClusterPath(0))
	cache.Watch(fleettest.ClusterPath(1))
	build := func() float64 {
		before := counters(t, cache.metrics)["meshwright_snapshot_intents_built_total"]
		cache.buildAll(m.State())
		return counters(t, cache.metrics)["meshwright_snapshot_intents_built_total"] - before
	}
	build()
	service := fleettest.ServiceSpec(0)
	service.Ports[0].Port++
	m.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(0, 0), service))
	if n := build(); n != 3 {
		t.Errorf("the change was generated %v times, want once for the server, and before and after it for the shops", n)
	}
	for i := 2; i <= shops; i++ {
		cache.Watch(fleettest.ClusterPath(i))
		if n := build(); n != 0 || cache.Snapshot(fleettest.ClusterPath(i)).view != cache.Snapshot(fleettest.ClusterPath(1)).view {
			t.Fatalf("cluster %d did not take the view of the first: %v units were generated", i, n)
		}
	}
}
