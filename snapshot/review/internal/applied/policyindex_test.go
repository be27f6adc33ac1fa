package applied_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

func TestPolicyIndexChangesNoAnswer(t *testing.T) {
	defer func(usual int) { *applied.MinIndexedPolicies = usual }(*applied.MinIndexedPolicies)
	for e := range fleettest.RandomCallerEdits(t, 12) {
		if diff := cmp.Diff(allAnswers(t, e.New, math.MaxInt), allAnswers(t, e.New, 0)); diff != "" {
			t.Fatalf("%s (-all policies +indexed):\n%s", e.Name, diff)
		}
	}
}

// allAnswers returns the graph, each list of callers, and the hops of each listed call.
func allAnswers(t *testing.T, st *state.State, minIndexed int) (answers []any) {
	*applied.MinIndexedPolicies = minIndexed
	answers = append(answers, traffictest.Must(traffic.NewGraph(t.Context(), st, traffic.Query{})))

	in := why.QueryContext{State: st, IsPast: true, CanSee: func(intent.Path, ...intent.Path) bool { return true }}
	in.Confirmed = func(clusters ...intent.Path) map[intent.Path]why.Confirmation {
		confirmed := map[intent.Path]why.Confirmation{}
		for _, cluster := range clusters {
			confirmed[cluster] = why.Confirmation{Revision: st.Revision()}
		}
		return confirmed
	}
	in.ExplainUnknown = func(intent.Path, intent.Revision) string { return "" }
	for service := range st.List(intent.KindService, "") {
		list := traffictest.Must(why.ListCallers(t.Context(), in, why.Question{Service: service.Path}))
		answers = append(answers, list)
		for _, row := range list.Callers {
			for _, cluster := range response.ExpandClusters(row.Clusters, list.ClusterGroups) {
				q := why.Question{Service: service.Path, Client: row.Client, Port: row.Port, Cluster: intent.ParseClusterName(cluster)}
				e, err := why.Explain(t.Context(), in, q)
				answers = append(answers, e, fmt.Sprint(err))
			}
		}
	}
	return answers
}
