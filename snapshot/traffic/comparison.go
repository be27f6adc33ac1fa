package traffic

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// AddEffects adds to a preview the effects of the changes between two Sets on calls: its Traffic, Drains and
// Notes, and the groups of clusters that these mention. canSee is as in a [Query]. If the error is [ErrTooLarge],
// only Traffic is missing.
func AddEffects(ctx context.Context, p *response.Preview, d *diff.Diff, canSee func(cluster intent.Path, intents ...intent.Path) bool) error {
	return newComparison(newFleet(canSee, d.Old, d.New), d.Changes, p.ClusterGroups).addTo(ctx, p)
}

// Compare returns how calls change between two Sets: those that become possible or impossible, or that are
// routed or secured differently. Its work depends on the affected units. The error is [ErrTooLarge] or that of ctx.
func Compare(ctx context.Context, old, next *state.Set, changes []state.Change, canSee func(cluster intent.Path, intents ...intent.Path) bool) ([]response.CallChange, error) {
	return newComparison(newFleet(canSee, old, next), changes, nil).callChanges(ctx)
}

// A comparison has the surveys of two Sets, from the same clusters.
type comparison struct {
	fleet         *fleet
	before, after *survey
	units         []intent.Path // whose calls may differ, in path order
	groups        *clusterGroups
}

// newComparison finds the units and clusters that changes between the two Sets of a fleet concern.
func newComparison(f *fleet, changes []state.Change, known []response.ClusterGroup) *comparison {
	old, next := f.sets[0], f.sets[1]
	changes = slices.DeleteFunc(slices.Clone(changes), func(c state.Change) bool { return c.Path.Kind() == intent.KindRetention }) // current callers use none
	c := &comparison{fleet: f, before: newSurvey(old, f), after: newSurvey(next, f), groups: newClusterGroups(f, known)}
	f.hasSamePlaces = !slices.ContainsFunc(changes, func(change state.Change) bool { return change.Path.Inbound() == "" })
	var records []intent.Path
	for _, change := range changes {
		if change.Path.Kind() == intent.KindCluster {
			records = append(records, change.Path)
		}
	}
	var clusters clusterLists
	isLocal := len(records) == len(changes) && len(records) <= maxLocalChange
	if c.findUnits(changes, sorted.Unique(records)); !isLocal || !c.addNeighbors(&clusters, records) {
		clusters.addUnits(old, c.units)
		clusters.addUnits(next, c.units)
	}
	f.choose(c.units, clusters.union())
	return c
}

func (c *comparison) addTo(ctx context.Context, p *response.Preview) error {
	calls, err := c.callChanges(ctx)
	p.Traffic, p.Drains, p.Notes = calls, c.drains(), c.notes()
	p.ClusterGroups = append(p.ClusterGroups, c.groups.usedIn([]any{p.Traffic, p.Drains, p.Notes})...)
	return err
}

// maxLocalChange is the number of clusters up to which looking at each is cheaper than dividing the whole fleet into kinds.
const maxLocalChange = 50

// addNeighbors adds the clusters whose calls may differ if only the records of some clusters change: these, the
// servers whose policies change with them, and the callers of both. It gives up if it finds too many servers.
func (c *comparison) addNeighbors(clusters *clusterLists, changed []intent.Path) bool {
	for _, set := range c.fleet.sets {
		inbounds := inboundsOf(set, c.units)
		for _, cluster := range changed {
			clusters.addCallers(set, inbounds, cluster)
		}
		for _, inbound := range inbounds {
			servers := serversNaming(set, inbound, changed)
			if len(servers) > maxLocalChange {
				return false
			}
			for _, server := range servers {
				if !slices.Contains(changed, server) && c.hasOtherListener(c.after.podsOf(inbound, server)) {
					clusters.addCallers(set, []*intent.Object{inbound}, server)
				}
			}
		}
	}
	return true
}

// serversNaming lists the servers of an inbound whose policies may name the identities on some clusters, to
// admit them or to except them from a pattern.
func serversNaming(set *state.Set, inbound *intent.Object, clusters []intent.Path) []intent.Path {
	var servers [][]intent.Path
	reach := set.Reach(inbound)
	for _, cluster := range clusters {
		if set.Get(cluster) != nil && reach.Scope().IsShared() && clusterSpec(set, cluster).TrustDomain != plan.DefaultTrustDomain {
			return set.ServerClusters(inbound)
		}
		servers = append(servers, reach.ServersFor(cluster))
	}
	return state.UniteClusters(servers...)
}

// findUnits finds the units whose calls may differ. records has the clusters among the changes.
func (c *comparison) findUnits(changes []state.Change, records []intent.Path) {
	old, next := c.before.set, c.after.set
	found := map[intent.Path]bool{} // a thousand resources may each concern the same thousand units
	add := func(lists ...[]intent.Path) {
		for _, units := range lists {
			for _, path := range units {
				found[path] = true
			}
		}
	}
	units, _ := affected.Units(old, next, changes)
	add(units)
	for _, path := range units {
		was, is := old.Get(path), next.Get(path)
		switch path.Kind() {
		case intent.KindGeneratorResult:
			add(plan.ClusterUnits(next, path.ResultCluster()))
		case intent.KindIstioResource:
			if was != is || was != nil && old.ResourceNamespace(was) != next.ResourceNamespace(is) {
				add(c.unitsConcernedBy(old, was), c.unitsConcernedBy(next, is))
			}
		}
	}
	for _, kind := range c.fleet.divide(records) { // other Istio resources may select them now
		add(plan.ClusterUnits(old, kind[0]), plan.ClusterUnits(next, kind[0]))
	}
	c.units = slices.Sorted(maps.Keys(found))
}

// unitsConcernedBy lists the units whose calls an Istio resource, which may be nil, can change.
func (c *comparison) unitsConcernedBy(set *state.Set, o *intent.Object) (out []intent.Path) {
	if o == nil {
		return nil
	}
	raw, namespace := &o.Spec.(*intent.IstioResourceSpec).Resource, set.ResourceNamespace(o)
	t, isKnown := resource.TypeByGroupKind(raw.Group(), raw.Kind)
	isForHosts := isKnown && slices.Contains([]resource.TypeID{resource.ServiceEntry, resource.DestinationRule, resource.VirtualService}, t.ID)
	if related, areKnown := set.RelatedByHost(o, math.MaxInt); areKnown {
		return related
	}
	if !isForHosts && (!isKnown || !slices.Contains(slices.Concat(policyTypes, proxyTypes, gatewayRouteTypes), t.ID)) {
		return nil
	}
	for _, kind := range c.fleet.divide(plan.UnitClusters(set, o)) {
		cluster := kind[0]
		record := clusterSpec(set, cluster)
		if isForHosts || namespace == plan.RootNamespace(record) || slices.ContainsFunc(record.Gateways, func(g intent.Gateway) bool { return g.Namespace == namespace }) {
			out = append(out, plan.ClusterUnits(set, cluster)...)
			continue
		}
		for _, group := range set.GroupsInNamespace(namespace, cluster) {
			for _, unit := range plan.UnitsAt(set, group.Path) {
				out = append(out, unit.Path)
			}
		}
		for _, client := range set.ClientsInNamespace(namespace, cluster) {
			out = append(out, client.Path.Inbound())
		}
	}
	return out
}
