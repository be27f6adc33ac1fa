package diff

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestTransitionsIgnoreFleet checks that a write during a rollout does not visit the rollout's clusters.
func TestTransitionsIgnoreFleet(t *testing.T) {
	allocations := func(shops int) float64 {
		chain := fleettest.Chain{Shops: shops}
		store, step := fleettest.Shops(t, chain), waves.Step{Wave: 1}
		for i := range shops {
			step.Clusters = append(step.Clusters, fleettest.ShopPath(i).ClusterName())
		}
		slices.Sort(step.Clusters)
		ops := []intent.Op{fleettest.RemoveOp(fleettest.ChainService("local-0"))}
		if err := store.Run(rules.Command{Kind: rules.Transact, Ops: ops, Rollout: &rules.RolloutPlan{Steps: []waves.Step{step}}}); err != nil {
			t.Fatal(err)
		}
		old := store.State()
		store.MustApply(t, chain.ShopOp(t, shops))
		return testing.AllocsPerRun(5, func() {
			if all := New(old, store.State(), nil).Stages(); len(all) != 2 || !all[0].Includes(fleettest.ShopPath(shops)) || !all[1].Includes(fleettest.ShopPath(3)) {
				t.Fatal("the new shop should make the transition of the held clusters, and the others that of the stored State")
			}
		})
	}
	if small, large := allocations(10), allocations(400); large > 2*small {
		t.Errorf("the transitions take %.0f allocations with 10 shops, and %.0f with 400", small, large)
	}
}

func TestRepresentatives(t *testing.T) {
	got := representatives(map[intent.Path][]waves.Step{
		"1": {{Clusters: []string{"a", "b", "c", "d"}}, {Clusters: []string{"e", "f"}}},
		"2": {{Clusters: []string{"b", "d", "f", "g", "h"}}},
	})
	if want := []string{"a", "b", "e", "f", "g"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
