package intentapi

import (
	"context"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/plugin"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// generatorReport asks the leader about external generators, if there are any.
func (a *API) generatorReport(ctx context.Context, set *intent.Set, q plugin.Query) plugin.Report {
	if a.Generators == nil || set.Len(intent.KindGenerator) == 0 {
		return plugin.Report{}
	}
	q.Revision = set.Revision()
	return a.Generators.GeneratorReport(ctx, q)
}

// generatorStates returns the state of the clusters that have no current answer of an external
// generator. If the leader does not answer, all clusters are pending.
func (r *request) generatorStates(generator intent.Path) map[intent.Path]clusterDelivery {
	out := map[intent.Path]clusterDelivery{}
	add := func(cluster intent.Path, d clusterDelivery) {
		if r.Set.Get(cluster) != nil { // the leader may be at another revision
			out[cluster] = d
		}
	}
	report := r.generatorReport(r.Context, r.Set, plugin.Query{Generator: generator})
	if !report.IsLeader {
		for o := range r.Set.List(intent.KindCluster, "") {
			add(o.Path, clusterDelivery{State: statePending, Message: "the leader of the store does not answer: try again"})
		}
	}
	for _, cluster := range report.Pending {
		add(cluster, clusterDelivery{State: statePending, Message: "the generator has not answered yet"})
	}
	for _, f := range report.Failures {
		add(f.Cluster, clusterDelivery{State: stateFailed, Message: "the generator has no current objects for it: see problems", Problems: []resource.Problem{describeFailure(f)}})
	}
	return out
}

// describeFailure returns the failure of an external generator as a problem of its cluster.
func describeFailure(f plugin.Failure) resource.Problem {
	return resource.Problem{Intent: f.Generator, Message: fmt.Sprintf("%s (since %s). The cluster keeps the objects that it gave last.", f.Message, f.Since.Format(time.RFC3339))}
}
