package snapshot

import (
	"slices"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// destination is the target of a route: a host, or one subset of a host. A proxy has an Envoy cluster for each
// destination.
type destination struct{ host, subset string }

// RoutesToNewDestination reports whether a VirtualService in s sends calls to a destination that an xDS client has
// not received yet. Such calls would fail if a proxy applied the route before the destination was ready. The
// parameters are the client's current VirtualServices (routes), ServiceEntries (hosts) and DestinationRules
// (rules).
//
// A VirtualService matches the host names that callers use (spec.hosts), and forwards their calls to destinations.
// If all the names in spec.hosts are also new to the client, the VirtualService is ignored, because there are no
// existing calls to those names that it could break.
//
// The cost is proportional to the number of resources that differ between s and the client's sets. The result is
// cached, and shared by all clients that have the same sets.
func (s *Snapshot) RoutesToNewDestination(routes, hosts, rules *ResourceSet) bool {
	nextRoutes := s.XDSResources(resource.VirtualService)
	nextHosts := s.XDSResources(resource.ServiceEntry)
	nextRules := s.XDSResources(resource.DestinationRule)
	if nextRoutes == routes || (nextHosts == hosts && nextRules == rules) {
		return false
	}

	key := comparisonKey{
		oldRoutes: routes.version,
		oldHosts:  hosts.version,
		oldRules:  rules.version,
		nextHosts: nextHosts.version,
		nextRules: nextRules.version,
	}
	return nextRoutes.cachedComparison(key, func() bool {
		added := map[destination]bool{}
		findAdded(hosts, nextHosts, entryDestinations, added)
		findAdded(rules, nextRules, subsetDestinations, added)
		return len(added) > 0 && slices.ContainsFunc(nextRoutes.differingNames(routes), func(name string) bool {
			o := nextRoutes.Get(name)
			if o == nil {
				return false
			}
			spec := specOf[*networking.VirtualService](o)
			return slices.ContainsFunc(spec.Hosts, func(host string) bool { return !added[destination{host: host}] }) &&
				slices.ContainsFunc(routeDestinations(spec), func(d destination) bool {
					return added[d] || added[destination{host: d.host}]
				})
		})
	})
}

// findAdded compares the objects that differ between old and next, and records in added each destination that
// these objects define in next but not in old. defined returns the destinations that one object defines.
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

// routeDestinations returns the destinations of spec's routes. It omits the destinations of mirrored traffic,
// because a mirrored request that fails does not affect the caller.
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
