package state

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
)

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
