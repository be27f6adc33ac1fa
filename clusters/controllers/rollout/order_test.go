package rollout

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/effect"
)

// TestOrderOfGroups checks that dependencies between groups of clusters produce the same steps as dependencies
// between all pairs of their clusters, while the work depends on the number of groups.
func TestOrderOfGroups(t *testing.T) {
	st := fleettest.NewMemoryStore().State()
	rapid.Check(t, func(t *rapid.T) {
		var clusters []intent.Path
		var groups [][]intent.Path
		chosen := map[intent.Path]int{}
		for g := range 4 {
			var group []intent.Path
			for i := range rapid.IntRange(1, 4).Draw(t, "size") {
				group = append(group, intent.ClusterPath("edge", fmt.Sprint("c", g, "-", i)))
				chosen[group[i]] = rapid.IntRange(1, 3).Draw(t, "wave")
			}
			clusters, groups = append(clusters, group...), append(groups, group)
		}
		var grouped, pairs []effect.Dependency
		for range rapid.IntRange(0, 4).Draw(t, "dependencies") {
			d := effect.Dependency{
				Clients: rapid.SampledFrom(groups).Draw(t, "clients"), Servers: rapid.SampledFrom(groups).Draw(t, "servers"), IsAdded: rapid.Bool().Draw(t, "isAdded"),
			}
			grouped = append(grouped, d)
			for client := range slices.Chunk(d.Clients, 1) {
				for server := range slices.Chunk(d.Servers, 1) {
					pairs = append(pairs, effect.Dependency{Clients: client, Servers: server, IsAdded: d.IsAdded})
				}
			}
		}
		outcome := func(dependencies []effect.Dependency) any {
			o, err := newOrder(st, clusters, chosen, dependencies)
			if err != nil {
				return "no safe order"
			}
			return []any{o.steps(), o.warnings(st)}
		}
		if o, err := newOrder(st, clusters, chosen, grouped); err == nil && len(o.links) > len(grouped)*3*3 {
			t.Fatalf("%d dependencies and 3 waves give %d links", len(grouped), len(o.links))
		}
		if diff := cmp.Diff(outcome(pairs), outcome(grouped)); diff != "" {
			t.Fatalf("(-pairs +groups):\n%s", diff)
		}
	})
}
