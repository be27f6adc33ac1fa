package affected

import (
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A peerFinder finds the peers of changed clusters: the other clusters whose objects depend on their records.
type peerFinder struct {
	sets     []*state.Set  // before and after the change
	touched  []intent.Path // in path order
	units    []intent.Path // that are affected
	patterns []intent.Path // the inbounds whose patterns of trust domains change

	ofInbounds      sync.Map // a function for each inbound, which finds its peers once
	findCallers     sync.Once
	callers         []intent.Path // of the affected inbounds, on the changed clusters
	areCallersKnown bool
}

// peersOf returns the peers for a unit, in path order. It is false if they may be all of the unit's clusters.
// The result is the same for both Sets, or a cluster would seem to gain or lose the unit.
func (p *peerFinder) peersOf(unit *intent.Object) (peers []intent.Path, areKnown bool) {
	switch spec := unit.Spec.(type) {
	case *intent.InboundSpec:
		find, _ := p.ofInbounds.LoadOrStore(unit.Path, sync.OnceValues(func() ([]intent.Path, bool) { return p.peersOfInbounds(false, unit.Path) }))
		return find.(func() ([]intent.Path, bool))()
	case *intent.RetentionSpec: // it has few clusters
		return nil, false
	case *intent.GroupSpec:
		// A Sidecar has the hosts of the services that its callers reach.
		if p.sets[0].HasSidecarScope(spec.Namespace) || p.sets[1].HasSidecarScope(spec.Namespace) {
			p.findCallers.Do(func() { p.callers, p.areCallersKnown = p.peersOfInbounds(true, p.units...) })
			return p.callers, p.areCallersKnown
		}
	}
	return nil, true
}

// peersOfInbounds is like peersOf, for the inbounds among some units. It can leave out the servers.
func (p *peerFinder) peersOfInbounds(wantsCallersOnly bool, units ...intent.Path) (peers []intent.Path, areKnown bool) {
	found := peerLists{}
	for _, unit := range units {
		for _, set := range p.sets {
			inbound := set.Get(unit)
			if inbound == nil || inbound.Kind() != intent.KindInbound {
				continue
			}
			related, isComplete := plan.RelatedInbounds(set, inbound)
			if !isComplete || slices.ContainsFunc(related, p.changesEverywhere) {
				return nil, false
			}
			for _, in := range related {
				p.addPeers(found, set, in, wantsCallersOnly)
			}
		}
	}
	return found.union(), true
}

// changesEverywhere reports whether a pattern of an inbound changes, whether its app or that of a client gets its
// first cluster or loses its last, or whether it comes to a cluster that a split names or leaves it. All clusters
// report an app that runs nowhere, and all callers a share without an instance, in their scope or not.
func (p *peerFinder) changesEverywhere(inbound *intent.Object) bool {
	old, next := p.sets[0], p.sets[1]
	before, after := old.ServerClusters(inbound), next.ServerClusters(inbound)
	if slices.Contains(p.patterns, inbound.Path) || (len(before) == 0) != (len(after) == 0) {
		return true
	}
	for rule := range next.List(intent.KindRoutingRule, inbound.Path) {
		for _, split := range rule.Spec.(*intent.RoutingRuleSpec).Split {
			_, ran := slices.BinarySearch(before, intent.ParseClusterName(split.Cluster))
			if _, runs := slices.BinarySearch(after, intent.ParseClusterName(split.Cluster)); ran != runs {
				return true
			}
		}
	}
	for client := range next.List(intent.KindClient, inbound.Path) {
		if (len(old.ClientClusters(client)) == 0) != (len(next.ClientClusters(client)) == 0) {
			return true
		}
	}
	return false
}

// addPeers adds the clusters that call an inbound on a changed cluster, and those that it calls.
func (p *peerFinder) addPeers(found peerLists, set *state.Set, inbound *intent.Object, wantsCallersOnly bool) {
	reach, hasZone := set.Reach(inbound), false
	clients := slices.Collect(set.List(intent.KindClient, inbound.Path))
	for _, o := range set.Retentions(inbound) {
		if r := o.Spec.(*intent.RetentionSpec); !wantsCallersOnly && state.HaveCommonCluster(r.Callers, p.touched) {
			found.add(r.Servers)
		}
	}
	for _, cluster := range p.touched {
		for _, client := range clients {
			found.add(reach.CallersOf(client, cluster))
		}
		record := set.Get(cluster)
		if wantsCallersOnly || !plan.Concerns(set, inbound, record) {
			continue
		}
		found.add(reach.ServersFor(cluster))
		hasZone = hasZone || record.Spec.(*intent.ClusterSpec).DNS != nil
	}
	if host := set.ExternalHost(inbound); host != "" && hasZone {
		for other := range set.InboundsWithExternalHost(host) {
			found.add(set.ServerClusters(other)) // they may publish the name in the same zone
		}
	}
}

// peerLists collects lists of clusters, most of which are the same selection, by their first element and length.
type peerLists map[listKey][]intent.Path

type listKey struct {
	first  *intent.Path
	length int
}

func (l peerLists) add(clusters []intent.Path) {
	if len(clusters) > 0 {
		l[listKey{&clusters[0], len(clusters)}] = clusters
	}
}

func (l peerLists) union() []intent.Path {
	var all []intent.Path
	for _, clusters := range l {
		all = append(all, clusters...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
