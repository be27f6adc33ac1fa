package lint

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// drainingRouteWarnings says for which clusters the draining routes among some changes wait.
func drainingRouteWarnings(next *state.State, changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		if c.Path.Kind() != intent.KindDrainingRoute || c.New == nil {
			continue
		}
		r := c.New.DrainingRouteSpec()
		callers := next.DescribeClusters(withAcknowledgments(next, next.DrainingRouteCallers(r)))
		for _, service := range next.ServicesOfPods(r.Pods) {
			if routes := plan.DescribeDrainingRoute(next, c.New, service); len(routes) > 0 && next.IntentsOfService(service)[0] == service {
				out = append(out, plan.NewProblem(service.Path, "gateways keep the routes to %s until the change is confirmed by %s, at most for %.0f hours",
					strings.Join(routes, " and "), callers, intent.DrainingRouteLimit.Hours()))
			}
		}
	}
	return out
}

// withAcknowledgments returns those of some clusters that have confirmed anything. The others use no route.
func withAcknowledgments(st *state.State, clusters []intent.Path) []intent.Path {
	return slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { return !st.HasAcknowledgments(cluster) })
}

// lostRouteWarnings says whose calls may fail because changes remove routes that no draining route can keep. It
// compares the routes that the gateways get, so it needs no list of the reasons.
// It stops early if ctx ends.
func lostRouteWarnings(ctx context.Context, d *diff.Diff) (out []plan.Problem) {
	old, next, units := d.Old, d.New, d.Units()
	if !old.HasAcknowledgments("") || !slices.ContainsFunc(d.Changes, func(c state.Change) bool { return mayRemoveRoutes(old, c) }) {
		return nil
	}
	for _, path := range units { // a draining route may lose a former server although its services stay the same
		if o := old.Get(path); o != nil && o.Kind() == intent.KindDrainingRoute {
			for _, service := range old.ServicesOfPods(o.DrainingRouteSpec().Pods) {
				units = append(slices.Clip(units), service.Path)
			}
		}
	}
	for _, path := range sorted.Unique(units) {
		if ctx.Err() != nil {
			break
		}
		was := old.Get(path)
		if was == nil || was.Kind() != intent.KindService || old.IntentsOfService(was)[0] != was {
			continue
		}
		is := next.Successor(old, was)
		if is == nil {
			continue // the calls are meant to fail
		}
		for reason, l := range findLostRoutes(old, next, was, is, d.Clusters(old, was)) {
			if callers := withAcknowledgments(next, slices.Sorted(maps.Keys(l.callers))); len(callers) > 0 {
				slices.Sort(l.servers)
				out = append(out, plan.NewProblem(is.Path, "calls from %s may fail until the change arrives there, because the gateway of %s can't keep %s",
					next.DescribeClusters(callers), next.DescribeClusters(l.servers), reason))
			}
		}
	}
	return out
}

// mayRemoveRoutes reports whether a change can take a route from a client that stays. A new object can only
// do so by ending a draining route.
func mayRemoveRoutes(old *state.State, c state.Change) bool {
	switch c.Path.Kind() {
	case intent.KindCluster, intent.KindGroup, intent.KindRoutingRule:
		return c.Old != nil
	case intent.KindService:
		return true
	case intent.KindClient, intent.KindExternalService, intent.KindIstioResource:
		return old.Len(intent.KindDrainingRoute) > 0
	}
	return false
}

// lostRoutes are routes of one service that some servers lose, and that some callers may use.
type lostRoutes struct {
	servers []intent.Path
	callers map[intent.Path]bool
}

// findLostRoutes compares the routes to a service on those of its servers that are among some clusters, and on its
// former servers. The keys of the result name the routes.
func findLostRoutes(old, next *state.State, was, is *intent.Object, clusters []intent.Path) map[string]*lostRoutes {
	all := old.ServerClusters(was)
	servers := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool {
		_, isServer := slices.BinarySearch(all, cluster)
		return !isServer || next.Get(cluster) == nil
	})
	parts := plan.ClassesOf(old, was, plan.AllParts).Partition(old, servers)
	var former []intent.Path
	for _, o := range old.DrainingRoutes(was) {
		former = state.UniteClusters(former, old.FormerServers(o.DrainingRouteSpec()))
	}
	for _, cluster := range former {
		if next.Get(cluster) != nil {
			parts = append(parts, []intent.Path{cluster})
		}
	}
	out := map[string]*lostRoutes{}
	for _, part := range parts {
		before := plan.GatewayRoutes(old, was, old.Get(part[0]))
		if len(before) == 0 {
			continue
		}
		for _, alike := range serverClasses(next, is).Partition(next, part) {
			after := plan.GatewayRoutes(next, is, next.Get(alike[0]))
			lost := slices.DeleteFunc(slices.Clone(before), func(route string) bool { return slices.Contains(after, route) })
			callers := strandedCallers(old, next, was, is, alike, len(lost) > 0)
			reason := "the routes to " + strings.Join(lost, " and ")
			if len(lost) == 0 || len(after) == 0 {
				reason = "its routes for them"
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

// serverClasses is [plan.ClassesOf], except that the clusters without the service share nothing: a draining route
// may keep it on some of them.
func serverClasses(st *state.State, service *intent.Object) plan.ClassFunc {
	classOf, servers := plan.ClassesOf(st, service, plan.AllParts), st.ServerClusters(service)
	return func(cluster *intent.Object) plan.ClusterClass {
		if _, isServer := slices.BinarySearch(servers, cluster.Path); isServer {
			return classOf(cluster)
		}
		return plan.OwnClass(cluster)
	}
}

// strandedCallers returns the other clusters from which a client called some equal servers, and on which it
// still runs. Unless the servers lose routes, only those count that they no longer admit.
func strandedCallers(old, next *state.State, was, is *intent.Object, servers []intent.Path, losesRoutes bool) map[intent.Path]bool {
	out := map[intent.Path]bool{}
	for _, service := range old.IntentsOfService(was) {
		for client := range old.List(intent.KindClient, service.Path) {
			now := next.Get(client.Path)
			if now == nil {
				continue
			}
			before, after := old.Visibility(was).CallersOf(client, servers[0]), next.Visibility(is).CallersOf(now, servers[0])
			if !losesRoutes && slices.Equal(before, after) {
				continue
			}
			placement := next.ClientClusters(now)
			for _, caller := range before {
				_, runsThere := slices.BinarySearch(placement, caller)
				if _, isAdmitted := slices.BinarySearch(after, caller); caller != servers[0] && runsThere && (losesRoutes || !isAdmitted) {
					out[caller] = true
				}
			}
		}
	}
	return out
}
