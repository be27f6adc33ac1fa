package delivery

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// An AwaitedFunc returns those of some clusters for which a retention waits, in the order given.
type AwaitedFunc func(retention *intent.Object, clusters ...intent.Path) []intent.Path

// Awaited returns the AwaitedFunc for the retentions of a Set. It asks about each cluster once, and leaves out
// those that have never confirmed anything.
func (o *Observer) Awaited(ctx context.Context, set *state.Set) AwaitedFunc {
	confirmed := map[intent.Path]intent.Revision{}
	return func(retention *intent.Object, clusters ...intent.Path) []intent.Path {
		clusters = slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { return !set.HasAcknowledgments(cluster) })
		since, until := set.RetentionWait(retention)
		if until.IsZero() {
			return clusters
		}
		unknown := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool {
			_, isKnown := confirmed[cluster]
			return isKnown
		})
		maps.Copy(confirmed, o.Confirmed(ctx, set, unknown...))
		return slices.DeleteFunc(clusters, func(cluster intent.Path) bool { return confirmed[cluster] >= since })
	}
}

// RetentionWarnings says which routes to the inbounds at or below a path stay, for which clusters, and until when.
func (o *Observer) RetentionWarnings(ctx context.Context, set *state.Set, p intent.Path) []plan.Problem {
	return o.describeRetentions(ctx, set, p, "")
}

// describeRetentions is like RetentionWarnings. With a cluster it describes only the retentions that wait for it.
func (o *Observer) describeRetentions(ctx context.Context, set *state.Set, p, cluster intent.Path) (out []plan.Problem) {
	awaited := o.Awaited(ctx, set)
	for retention := range set.List(intent.KindRetention, "") {
		r := retention.Spec.(*intent.RetentionSpec)
		inbounds := slices.DeleteFunc(set.InboundsOfPods(r.Pods), func(in *intent.Object) bool { return !in.Path.IsWithin(p) && !p.IsWithin(in.Path) })
		if len(inbounds) == 0 || cluster != "" && len(awaited(retention, cluster)) == 0 {
			continue
		}
		callers := set.RetentionCallers(r)
		if cluster != "" {
			if _, isCaller := slices.BinarySearch(callers, cluster); !isCaller {
				continue
			}
			callers = []intent.Path{cluster}
		}
		if callers = awaited(retention, callers...); len(callers) == 0 {
			continue
		}
		limit := "at least until rollout " + r.Rollout.Name() + " has ended"
		if _, until := set.RetentionWait(retention); !until.IsZero() {
			limit = "at most until " + until.Format(time.RFC3339)
		}
		for _, inbound := range inbounds {
			if routes := plan.DescribeRetention(set, retention, inbound); len(routes) > 0 {
				out = append(out, plan.NewProblem(inbound.Path, "gateways keep the routes to %s until revision %s is confirmed by %s, %s",
					strings.Join(routes, " and "), retention.Revision(), set.DescribeClusters(callers), limit))
			}
		}
	}
	return out
}
