package snapshot

import (
	"slices"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// destination is a host, or one of its subsets. A proxy has an Envoy cluster for each.
type destination struct{ host, subset string }

// RoutesToNewDestination reports whether s routes calls to a host or subset that is unknown to an xDS client
// with the given VirtualServices (routes), ServiceEntries (hosts) and DestinationRules (rules). Routes for a
// new host are ignored, because no calls to that host can fail yet. The cost is proportional to the differences
// between the sets, and the result is cached for all clients with the same sets.
func (s *Snapshot) RoutesToNewDestination(routes, hosts, rules *ResourceSet) bool {
	nextRoutes, nextHosts, nextRules := s.XDSResources(resource.VirtualService), s.XDSResources(resource.ServiceEntry), s.XDSResources(resource.DestinationRule)
	if nextRoutes == routes || nextHosts == hosts && nextRules == rules {
		return false
	}
	key := [...]string{routes.version, hosts.version, rules.version, nextHosts.version, nextRules.version}
	nextRoutes.comparing.Lock()
	defer nextRoutes.comparing.Unlock()
	result, isKnown := nextRoutes.hasNewDestination[key]
	if isKnown {
		return result
	}
	added := map[destination]bool{}
	findAdded(hosts, nextHosts, entryDestinations, added)
	findAdded(rules, nextRules, subsetDestinations, added)
	result = len(added) > 0 && slices.ContainsFunc(nextRoutes.differingNames(routes), func(name string) bool {
		o := nextRoutes.Get(name)
		if o == nil {
			return false
		}
		spec := specOf[*networking.VirtualService](o)
		return slices.ContainsFunc(spec.Hosts, func(host string) bool { return !added[destination{host: host}] }) &&
			slices.ContainsFunc(routeDestinations(spec), func(d destination) bool { return added[d] || added[destination{host: d.host}] })
	})
	if nextRoutes.hasNewDestination == nil || len(nextRoutes.hasNewDestination) == maxRetained {
		nextRoutes.hasNewDestination = map[[5]string]bool{}
	}
	nextRoutes.hasNewDestination[key] = result
	return result
}

// findAdded records in added the destinations that the changed objects define in next but not in old.
func findAdded(old, next *ResourceSet, defined func(*resource.Resource) []destination, added map[destination]bool) {
	names := next.differingNames(old)
	known := map[destination]bool{}
	for _, name := range names {
		if o := old.Get(name); o != nil {
			for _, d := range defined(o) {
				known[d] = true
			}
		}
	}
	for _, name := range names {
		if o := next.Get(name); o != nil {
			for _, d := range defined(o) {
				if !known[d] {
					added[d] = true
				}
			}
		}
	}
}

func entryDestinations(o *resource.Resource) (out []destination) {
	for _, host := range specOf[*networking.ServiceEntry](o).Hosts {
		out = append(out, destination{host: host})
	}
	return out
}

func subsetDestinations(o *resource.Resource) (out []destination) {
	spec := specOf[*networking.DestinationRule](o)
	for _, subset := range spec.Subsets {
		out = append(out, destination{spec.Host, subset.Name})
	}
	return out
}

// routeDestinations returns the destinations of spec's routes. It omits mirrors, because callers never see a
// mirror's failures.
func routeDestinations(spec *networking.VirtualService) (out []destination) {
	add := func(d *networking.Destination) { out = append(out, destination{d.GetHost(), d.GetSubset()}) }
	for _, r := range spec.Http {
		for _, to := range r.Route {
			add(to.Destination)
		}
	}
	for _, r := range spec.Tcp {
		for _, to := range r.Route {
			add(to.Destination)
		}
	}
	for _, r := range spec.Tls {
		for _, to := range r.Route {
			add(to.Destination)
		}
	}
	return out
}
