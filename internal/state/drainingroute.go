package state

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// A draining route keeps routes available at east-west gateways for callers whose clusters have not received a
// write yet; see [intent.DrainingRouteSpec]. It is created by the command that removes the routes, and deleted
// by package clusters/controllers/draining.

// PodsOf returns the pods of a service.
func (s *State) PodsOf(service *intent.Object) intent.AppPods {
	spec := service.ServiceSpec()
	return intent.AppPods{Group: service.Path.Group(), App: spec.App, Namespace: s.Namespace(service.Path), AppLabel: s.PodLabels(service)}
}

// ServicesOfPods returns the app's services that select pods, in path order.
func (s *State) ServicesOfPods(pods intent.AppPods) (out []*intent.Object) {
	for o := range s.objectsAt(s.Lookup(ByPodSelector, pods.Namespace+"/"+pods.AppLabel)) {
		if o.Path.Group() == pods.Group && o.ServiceSpec().App == pods.App {
			out = append(out, o)
		}
	}
	return out
}

// DrainingRoutes returns the draining routes for the pods of a service, in path order.
func (s *State) DrainingRoutes(service *intent.Object) []*intent.Object {
	if s.Len(intent.KindDrainingRoute) == 0 {
		return nil
	}
	return slices.Collect(s.objectsAt(s.Lookup(ByDrainingPods, s.PodsOf(service).Key())))
}

// DrainingRoutesWithServer yields the draining routes that list cluster as a server. If cluster is "", it
// yields all draining routes that have servers.
func (s *State) DrainingRoutesWithServer(cluster intent.Path) iter.Seq[intent.Path] {
	return s.Lookup(ByDrainingServer, string(cluster))
}

func addDrainingRouteKeys(r *intent.DrainingRouteSpec, add func(Index, string)) {
	add(ByDrainingPods, r.Pods.Key())
	if len(r.Servers) > 0 {
		add(ByDrainingServer, "")
	}
	for _, cluster := range r.Servers {
		add(ByDrainingServer, string(cluster))
	}
	for _, service := range r.Services {
		if service.Host != "" {
			add(ByDrainingHost, service.Host)
		}
	}
}

// FormerServers returns the draining route's servers that no longer run its app, in path order.
func (s *State) FormerServers(r *intent.DrainingRouteSpec) []intent.Path {
	if len(r.Servers) == 0 || len(s.ServicesOfPods(r.Pods)) == 0 {
		return nil
	}
	current := s.ClustersOfApp(r.Pods.Group, r.Pods.App)
	return slices.DeleteFunc(slices.Clone(r.Servers), func(cluster intent.Path) bool {
		return s.Get(cluster) == nil || s.IsShutOut(cluster) || contains(current, cluster)
	})
}

// hostIndexes are the indexes in which an intent claims a host.
var hostIndexes = []Index{ByHost, ByGatewayHost, ByExternalServiceHost, ByEntryHost, ByRuleHost}

// CanDrainHost reports whether host, a former [State.GatewayHost] of the service, is not claimed by anything
// else.
func (s *State) CanDrainHost(service *intent.Object, host string) bool {
	if slices.ContainsFunc(hostIndexes, func(c Index) bool { return s.has(c, host) }) {
		return false
	}
	for o := range s.objectsAt(s.Lookup(ByDrainingHost, host)) {
		r := o.DrainingRouteSpec()
		isOther := func(other intent.DrainingService) bool {
			return other.Host == host && other.Name != service.ServiceSpec().ServiceName
		}
		if r.Pods != s.PodsOf(service) || slices.ContainsFunc(r.Services, isOther) {
			return false
		}
	}
	return true
}

// DrainingRoutesWithHostOf returns the draining routes for which o may affect the result of
// [State.CanDrainHost].
func (s *State) DrainingRoutesWithHostOf(o *intent.Object) (out []intent.Path) {
	s.addKeys(o, func(index Index, host string) {
		if index == ByDrainingHost || slices.Contains(hostIndexes, index) {
			out = slices.AppendSeq(out, s.Lookup(ByDrainingHost, host))
		}
	})
	return out
}

// DrainingRouteCallers returns the clusters that may be using a draining route, in path order. Only current
// clients count, so a revoked client never delays draining. Callers must not modify the result.
func (s *State) DrainingRouteCallers(r *intent.DrainingRouteSpec) []intent.Path {
	var lists [][]intent.Path
	for _, svc := range s.ServicesOfPods(r.Pods) {
		visibility := s.Visibility(svc)
		spec := svc.ServiceSpec()
		if !spec.HasSidecar() {
			continue
		}
		hasOtherNames := slices.ContainsFunc(r.Services, func(service intent.DrainingService) bool {
			return service.Name == spec.ServiceName
		})
		var selectors []intent.ClusterSelector
		for client := range s.List(intent.KindClient, svc.Path) {
			selectors = append(selectors, s.clientPlacement(client))
		}
		if spec.IsExposed() && visibility.scope != v1.ScopeDefault { // the service's ingress gateways call other clusters
			selectors = append(selectors, visibility.servers)
		}
		for _, callers := range selectors {
			lists = append(lists, visibility.callersOfServers(callers, r))
			if hasOtherNames {
				lists = append(lists, visibility.remoteCallers(callers))
				for _, other := range s.DrainingRoutes(svc) { // their callers also use the old names
					lists = append(lists, visibility.callersOfServers(callers, other.DrainingRouteSpec()))
				}
			}
		}
	}
	return UniteClusters(lists...)
}

// remoteCallers returns the clusters selected by callers that may reach an instance in another cluster.
func (r Visibility) remoteCallers(callers intent.ClusterSelector) []intent.Path {
	switch {
	case r.scope == v1.ScopeCluster || len(r.state.SelectClusters(r.servers)) == 0:
		return nil
	case r.scope == v1.ScopeDefault:
		return r.clustersWithoutInstance(callers)
	}
	return slices.DeleteFunc(slices.Clone(r.state.SelectClusters(callers)), func(caller intent.Path) bool {
		return !slices.ContainsFunc(r.ServersFor(caller), func(server intent.Path) bool { return server != caller })
	})
}

// callersOfServers returns the clusters selected by callers that can reach another cluster only through the
// servers of a draining route.
func (r Visibility) callersOfServers(callers intent.ClusterSelector, route *intent.DrainingRouteSpec) []intent.Path {
	byValue := map[string][]intent.Path{} // the value is "" unless the scope is shared
	for _, server := range r.state.FormerServers(route) {
		if value, _ := intent.ScopeValue(r.scope, r.state.Get(server)); len(r.ServersFor(server)) > 0 {
			byValue[value] = append(byValue[value], server)
		}
	}
	var lists [][]intent.Path
	if r.scope == v1.ScopeDefault {
		lists = append(lists, CommonClusters(route.Callers, r.state.SelectClusters(callers)))
	}
	for _, value := range slices.Sorted(maps.Keys(byValue)) {
		servers := byValue[value]
		shared, _ := r.callersInScope(callers, servers[0])
		if len(servers) == 1 && contains(shared, servers[0]) {
			shared = slices.DeleteFunc(slices.Clone(shared), func(caller intent.Path) bool { return caller == servers[0] })
		}
		lists = append(lists, shared)
	}
	return UniteClusters(lists...)
}

// isDrainingOn reports whether any of the service's draining routes lists server.
func (r Visibility) isDrainingOn(server intent.Path) bool {
	return slices.ContainsFunc(r.state.DrainingRoutes(r.service), func(o *intent.Object) bool {
		return contains(o.DrainingRouteSpec().Servers, server)
	})
}

// drainingCallers returns the client's clusters that now have a local instance but may still be calling the
// instance on server. This applies only to the default scope, which depends on where the instances are and is
// not a boundary. An explicit scope takes effect immediately.
func (r Visibility) drainingCallers(client *intent.Object, server intent.Path) (out []intent.Path) {
	if r.scope != v1.ScopeDefault {
		return nil
	}
	for _, o := range r.state.DrainingRoutes(r.service) {
		if spec := o.DrainingRouteSpec(); contains(spec.Servers, server) {
			out = UniteClusters(out, CommonClusters(spec.Callers, r.state.ClientClusters(client)))
		}
	}
	return out
}

// DrainingRouteWait returns the revision that a draining route's callers must acknowledge, and the time at
// which the route expires even if they have not. While its rollout is active, the route does not expire, and
// until is zero.
func (s *State) DrainingRouteWait(o *intent.Object) (since intent.Revision, until time.Time) {
	rollout := s.Get(o.DrainingRouteSpec().Rollout)
	if IsActiveRollout(rollout) {
		return o.Revision(), time.Time{}
	}
	last := slices.MaxFunc([]*intent.Object{o, cmp.Or(rollout, o)}, func(a, b *intent.Object) int {
		return cmp.Compare(a.Revision(), b.Revision())
	})
	return last.Revision(), last.Metadata.UpdatedAt.Add(intent.DrainingRouteLimit)
}

// Successor returns the intent in s that describes the same service as service did in old, or nil.
func (s *State) Successor(old *State, service *intent.Object) *intent.Object {
	for o := range s.objectsAt(s.Lookup(ByService, old.Namespace(service.Path)+"/"+service.ServiceSpec().ServiceName)) {
		if intent.IsSameService(service, o) {
			return o
		}
	}
	return s.Get(service.Path)
}
