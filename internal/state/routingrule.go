package state

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// RoutingRules yields the routing rules of an inbound, in path order.
func (s *Set) RoutingRules(inbound intent.Path) iter.Seq[*intent.Object] {
	return s.List(intent.KindRoutingRule, inbound+"/routing-rules")
}

// MirroredBy yields the routing rules that mirror calls to an inbound, in path
// order.
func (s *Set) MirroredBy(inbound intent.Path) iter.Seq[intent.Path] {
	return s.Lookup(ByMirror, string(inbound))
}

// isRouted reports whether the service of an inbound has routing rules.
func (s *Set) isRouted(in *intent.Object) bool {
	for range s.RulesOfService(in) {
		return true
	}
	return false
}

// findCompetingVirtualServices finds the Istio resources that route calls of an inbound in a
// namespace where its routing rules do, too. Proxies would follow only the older VirtualService.
func (f *conflictFinder) findCompetingVirtualServices() {
	for resource, host := range f.set.VirtualServicesOf(f.own) {
		f.compareRoutes(f.own, resource, host)
	}
}

// findCompetingRules is the reverse of findCompetingVirtualServices.
func (f *conflictFinder) findCompetingRules() {
	for _, p := range slices.Compact(slices.Sorted(slices.Values(f.set.InboundsRoutedBy(f.own)))) {
		in := f.set.Get(p)
		for resource, host := range f.set.VirtualServicesOf(in) {
			if resource.Path == f.own.Path {
				f.compareRoutes(in, resource, host)
			}
		}
	}
}

// compareRoutes compares an inbound with a VirtualService for one of its hosts. Either may be the finder's intent.
func (f *conflictFinder) compareRoutes(in, resource *intent.Object, host string) {
	if !f.set.isRouted(in) {
		return
	}
	namespaces, clusters := f.set.callers(in)
	if !namespaces[f.set.ResourceNamespace(resource)] {
		return
	}

	part, other := RoutingPart, resource
	if resource.Path == f.own.Path {
		part, other = WholeIntent, in
	}
	f.compareOn(clusters, f.set.placedClusters(resource), part, other, func(v *field.Violations, cluster string) {
		v.Add("the VirtualService in %s and routing rules both route calls of %s in the same namespace on cluster %s: remove one of them", resource.Path, host, cluster)
	})
}

// callers returns the namespaces and clusters from which the service of an inbound is
// called, its own included.
func (s *Set) callers(in *intent.Object) (namespaces map[string]bool, clusters []intent.Path) {
	namespaces = map[string]bool{s.Namespace(in.Path): true}
	lists := [][]intent.Path{s.ServerClusters(in)}
	for _, inbound := range s.InboundsOfService(in) {
		for client := range s.List(intent.KindClient, inbound.Path) {
			for _, ns := range s.ClientNamespaces(client) {
				namespaces[ns] = true
			}
			lists = append(lists, s.ClientClusters(client))
		}
	}
	return namespaces, UniteClusters(lists...)
}

// RulesOfService yields the routing rules of all inbounds of a service.
func (s *Set) RulesOfService(inbound *intent.Object) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for _, in := range s.InboundsOfService(inbound) {
			for rule := range s.RoutingRules(in.Path) {
				if !yield(rule) {
					return
				}
			}
		}
	}
}
