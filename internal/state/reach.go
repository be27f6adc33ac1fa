package state

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
)

// A Reach says which instances of a service the callers on each cluster may reach. It is the only
// place that interprets [intent.Scope]. It does not say whether a gateway leads there.
//
// Its lists are in path order, and callers must not modify them. Each costs no more than its length,
// after one pass over the placement that all Sets with the same clusters share.
type Reach struct {
	set     *Set
	inbound *intent.Object
	scope   intent.Scope
	servers intent.ClusterChoice
}

// Reach returns the reach of an inbound's service.
func (s *Set) Reach(inbound *intent.Object) Reach {
	return Reach{s, inbound, s.scopeOf(inbound), s.Placement(inbound.Path.Group(), inbound.Spec.(*intent.InboundSpec).App)}
}

// scopeOf returns the scope that the inbounds of a service state. Without one, a locality policy or a
// split by cluster asks for the fleet.
func (s *Set) scopeOf(inbound *intent.Object) intent.Scope {
	spec := intent.ServiceSpec(s.InboundsOfService(inbound))
	if spec.Scope == intent.ScopeDefault && (spec.HasLocality() || s.RuleSplittingByCluster(inbound) != "") {
		return intent.ScopeFleet
	}
	return spec.Scope
}

// RuleSplittingByCluster returns a routing rule of an inbound's service that names a cluster, or "".
func (s *Set) RuleSplittingByCluster(inbound *intent.Object) intent.Path {
	for rule := range s.RulesOfService(inbound) {
		if slices.ContainsFunc(rule.Spec.(*intent.RoutingRuleSpec).Split, func(s routing.Split) bool { return s.Cluster != "" }) {
			return rule.Path
		}
	}
	return ""
}

// InboundsScopedByLabel yields the inbounds that state the scope label:KEY.
func (s *Set) InboundsScopedByLabel(key string) iter.Seq[intent.Path] {
	return s.Lookup(ByScopeLabel, key)
}

// Scope returns the scope that is in effect.
func (r Reach) Scope() intent.Scope { return r.scope }

// ServersFor returns the clusters whose instances a caller on a cluster may reach.
func (r Reach) ServersFor(caller intent.Path) []intent.Path {
	record := r.set.Get(caller)
	if record == nil {
		return nil
	}
	if value, ok := r.scope.ValueOf(record); ok {
		return r.clustersByValue(r.servers)[value]
	}
	switch isServer := contains(r.set.SelectClusters(r.servers), caller); {
	case r.scope == intent.ScopeFleet, r.scope == intent.ScopeDefault && !isServer:
		return r.set.SelectClusters(r.servers)
	case isServer:
		return []intent.Path{caller}
	}
	return nil
}

// CanReach reports whether a caller on a cluster may reach an instance on another, or on the same.
func (r Reach) CanReach(caller, server intent.Path) bool {
	return contains(r.ServersFor(caller), server)
}

// CallersOf returns the clusters from which a client may reach the instance on a cluster. It is the
// reverse of [Reach.ServersFor], plus the calls that a retention keeps possible.
func (r Reach) CallersOf(client *intent.Object, server intent.Path) []intent.Path {
	shared, hasOwn := r.splitCallers(client, server)
	if shared = UniteClusters(shared, r.retainedCallers(client, server)); hasOwn {
		return UniteClusters(shared, []intent.Path{server})
	}
	return shared
}

// RemoteCallersOf is like [Reach.CallersOf], but the list may lack the server itself. Servers
// therefore share it.
func (r Reach) RemoteCallersOf(client *intent.Object, server intent.Path) []intent.Path {
	shared, _ := r.splitCallers(client, server)
	return UniteClusters(shared, r.retainedCallers(client, server))
}

// splitCallers returns [Reach.CallersOf] without the [Reach.retainedCallers]: a list that servers share, and
// whether the server itself is added to it.
func (r Reach) splitCallers(client *intent.Object, server intent.Path) (shared []intent.Path, hasOwn bool) {
	if !contains(r.set.SelectClusters(r.servers), server) && (!r.isRetainedOn(server) || len(r.ServersFor(server)) == 0) {
		return nil, false
	}
	return r.callersInScope(r.set.clientPlacement(client), server)
}

// callersInScope is [Reach.splitCallers] for the clusters of a choice, whether or not the service runs on the server.
func (r Reach) callersInScope(callers intent.ClusterChoice, server intent.Path) (shared []intent.Path, hasOwn bool) {
	if value, ok := r.scope.ValueOf(r.set.Get(server)); ok {
		return r.clustersByValue(callers)[value], false
	}
	switch r.scope {
	case intent.ScopeFleet:
		return r.set.SelectClusters(callers), false
	case intent.ScopeDefault:
		shared = r.clustersWithoutInstance(callers)
	}
	return shared, contains(r.set.SelectClusters(callers), server)
}

// clustersByValue divides the clusters of a choice by their value for a shared scope.
func (r Reach) clustersByValue(choice intent.ClusterChoice) map[string][]intent.Path {
	type key intent.Scope
	return SummarizeClusters(r.set, choice, key(r.scope), func(clusters []*intent.Object) map[string][]intent.Path {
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

// clustersWithoutInstance returns the clusters of a choice on which the service does not run.
func (r Reach) clustersWithoutInstance(choice intent.ClusterChoice) []intent.Path {
	type key selectionKey
	serversKey := newSelectionKey(r.servers)
	if serversKey == newSelectionKey(choice) {
		return nil
	}
	return SummarizeClusters(r.set, choice, key(serversKey), func(clusters []*intent.Object) (out []intent.Path) {
		servers := r.set.SelectClusters(r.servers)
		if all := r.set.SelectClusters(choice); !HaveCommonCluster(all, servers) {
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
