package topology

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// RoutingRules yields the routes of one service intent, in path order.
func RoutingRules(s *state.State, service intent.Path) iter.Seq[*intent.Object] {
	return s.List(intent.KindRoute, service)
}

// CatchAllRoute returns the route for the requests that no other route of the service intents matches, or nil. Of several
// routes without a match, only the route with the highest priority receives requests.
func CatchAllRoute(s *state.State, services []*intent.Object) *intent.Object {
	var first *intent.Object
	for _, in := range services {
		for route := range RoutingRules(s, in.Path) {
			if spec := route.RouteSpec(); len(spec.Match) == 0 && (first == nil || spec.Priority > first.RouteSpec().Priority) {
				first = route
			}
		}
	}
	return first
}

// EffectiveRoute returns the spec of route, with the split that it inherits from catchAll, which may be nil. Without that split,
// a route that only adds retries or a rewrite would send its calls to versions that the split excludes.
func EffectiveRoute(route, catchAll *intent.Object) *v1.RouteSpec {
	spec := route.RouteSpec()
	inherits := len(spec.Match) > 0 && len(spec.Split) == 0 && spec.Redirect == nil
	if inherits && catchAll != nil {
		spec = new(*spec)
		spec.Split = catchAll.RouteSpec().Split
	}
	return spec
}

// MirroredBy yields the routes that mirror calls to a service, in path order.
func MirroredBy(s *state.State, service intent.Path) iter.Seq[intent.Path] {
	return s.Lookup(state.ByMirror, string(service))
}

// isRouted reports whether the service described by in has any routes.
func isRouted(s *state.State, in *intent.Object) bool {
	for range RulesOfService(s, in) {
		return true
	}
	return false
}

// findCompetingVirtualServices finds the Istio resources that route calls to a service in a namespace where the
// service's own routes also apply. Proxies would use only the older VirtualService.
func (f *conflictFinder) findCompetingVirtualServices() {
	for resource, host := range VirtualServicesOf(f.state, f.own) {
		f.compareRoutes(f.own, resource, host)
	}
}

// findCompetingRules is the reverse of findCompetingVirtualServices.
func (f *conflictFinder) findCompetingRules() {
	for _, p := range slices.Compact(slices.Sorted(slices.Values(ServicesRoutedBy(f.state, f.own)))) {
		in := f.state.Get(p)
		for resource, host := range VirtualServicesOf(f.state, in) {
			if resource.Path == f.own.Path {
				f.compareRoutes(in, resource, host)
			}
		}
	}
}

// compareRoutes compares a service with a VirtualService for one of its hosts. Either may be the finder's intent.
func (f *conflictFinder) compareRoutes(in, resource *intent.Object, host string) {
	if !isRouted(f.state, in) {
		return
	}
	namespaces, clusters := callers(f.state, in)
	if !namespaces[f.state.ResourceNamespace(resource)] {
		return
	}

	part := RoutingPart
	other := resource
	if resource.Path == f.own.Path {
		part = WholeIntent
		other = in
	}
	f.compareOn(clusters, placedClusters(f.state, resource), part, other, func(v *field.Violations, cluster string) {
		v.Add("the VirtualService in %s and the service's routes both route calls to %s in the same namespace on cluster %s: remove one of them",
			document.Mention(resource.Path), host, cluster)
	})
}

// callers returns the namespaces and clusters from which the service described by in is called, including the
// service's own namespace and clusters.
func callers(s *state.State, in *intent.Object) (namespaces map[string]bool, clusters []intent.Path) {
	namespaces = map[string]bool{s.Namespace(in.Path): true}
	lists := [][]intent.Path{ServerClusters(s, in)}
	for _, service := range IntentsOfService(s, in) {
		for client := range s.List(intent.KindClient, service.Path) {
			for _, ns := range s.ClientNamespaces(client) {
				namespaces[ns] = true
			}
			lists = append(lists, ClientClusters(s, client))
		}
	}
	return namespaces, state.UniteClusters(lists...)
}

// RulesOfService yields the routes of all intents that describe the same service as service.
func RulesOfService(s *state.State, service *intent.Object) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for _, in := range IntentsOfService(s, service) {
			for rule := range RoutingRules(s, in.Path) {
				if !yield(rule) {
					return
				}
			}
		}
	}
}
