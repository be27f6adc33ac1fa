package why

import (
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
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
	f := clusterclass.NewFleet(nil, st)
	s := traffictest.Must(traffic.CollectCalls(t.Context(), f, &traffic.Query{}, func(c *traffic.ServiceCalls, client *intent.Object, ports []v1.ServicePort) {
		c.MinIndexedPolicies = minIndexed
		c.AddClient(client, ports)
	}))
	answers = append(answers, s.Graph(&traffic.Query{}))

	in := newCallQuery(QueryContext{
		State: st, CanSee: f.CanSee,
		Confirmed:      func(...intent.Path) map[intent.Path]Confirmation { return nil },
		ExplainUnknown: func(intent.Path, intent.Revision) string { return "the cluster was not asked" },
	})
	in.graphBuilderOf(st).MinIndexedPolicies = minIndexed
	for o := range st.List(intent.KindService, "") {
		service := traffictest.Must(in.findService(&Question{Service: o.Path}))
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
