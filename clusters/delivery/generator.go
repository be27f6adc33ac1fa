package delivery

import (
	"context"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters/controllers/generators"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// generatorReport returns the leader's report on external generators, or an empty report if none are
// configured.
func (o *Observer) generatorReport(ctx context.Context, st *state.State, q generators.Query) generators.Report {
	if o.Generators == nil || st.Len(intent.KindGenerator) == 0 {
		return generators.Report{}
	}
	q.Revision = st.Revision()
	return o.Generators.GeneratorReport(ctx, q)
}

// generatorStates returns the state of each cluster for which the external generator has not returned a current
// response. If the leader does not respond, all clusters are Pending.
func (o *Observer) generatorStates(ctx context.Context, st *state.State, generator intent.Path) map[intent.Path]response.IntentDelivery {
	out := map[intent.Path]response.IntentDelivery{}
	add := func(cluster intent.Path, reason, message string, problems ...response.IntentProblem) {
		if st.Get(cluster) != nil { // the leader may be at another revision
			out[cluster] = response.IntentDelivery{Sync: response.Sync(reason, message), Problems: problems}
		}
	}
	report := o.generatorReport(ctx, st, generators.Query{Generator: generator})
	if !report.IsLeader {
		for cluster := range st.List(intent.KindCluster, "") {
			add(cluster.Path, response.ReasonBuilding, "the store's leader is not responding: try again")
		}
	}
	for _, cluster := range report.Pending {
		add(cluster, response.ReasonBuilding, "the generator has not responded yet")
	}
	for _, f := range report.Failures {
		problem := response.IntentProblem{Name: warning.GeneratorFailed, Intent: f.Generator, Message: describeFailure(f).Message}
		add(f.Cluster, response.ReasonIncomplete, "the generator has not produced current objects for the cluster: see problems", problem)
	}
	return out
}

// describeFailure converts an external generator's failure to a problem of the affected cluster.
func describeFailure(f generators.Failure) plan.Problem {
	return plan.Problem{
		Name:   warning.GeneratorFailed,
		Intent: f.Generator,
		Message: fmt.Sprintf("%s (since %s). The cluster keeps the objects that the generator last returned.",
			f.Message, f.Since.Format(time.RFC3339)),
	}
}
