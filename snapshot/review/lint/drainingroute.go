package lint

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// drainingRouteWarnings reports which clusters each draining route in changes is waiting for.
func drainingRouteWarnings(next *state.State, changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		if c.Path.Kind() != intent.KindDrainingRoute || c.New == nil {
			continue
		}
		r := c.New.DrainingRouteSpec()
		callers := topology.DescribeClusters(next, withAcknowledgments(next, topology.DrainingRouteCallers(next, r)))
		for _, service := range topology.ServicesOfPods(next, r.Pods) {
			routes := plan.DescribeDrainingRoute(next, c.New, service)
			if len(routes) > 0 && topology.IntentsOfService(next, service)[0] == service {
				out = append(out, plan.NewProblem(warning.GatewayRoutesDraining, service.Path,
					"gateways keep the routes to %s until the change is acknowledged by %s, for at most %.0f hours",
					strings.Join(routes, " and "), callers, intent.DrainingRouteLimit.Hours()))
			}
		}
	}
	return out
}

// withAcknowledgments filters clusters down to those that have acknowledged a revision. The others don't use
// any route yet.
func withAcknowledgments(st *state.State, clusters []intent.Path) []intent.Path {
	return slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { return !st.HasAcknowledgments(cluster) })
}

// lostRouteWarnings warns about calls that may fail because d removes gateway routes that no draining route can
// preserve. It compares the generated gateway routes, so it doesn't have to enumerate the possible causes. It
// stops early if ctx is done.
func lostRouteWarnings(ctx context.Context, d *diff.Diff) (out []plan.Problem) {
	old := d.Old
	next := d.New
	units := d.Units()
	if !old.HasAcknowledgments("") || !slices.ContainsFunc(d.Changes, func(c state.Change) bool { return mayRemoveRoutes(old, c) }) {
		return nil
	}
	for _, path := range units { // a draining route may lose a former server although its services stay the same
		if o := old.Get(path); o != nil && o.Kind() == intent.KindDrainingRoute {
			for _, service := range topology.ServicesOfPods(old, o.DrainingRouteSpec().Pods) {
				units = append(slices.Clip(units), service.Path)
			}
		}
	}
	for _, path := range sorted.Unique(units) {
		if ctx.Err() != nil {
			break
		}
		before := old.Get(path)
		if before == nil || before.Kind() != intent.KindService || topology.IntentsOfService(old, before)[0] != before {
			continue
		}
		after := topology.Successor(next, old, before)
		if after == nil {
			continue // the calls are meant to fail
		}
		for reason, l := range findLostRoutes(old, next, before, after, d.RelatedClusters(old, before)) {
			if callers := withAcknowledgments(next, slices.Sorted(maps.Keys(l.callers))); len(callers) > 0 {
				slices.Sort(l.servers)
				out = append(out, plan.NewProblem(warning.GatewayRoutesLost, after.Path,
					"calls from %s may fail until the change reaches the callers, because the gateway of %s can't keep %s",
					topology.DescribeClusters(next, callers), topology.DescribeClusters(next, l.servers), reason))
			}
		}
	}
	return out
}

// mayRemoveRoutes reports whether c can remove a route that a remaining client uses. A new object can do so
// only by ending a draining route.
func mayRemoveRoutes(old *state.State, c state.Change) bool {
	switch c.Path.Kind() {
	case intent.KindCluster, intent.KindGroup, intent.KindRoute:
		return c.Old != nil
	case intent.KindService:
		return true
	case intent.KindClient, intent.KindExternalService, intent.KindIstioResource:
		return old.Len(intent.KindDrainingRoute) > 0
	}
	return false
}

// lostRoutes describes removed routes to one service: the serving clusters that lose the routes, and the
// calling clusters that may still use them.
type lostRoutes struct {
	servers []intent.Path
	callers map[intent.Path]bool
}

// findLostRoutes compares the gateway routes to a service before and after a change. It checks the
// serving clusters that are listed in clusters, and the service's former serving clusters. The result is keyed
// by a description of the routes.
func findLostRoutes(old, next *state.State, previous, current *intent.Object, clusters []intent.Path) map[string]*lostRoutes {
	all := topology.ServerClusters(old, previous)
	servers := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool {
		_, isServer := slices.BinarySearch(all, cluster)
		return !isServer || next.Get(cluster) == nil
	})
	parts := plan.ClassesOf(old, previous, plan.AllParts).Partition(old, servers)
	var former []intent.Path
	for _, o := range topology.DrainingRoutes(old, previous) {
		former = state.UniteClusters(former, topology.FormerServers(old, o.DrainingRouteSpec()))
	}
	for _, cluster := range former {
		if next.Get(cluster) != nil {
			parts = append(parts, []intent.Path{cluster})
		}
	}
	out := map[string]*lostRoutes{}
	for _, part := range parts {
		before := plan.GatewayRoutes(old, previous, old.Get(part[0]))
		if len(before) == 0 {
			continue
		}
		for _, alike := range serverClasses(next, current).Partition(next, part) {
			after := plan.GatewayRoutes(next, current, next.Get(alike[0]))
			lost := slices.DeleteFunc(slices.Clone(before), func(route string) bool { return slices.Contains(after, route) })
			callers := strandedCallers(old, next, previous, current, alike, len(lost) > 0)
			reason := "the routes to " + strings.Join(lost, " and ")
			if len(lost) == 0 || len(after) == 0 {
				reason = "the routes for these callers"
			}
			if len(callers) == 0 {
				continue
			}
			if out[reason] == nil {
				out[reason] = &lostRoutes{callers: map[intent.Path]bool{}}
			}
			out[reason].servers = append(out[reason].servers, alike...)
			maps.Copy(out[reason].callers, callers)
		}
	}
	return out
}

// serverClasses is like [plan.ClassesOf], but puts each cluster that doesn't run the service in its own class,
// because a draining route may keep the service on some of these clusters.
func serverClasses(st *state.State, service *intent.Object) plan.ClassFunc {
	classOf := plan.ClassesOf(st, service, plan.AllParts)
	servers := topology.ServerClusters(st, service)
	return func(cluster *intent.Object) plan.ClusterClass {
		if _, isServer := slices.BinarySearch(servers, cluster.Path); isServer {
			return classOf(cluster)
		}
		return plan.OwnClass(cluster)
	}
}

// strandedCallers returns the remote clusters on which a client called servers (clusters of one class) and
// still runs. If losesRoutes is false, it returns only the clusters that servers no longer admit.
func strandedCallers(
	old, next *state.State,
	previous, current *intent.Object,
	servers []intent.Path,
	losesRoutes bool,
) map[intent.Path]bool {
	out := map[intent.Path]bool{}
	for _, service := range topology.IntentsOfService(old, previous) {
		for client := range old.List(intent.KindClient, service.Path) {
			now := next.Get(client.Path)
			if now == nil || !topology.IsAdmittedBy(next, now.ClientSpec(), servers[0]) { // a revocation strands nobody
				continue
			}
			before := topology.VisibilityOf(old, previous).CallersOf(client, servers[0])
			after := topology.VisibilityOf(next, current).CallersOf(now, servers[0])
			if !losesRoutes && slices.Equal(before, after) {
				continue
			}
			placement := topology.ClientClusters(next, now)
			for _, caller := range before {
				_, runsThere := slices.BinarySearch(placement, caller)
				_, isAdmitted := slices.BinarySearch(after, caller)
				isCutOff := losesRoutes || !isAdmitted
				if caller != servers[0] && runsThere && isCutOff {
					out[caller] = true
				}
			}
		}
	}
	return out
}
