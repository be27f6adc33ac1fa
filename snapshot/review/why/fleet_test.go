package why

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// TestLikeCallers checks that the lists of callers and the graph's outcomes give each cluster the verdict of its own calls.
func TestLikeCallers(t *testing.T) {
	n := 10
	if testing.Short() {
		n = 2
	}
	for _, seed := range seeds.New(n) {
		t.Run(fmt.Sprint("RAPID_SEED=", seed), func(t *testing.T) {
			store, _ := traffictest.RandomFleetWithCopies(t, fleettest.SeededDice(seed))
			checkLikeCallers(t, store.State())
		})
	}
}

func checkLikeCallers(t *testing.T, st *state.State) {
	grouped := callQueryOf(st, nil)
	alone := callQueryOf(st, nil)
	alone.FactKeys = withFaults(st, func(cluster intent.Path) string { return string(cluster) }).FactKeys

	want := verdictsByCaller(t, alone)
	got := verdictsByCaller(t, grouped)
	for call, o := range want {
		if o.Cause == response.CauseTooManyClusters {
			delete(want, call)
			delete(got, call)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("the verdicts (-alone +grouped):\n%s", diff)
	}
}

// verdictsByCaller returns the verdicts and causes in the graph and in all lists of callers. The other fields of an outcome
// may name a representative.
func verdictsByCaller(t *testing.T, in QueryContext) map[traffictest.ClusterCall]response.Outcome {
	out := map[traffictest.ClusterCall]response.Outcome{}
	add := func(call traffictest.ClusterCall, o response.Outcome, clusters []string) {
		for _, call.Cluster = range clusters {
			out[call] = response.Outcome{Verdict: o.Verdict, Cause: o.Cause}
		}
	}

	g := traffictest.Must(traffic.NewGraph(t.Context(), in.State, traffic.Query{}))
	traffictest.Must(g, AddOutcomes(t.Context(), in, g, ""))
	for _, c := range g.Calls {
		call := traffictest.ClusterCall{From: c.From, Identity: c.Identity, Host: c.Host, Port: c.Port, Intent: c.Intent}
		for _, way := range c.Ways {
			for _, o := range way.Outcomes {
				add(call, o.Outcome, response.ExpandClusters(o.Clusters, g.ClusterGroups))
			}
		}
	}

	for service := range in.State.List(intent.KindService, "") {
		list := traffictest.Must(ListCallers(t.Context(), in, Question{Service: service.Path}))
		for _, c := range list.Callers {
			call := traffictest.ClusterCall{From: c.Client, Identity: c.Identity, Port: c.Port, Intent: service.Path}
			add(call, c.Outcome, response.ExpandClusters(c.Clusters, list.ClusterGroups))
		}
	}
	return out
}
