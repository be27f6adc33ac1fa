package traffic

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// withFaults returns a query context in which all calls from a cluster fail if faultOf returns a fault for it.
func withFaults(st *state.State, faultOf func(intent.Path) string) QueryContext {
	in := callQueryOf(st, nil)
	in.Examine = func(leg Leg, d *response.Destination) []string {
		if faultOf(leg.From) != "" {
			d.Hops[0].Outcome = refused(response.CauseNoSidecar, "", "", "broken")
		}
		return nil
	}
	in.FactKeys = func(_ *intent.Object, clusters ...intent.Path) map[intent.Path]string {
		keys := map[intent.Path]string{}
		for _, cluster := range clusters {
			keys[cluster] = faultOf(cluster)
		}
		return keys
	}
	return in
}

// TestOutcomesInLargeFleet checks that a fault is not hidden among equivalent shops, and that shops that exceed
// the limit are not reported as working.
func TestOutcomesInLargeFleet(t *testing.T) {
	st, service := fleettest.Shops(t, fleettest.Chain{Shops: 1000, HasGateways: true}).State(), fleettest.ChainService("central-0")
	last := fleettest.ShopPath(999)
	describe := func(own intent.Path, faultOf func(intent.Path) string) map[string]int {
		g := must(NewGraph(t.Context(), st, Query{}))
		if err := AddOutcomes(t.Context(), withFaults(st, faultOf), g, own); err != nil {
			t.Fatal(err)
		}
		counts := map[string]int{}
		i := slices.IndexFunc(g.Calls, func(c response.Call) bool {
			return c.Intent == service && c.From == string(service.Group())+"/apps/local-0"
		})
		for _, way := range g.Calls[i].Ways {
			for _, o := range way.Outcomes {
				clusters, key := response.ExpandClusters(o.Clusters, g.ClusterGroups), fmt.Sprint(o.Verdict, " ", o.Cause)
				if counts[key] += len(clusters); slices.Contains(clusters, last.ClusterName()) {
					counts["the last shop is "+key] = 1
				}
			}
		}
		return counts
	}

	onlyLast := func(cluster intent.Path) string { return map[intent.Path]string{last: "fault"}[cluster] }
	if diff := cmp.Diff(map[string]int{"allowed Client": 999, "refused NoSidecar": 1, "the last shop is refused NoSidecar": 1}, describe("", onlyLast)); diff != "" {
		t.Errorf("one fault (-want +got):\n%s", diff)
	}
	callers := must(ListCallers(t.Context(), withFaults(st, onlyLast), Question{Service: service}))
	if !slices.ContainsFunc(callers.Callers, func(c response.CallerAccess) bool {
		return c.Cause == response.CauseNoSidecar && slices.Equal(c.Clusters, []string{last.ClusterName()})
	}) {
		t.Errorf("the callers lack the fault: %+v", callers.Callers)
	}

	everywhere := func(cluster intent.Path) string { return string(cluster) }
	for own, want := range map[intent.Path]string{"": "unknown TooManyClusters", last: "refused NoSidecar"} {
		got := describe(own, everywhere)
		if got["the last shop is "+want] != 1 || got["unknown TooManyClusters"] == 0 || got["unknown TooManyClusters"]+got["refused NoSidecar"] != 1000 {
			t.Errorf("with a different fault in each shop, the graph for %q has the outcomes %v", own, got)
		}
	}
}
