package traffic

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// AddEffects adds the effects of d on calls to the preview p: Traffic, Drains, Notes, and the cluster groups
// that they mention. canSee is as in a [Query]. If the error is [ErrTooLarge], only Traffic is missing.
func AddEffects(
	ctx context.Context,
	p *response.Preview,
	d *diff.Diff,
	canSee func(cluster intent.Path, intents ...intent.Path) bool,
) error {
	return newComparison(newFleet(canSee, d.Old, d.New), d.Changes, p.ClusterGroups).addTo(ctx, p)
}

// Compare returns the calls that become possible or impossible between old and next, or that have a changed
// field on their path. Its cost is proportional to the affected units. It returns [ErrTooLarge] or ctx's error
// on failure.
func Compare(
	ctx context.Context,
	old, next *state.State,
	changes []state.Change,
	canSee func(cluster intent.Path, intents ...intent.Path) bool,
) ([]response.CallChange, error) {
	return newComparison(newFleet(canSee, old, next), changes, nil).callChanges(ctx)
}

// A comparison holds the graph builders for two States. Both evaluate calls from the same clusters.
type comparison struct {
	fleet         *fleet
	before, after *graphBuilder
	changes       []state.Change
	units         []intent.Path // the units whose calls may differ, sorted by path
	groups        *clusterGroups
	isRedacted    bool // the builders hold foreign calls, see [AddForeignCalls]

	otherListeners map[podsKey]bool // the results of hasOtherListener
}

// newComparison finds the units and clusters that are affected by changes, the differences between f's two
// States.
func newComparison(f *fleet, changes []state.Change, known []response.ClusterGroup) *comparison {
	return newComparisonWith(f, changes, known, (*comparison).addNeighbors)
}

// A nearbyFunc adds the clusters whose calls to a service in st may differ if only the cluster records in changed are
// modified. It returns false if there are too many.
type nearbyFunc func(c *comparison, clusters *clusterLists, st *state.State, service *intent.Object, changed []intent.Path) bool

// newComparisonWith is like newComparison. If only a few cluster records change, addNearby selects the clusters to
// evaluate.
func newComparisonWith(f *fleet, changes []state.Change, known []response.ClusterGroup, addNearby nearbyFunc) *comparison {
	old, next := f.states[0], f.states[1]
	changes = slices.DeleteFunc(affected.WithoutUnusedLabels(old, next, changes), func(c state.Change) bool {
		return c.Path.Kind() == intent.KindDrainingRoute // up-to-date callers don't use draining routes
	})
	c := &comparison{
		fleet:          f,
		changes:        changes,
		before:         newGraphBuilder(old, f),
		after:          newGraphBuilder(next, f),
		groups:         newClusterGroups(f, known),
		otherListeners: map[podsKey]bool{},
	}
	f.changedRecords = changedRecordsOf(changes)
	f.hasSameKeys = !slices.ContainsFunc(changes, mayChangeKeys)
	var records []intent.Path
	for _, change := range changes {
		if change.Path.Kind() == intent.KindCluster {
			records = append(records, change.Path)
		}
	}
	isLocal := len(records) == len(changes) && len(records) <= maxLocalChange
	records = sorted.Unique(records)
	c.findUnits(changes, records)

	if !isLocal || !c.chooseNearby(records, addNearby) {
		c.chooseAll()
	}
	return c
}

// chooseAll selects all clusters of the affected units for evaluation.
func (c *comparison) chooseAll() {
	var clusters clusterLists
	for _, st := range c.fleet.states {
		clusters.addUnits(st, c.units)
	}
	c.fleet.choose(c.units, clusters.Union())
}

// chooseNearby selects the changed clusters for evaluation, and for each service the clusters that addNearby adds. It
// selects nothing if it returns false.
func (c *comparison) chooseNearby(changed []intent.Path, addNearby nearbyFunc) bool {
	byCallee := map[string]*clusterLists{}
	for _, st := range c.fleet.states {
		for _, service := range servicesOf(st, c.units) {
			callee := calleeOf(service)
			if byCallee[callee] == nil {
				byCallee[callee] = &clusterLists{}
			}
			if !addNearby(c, byCallee[callee], st, service, changed) {
				return false
			}
		}
	}

	var all clusterLists
	all.Add(changed)
	for callee, clusters := range byCallee {
		c.fleet.nearby[callee] = clusters.Union()
		all.Add(c.fleet.nearby[callee])
	}
	c.fleet.choose(c.units, all.Union())
	return true
}

func (c *comparison) addTo(ctx context.Context, p *response.Preview) error {
	calls, err := c.callChanges(ctx)
	p.Traffic = calls
	p.Drains = c.drains()
	p.Notes = slices.Concat(c.closureNotes(), c.notes(), c.accessNotes())
	p.ClusterGroups = append(p.ClusterGroups, c.groups.usedIn(effectTexts(p))...)
	return err
}

// maxLocalChange is the number of clusters up to which evaluating each one is cheaper than classifying the
// whole fleet.
const maxLocalChange = 50

// addNeighbors is a [nearbyFunc] that adds the changed clusters, the servers whose policies change as a result, and the
// callers of both.
func (c *comparison) addNeighbors(clusters *clusterLists, st *state.State, service *intent.Object, changed []intent.Path) bool {
	servers := serversNaming(st, service, changed)
	if c.changesAdmittedAddresses(service) {
		servers = topology.ServerClusters(st, service)
	}
	if len(servers) > maxLocalChange {
		return false
	}
	for _, server := range servers {
		if !slices.Contains(changed, server) && c.hasOtherListener(c.after.podsOf(service, server)) {
			clusters.addCallers(st, []*intent.Object{service}, server)
		}
	}
	return c.addCallers(clusters, st, service, changed)
}

// changesAdmittedAddresses reports whether a client with CIDRs gains its first cluster or loses its last. While it runs
// nowhere, all servers admit its addresses. Only cluster records may have changed.
func (c *comparison) changesAdmittedAddresses(service *intent.Object) bool {
	old, next := c.before.state, c.after.state
	for client := range next.List(intent.KindClient, service.Path) {
		if len(client.ClientSpec().CIDRs) == 0 {
			continue
		}
		wasPlaced := len(topology.ClientClusters(old, client)) > 0
		isPlaced := len(topology.ClientClusters(next, client)) > 0
		if wasPlaced != isPlaced {
			return true
		}
	}
	return false
}

// addCallers is a [nearbyFunc] that adds the changed clusters, and the clusters that call them.
func (c *comparison) addCallers(clusters *clusterLists, st *state.State, service *intent.Object, changed []intent.Path) bool {
	for _, cluster := range changed {
		clusters.addCallers(st, []*intent.Object{service}, cluster)
	}
	return true
}

// serversNaming returns the serving clusters of service whose policies may refer to identities on clusters,
// either to admit them or to exclude them from a pattern.
func serversNaming(st *state.State, service *intent.Object, clusters []intent.Path) []intent.Path {
	var servers [][]intent.Path
	visibility := topology.VisibilityOf(st, service)
	for _, cluster := range clusters {
		isInSharedScope := st.Get(cluster) != nil && visibility.Scope().IsShared()
		if isInSharedScope && clusterSpec(st, cluster).TrustDomain != intent.IstioTrustDomain {
			return topology.ServerClusters(st, service)
		}
		servers = append(servers, visibility.ServersFor(cluster))
	}
	return state.UniteClusters(servers...)
}

// findUnits finds the units whose calls may differ. records lists the changed cluster records.
func (c *comparison) findUnits(changes []state.Change, records []intent.Path) {
	old, next := c.before.state, c.after.state
	found := map[intent.Path]bool{} // a thousand IstioResources may each affect the same thousand units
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
		before, after := old.Get(path), next.Get(path)
		switch path.Kind() {
		case intent.KindGroup: // a closing policy is part of every listener in its namespace
			add(servicesClosedOnlyIn(old, next, path), servicesClosedOnlyIn(next, old, path))
		case intent.KindGeneratorResult:
			add(plan.ClusterUnits(next, path.ResultCluster()))
		case intent.KindIstioResource:
			if before != after || (before != nil && old.ResourceNamespace(before) != next.ResourceNamespace(after)) {
				add(c.unitsConcernedBy(old, before), c.unitsConcernedBy(next, after))
			}
		}
	}
	for _, class := range c.fleet.coarsestDivision().divide(records) { // other Istio resources may select them now
		add(plan.ClusterUnits(old, class[0]), plan.ClusterUnits(next, class[0]))
	}
	c.units = slices.Sorted(maps.Keys(found))
}

// unitsConcernedBy returns the units whose calls the IstioResource o can change. o may be nil.
func (c *comparison) unitsConcernedBy(st *state.State, o *intent.Object) (out []intent.Path) {
	if o == nil {
		return nil
	}
	raw := &o.IstioResourceSpec().Resource
	namespace := st.ResourceNamespace(o)
	if related, areKnown := topology.RelatedByHost(st, o, math.MaxInt); areKnown {
		return related
	}

	t, isKnown := resource.TypeByGroupKind(raw.Group(), raw.Kind)
	if !isKnown {
		return nil
	}
	isForHosts := slices.Contains([]resource.TypeID{resource.ServiceEntry, resource.DestinationRule, resource.VirtualService}, t.ID)
	if !isForHosts && !slices.Contains(slices.Concat(policyTypes, proxyTypes, gatewayRouteTypes), t.ID) {
		return nil
	}

	isInNamespace := func(g v1.Gateway) bool { return g.Namespace == namespace }
	for _, class := range c.fleet.coarsestDivision().divide(plan.UnitClusters(st, o)) {
		cluster := class[0]
		record := clusterSpec(st, cluster)
		if isForHosts || namespace == record.RootNamespace() || slices.ContainsFunc(record.Gateways, isInNamespace) {
			out = append(out, plan.ClusterUnits(st, cluster)...)
			continue
		}
		for _, group := range topology.GroupsInNamespace(st, namespace, cluster) {
			for _, unit := range plan.UnitsAt(st, group.Path) {
				out = append(out, unit.Path)
			}
		}
		for _, client := range topology.ClientsInNamespace(st, namespace, cluster) {
			out = append(out, client.Path.Service())
		}
	}
	return out
}
