package delivery

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// An AwaitedFunc returns the subset of clusters that the draining route is still waiting for, in their original
// order.
type AwaitedFunc func(route *intent.Object, clusters ...intent.Path) []intent.Path

// Awaited returns the AwaitedFunc for the draining routes in st. The function looks up each cluster only once,
// and omits clusters that have never acknowledged a configuration.
func (o *Observer) Awaited(ctx context.Context, st *state.State) AwaitedFunc {
	acknowledged := map[intent.Path]intent.Revision{}
	return func(route *intent.Object, clusters ...intent.Path) []intent.Path {
		clusters = slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { return !st.HasAcknowledgments(cluster) })
		since, until := st.DrainingRouteWait(route)
		if until.IsZero() {
			return clusters
		}
		unknown := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool {
			_, isKnown := acknowledged[cluster]
			return isKnown
		})
		maps.Copy(acknowledged, o.Acknowledged(ctx, st, unknown...))
		return slices.DeleteFunc(clusters, func(cluster intent.Path) bool { return acknowledged[cluster] >= since })
	}
}

// DrainingRouteWarnings returns warnings that describe the draining routes to the services at or below p: which
// clusters each route is kept for, and until when.
func (o *Observer) DrainingRouteWarnings(ctx context.Context, st *state.State, p intent.Path) []plan.Problem {
	return o.describeDrainingRoutes(ctx, st, p, "")
}

// describeDrainingRoutes is like DrainingRouteWarnings, but if cluster is not empty, it describes only the
// draining routes that are waiting for that cluster.
func (o *Observer) describeDrainingRoutes(ctx context.Context, st *state.State, p, cluster intent.Path) (out []plan.Problem) {
	awaited := o.Awaited(ctx, st)
	for route := range st.List(intent.KindDrainingRoute, "") {
		r := route.DrainingRouteSpec()
		services := slices.DeleteFunc(st.ServicesOfPods(r.Pods), func(in *intent.Object) bool {
			return !in.Path.IsWithin(p) && !p.IsWithin(in.Path)
		})
		if len(services) == 0 || cluster != "" && len(awaited(route, cluster)) == 0 {
			continue
		}
		callers := st.DrainingRouteCallers(r)
		if cluster != "" {
			if _, isCaller := slices.BinarySearch(callers, cluster); !isCaller {
				continue
			}
			callers = []intent.Path{cluster}
		}
		if callers = awaited(route, callers...); len(callers) == 0 {
			continue
		}
		limit := "at least until rollout " + r.Rollout.Name() + " has ended"
		if _, until := st.DrainingRouteWait(route); !until.IsZero() {
			limit = "at most until " + until.Format(time.RFC3339)
		}
		for _, service := range services {
			if routes := plan.DescribeDrainingRoute(st, route, service); len(routes) > 0 {
				out = append(out, plan.NewProblem(warning.GatewayRoutesDraining, service.Path,
					"gateways keep the routes to %s until revision %s is acknowledged by %s, %s",
					strings.Join(routes, " and "), route.Revision(), st.DescribeClusters(callers), limit))
			}
		}
	}
	return out
}
