package state

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
)

// A Visibility says which instances of a service the callers on each cluster may reach. It is the only
// place that interprets [intent.Scope]. It does not say whether a gateway leads there.
//
// Its lists are in path order, and callers must not modify them. Each costs no more than its length,
// after one pass over the placement that all States with the same clusters share.
type Visibility struct {
	state   *State
	service *intent.Object
	scope   intent.Scope
	servers intent.ClusterSelector
}

// Visibility returns the reach of a service intent's service.
func (s *State) Visibility(service *intent.Object) Visibility {
	return Visibility{s, service, s.scopeOf(service), s.Placement(service.Path.Group(), service.ServiceSpec().App)}
}

// scopeOf returns the scope that the service intents of a service state. Without one, a locality policy or a
// split by cluster asks for the fleet.
func (s *State) scopeOf(service *intent.Object) intent.Scope {
	spec := intent.MergeServiceSpecs(s.IntentsOfService(service))
	if spec.Scope == intent.ScopeDefault && (spec.HasLocality() || s.RuleSplittingByCluster(service) != "") {
		return intent.ScopeFleet
	}
	return spec.Scope
}

// RuleSplittingByCluster returns a routing rule of a service intent's service that names a cluster, or "".
func (s *State) RuleSplittingByCluster(service *intent.Object) intent.Path {
	for rule := range s.RulesOfService(service) {
		if slices.ContainsFunc(rule.RoutingRuleSpec().Split, func(s routing.Split) bool { return s.Cluster != "" }) {
			return rule.Path
		}
	}
	return ""
}

// ServicesScopedByLabel yields the services that state the scope label:KEY.
func (s *State) ServicesScopedByLabel(key string) iter.Seq[intent.Path] {
	return s.Lookup(ByScopeLabel, key)
}

// Scope returns the scope that is in effect.
func (r Visibility) Scope() intent.Scope { return r.scope }

// ServersFor returns the clusters whose instances a caller on a cluster may reach.
func (r Visibility) ServersFor(caller intent.Path) []intent.Path {
	record := r.state.Get(caller)
	if record == nil {
		return nil
	}
	if value, ok := r.scope.ValueOf(record); ok {
		return r.clustersByValue(r.servers)[value]
	}
	switch isServer := contains(r.state.SelectClusters(r.servers), caller); {
	case r.scope == intent.ScopeFleet, r.scope == intent.ScopeDefault && !isServer:
		return r.state.SelectClusters(r.servers)
	case isServer:
		return []intent.Path{caller}
	}
	return nil
}

// CanReach reports whether a caller on a cluster may reach an instance on another, or on the same.
func (r Visibility) CanReach(caller, server intent.Path) bool {
	return contains(r.ServersFor(caller), server)
}

// CallersOf returns the clusters from which a client may reach the instance on a cluster. It is the
// reverse of [Visibility.ServersFor], plus the calls that a draining route keeps possible.
func (r Visibility) CallersOf(client *intent.Object, server intent.Path) []intent.Path {
	shared, hasOwn := r.splitCallers(client, server)
	if shared = UniteClusters(shared, r.retainedCallers(client, server)); hasOwn {
		return UniteClusters(shared, []intent.Path{server})
	}
	return shared
}

// RemoteCallersOf is like [Visibility.CallersOf], but the list may lack the server itself. Servers
// therefore share it.
func (r Visibility) RemoteCallersOf(client *intent.Object, server intent.Path) []intent.Path {
	shared, _ := r.splitCallers(client, server)
	return UniteClusters(shared, r.retainedCallers(client, server))
}

// splitCallers returns [Visibility.CallersOf] without the [Visibility.retainedCallers]: a list that servers share, and
// whether the server itself is added to it.
func (r Visibility) splitCallers(client *intent.Object, server intent.Path) (shared []intent.Path, hasOwn bool) {
	if !contains(r.state.SelectClusters(r.servers), server) && (!r.isRetainedOn(server) || len(r.ServersFor(server)) == 0) {
		return nil, false
	}
	return r.callersInScope(r.state.clientPlacement(client), server)
}

// callersInScope is [Visibility.splitCallers] for the clusters of a selector, whether or not the service runs on the server.
func (r Visibility) callersInScope(callers intent.ClusterSelector, server intent.Path) (shared []intent.Path, hasOwn bool) {
	if value, ok := r.scope.ValueOf(r.state.Get(server)); ok {
		return r.clustersByValue(callers)[value], false
	}
	switch r.scope {
	case intent.ScopeFleet:
		return r.state.SelectClusters(callers), false
	case intent.ScopeDefault:
		shared = r.clustersWithoutInstance(callers)
	}
	return shared, contains(r.state.SelectClusters(callers), server)
}

// clustersByValue divides the clusters of a selector by their value for a shared scope.
func (r Visibility) clustersByValue(selector intent.ClusterSelector) map[string][]intent.Path {
	type key intent.Scope
	return SummarizeClusters(r.state, selector, key(r.scope), func(clusters []*intent.Object) map[string][]intent.Path {
		byValue := map[string][]intent.Path{}
		for _, c := range clusters {
			if value, ok := r.scope.ValueOf(c); ok {
				byValue[value] = append(byValue[value], c.Path)
			}
		}
		for value, paths := range byValue {
			byValue[value] = slices.Clip(paths)
		}
		return byValue
	})
}

// clustersWithoutInstance returns the clusters of a selector on which the service does not run.
func (r Visibility) clustersWithoutInstance(selector intent.ClusterSelector) []intent.Path {
	type key selectionKey
	serversKey := newSelectionKey(r.servers)
	if serversKey == newSelectionKey(selector) {
		return nil
	}
	return SummarizeClusters(r.state, selector, key(serversKey), func(clusters []*intent.Object) (out []intent.Path) {
		servers := r.state.SelectClusters(r.servers)
		if all := r.state.SelectClusters(selector); !HaveCommonCluster(all, servers) {
			return all
		}
		for _, c := range clusters {
			if !contains(servers, c.Path) {
				out = append(out, c.Path)
			}
		}
		return slices.Clip(out)
	})
}

// contains reports whether a list in path order has a path.
func contains(paths []intent.Path, p intent.Path) bool {
	_, ok := slices.BinarySearch(paths, p)
	return ok
}
