package traffic

import (
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
)

func TestPolicyIndexChangesNoAnswer(t *testing.T) {
	for e := range fleettest.RandomCallerEdits(t, 12) {
		if diff := cmp.Diff(allAnswers(t, e.New, math.MaxInt), allAnswers(t, e.New, 0)); diff != "" {
			t.Fatalf("%s (-all policies +indexed):\n%s", e.Name, diff)
		}
	}
}

// allAnswers returns the graph, and the hops of each call that a list of callers would evaluate.
func allAnswers(t *testing.T, st *state.State, minIndexed int) (answers []any) {
	f := newFleet(nil, st)
	f.minIndexedPolicies = minIndexed
	answers = append(answers, must(newGraph(t.Context(), f, Query{})))

	in := newCallQuery(QueryContext{
		State: st, CanSee: f.canSee,
		Confirmed:      func(...intent.Path) map[intent.Path]Confirmation { return nil },
		ExplainUnknown: func(intent.Path, intent.Revision) string { return "the cluster was not asked" },
	})
	in.graphBuilderOf(st).minIndexedPolicies = minIndexed
	for o := range st.List(intent.KindService, "") {
		service := must(in.findService(&Question{Service: o.Path}))
		for _, c := range in.findCandidates(service, []*state.State{st}, topology.ServerClusters(st, o)) {
			for _, cluster := range c.clusters {
				s := *service
				s.app = c.app
				s.cluster = cluster
				in.describeApp(&s)
				answers = append(answers, in.try(&s, st).destinations)
			}
		}
	}
	return answers
}
