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
	"github.com/meshwright/meshwright/internal/topology"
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
		since, until := topology.DrainingRouteWait(st, route)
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
func (o *Observer) DrainingRouteWarnings(ctx context.Context, st *state.State, p intent.Path) (out []plan.Problem) {
	awaited := o.Awaited(ctx, st)
	isUnrelated := func(service *intent.Object) bool { return !service.Path.IsWithin(p) && !p.IsWithin(service.Path) }
	for route := range st.List(intent.KindDrainingRoute, "") {
		spec := route.DrainingRouteSpec()
		services := slices.DeleteFunc(topology.ServicesOfPods(st, spec.Pods), isUnrelated)
		if len(services) == 0 {
			continue
		}
		if callers := awaited(route, topology.DrainingRouteCallers(st, spec)...); len(callers) > 0 {
			out = append(out, describeDrainingRoute(st, route, services, callers)...)
		}
	}
	return out
}

// describeRoutesAwaiting returns warnings that describe the draining routes that are waiting for cluster.
func (o *Observer) describeRoutesAwaiting(ctx context.Context, st *state.State, cluster intent.Path) (out []plan.Problem) {
	awaited := o.Awaited(ctx, st)
	for route := range st.List(intent.KindDrainingRoute, "") {
		spec := route.DrainingRouteSpec()
		services := topology.ServicesOfPods(st, spec.Pods)
		if len(services) == 0 || len(awaited(route, cluster)) == 0 {
			continue
		}
		if _, isCaller := slices.BinarySearch(topology.DrainingRouteCallers(st, spec), cluster); isCaller {
			out = append(out, describeDrainingRoute(st, route, services, []intent.Path{cluster})...)
		}
	}
	return out
}

// describeDrainingRoute returns a warning for each of the services to which gateways keep routes for callers.
func describeDrainingRoute(st *state.State, route *intent.Object, services []*intent.Object, callers []intent.Path) (out []plan.Problem) {
	limit := "at least until rollout " + route.DrainingRouteSpec().Rollout.Name() + " has ended"
	if _, until := topology.DrainingRouteWait(st, route); !until.IsZero() {
		limit = "at most until " + until.Format(time.RFC3339)
	}

	for _, service := range services {
		if routes := plan.DescribeDrainingRoute(st, route, service); len(routes) > 0 {
			out = append(out, plan.NewProblem(warning.GatewayRoutesDraining, service.Path,
				"gateways keep the routes to %s until revision %s is acknowledged by %s, %s",
				strings.Join(routes, " and "), route.Revision(), topology.DescribeClusters(st, callers), limit))
		}
	}
	return out
}
