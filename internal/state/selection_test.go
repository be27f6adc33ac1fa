package state

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
)

// checkSelections checks that the cache has the current records of the clusters that each choice includes.
// It also fills the cache, so that the next Set has stale selections unless it replaces them.
func checkSelections(t testingT, s *Set) {
	t.Helper()
	for _, kind := range []intent.Kind{intent.KindGroup, intent.KindIstioResource} {
		for o := range s.List(kind, "") {
			for _, choice := range clusterChoices(o) {
				want := slices.DeleteFunc(slices.Collect(s.List(intent.KindCluster, "")), func(c *intent.Object) bool { return !choice.Includes(c) })
				paths := s.SelectClusters(choice)
				if !slices.Equal(s.ClusterRecords(choice), want) || !slices.EqualFunc(paths, want, func(p intent.Path, c *intent.Object) bool { return p == c.Path }) {
					t.Fatalf("%s: the cache has the clusters %v, or stale records of them; want %d clusters", o.Path, paths, len(want))
				}
			}
		}
	}
}

func TestUniteClusters(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		lists := rapid.SliceOfN(rapid.SliceOfDistinct(rapid.SampledFrom([]intent.Path{"a", "b", "c", "d", "e"}), rapid.ID), 0, 3).Draw(t, "lists")
		for _, list := range lists {
			slices.Sort(list)
		}
		want := slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
		if got := UniteClusters(slices.Concat(lists, lists)...); !slices.Equal(got, want) {
			t.Fatalf("the union of %v is %v", lists, got)
		}
	})
}
