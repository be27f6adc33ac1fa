package delivery

import (
	"context"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/plugin"
)

// generatorReport asks the leader about external generators, if there are any.
func (o *Observer) generatorReport(ctx context.Context, st *state.State, q plugin.Query) plugin.Report {
	if o.Generators == nil || st.Len(intent.KindGenerator) == 0 {
		return plugin.Report{}
	}
	q.Revision = st.Revision()
	return o.Generators.GeneratorReport(ctx, q)
}

// generatorStates returns the state of the clusters that have no current answer of an external
// generator. If the leader does not answer, all clusters are pending.
func (o *Observer) generatorStates(ctx context.Context, st *state.State, generator intent.Path) map[intent.Path]response.IntentDelivery {
	out := map[intent.Path]response.IntentDelivery{}
	add := func(cluster intent.Path, state response.State, message string, problems ...response.IntentProblem) {
		if st.Get(cluster) != nil { // the leader may be at another revision
			out[cluster] = response.IntentDelivery{Sync: response.Condition{State: state, Message: message}, Problems: problems}
		}
	}
	report := o.generatorReport(ctx, st, plugin.Query{Generator: generator})
	if !report.IsLeader {
		for cluster := range st.List(intent.KindCluster, "") {
			add(cluster.Path, response.StatePending, "the leader of the store does not answer: try again")
		}
	}
	for _, cluster := range report.Pending {
		add(cluster, response.StatePending, "the generator has not answered yet")
	}
	for _, f := range report.Failures {
		problem := response.IntentProblem{Intent: f.Generator, Message: describeFailure(f).Message}
		add(f.Cluster, response.StateIncomplete, "the generator has no current objects for it: see problems", problem)
	}
	return out
}

// describeFailure returns the failure of an external generator as a problem of its cluster.
func describeFailure(f plugin.Failure) plan.Problem {
	return plan.Problem{Intent: f.Generator, Message: fmt.Sprintf("%s (since %s). The cluster keeps the objects that it gave last.", f.Message, f.Since.Format(time.RFC3339))}
}
