package effect

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// A comparison holds the graph builders for two States. Both evaluate calls from the same clusters.
type comparison struct {
	fleet         *clusterclass.Fleet
	before, after *traffic.Builder
	changes       []state.Change
	units         []intent.Path        // the units whose calls may differ, sorted by path
	patterns      func() []intent.Path // the services whose trust domain patterns differ
	groups        *clusterclass.Names
	isRedacted    bool // the builders hold foreign calls, see [AddForeignCalls]

	otherListeners map[applied.PodsKey]bool // the results of hasOtherListener
	// If only a few cluster records change, these are the only clusters on which a listener may differ. Otherwise it is nil.
	drainingClusters map[intent.Path]bool
}

// newComparison finds the units and clusters that are affected by changes, the differences between f's two
// States.
func newComparison(f *clusterclass.Fleet, changes []state.Change, known []response.ClusterGroup) *comparison {
	return newComparisonWith(f, changes, known, (*comparison).addNeighbors)
}

// A nearbyFunc adds the clusters whose calls to a service in st may differ if only the cluster records in changed are
// modified. It returns false if there are too many.
type nearbyFunc func(c *comparison, clusters *clusterclass.Lists, st *state.State, service *intent.Object, changed []intent.Path) bool

// newComparisonWith is like newComparison. If only a few cluster records change, addNearby selects the clusters to
// evaluate.
func newComparisonWith(f *clusterclass.Fleet, changes []state.Change, known []response.ClusterGroup, addNearby nearbyFunc) *comparison {
	old, next := f.States[0], f.States[1]
	changes = slices.DeleteFunc(affected.WithoutUnusedLabels(old, next, changes), func(c state.Change) bool {
		return c.Path.Kind() == intent.KindDrainingRoute // up-to-date callers don't use draining routes
	})
	c := &comparison{
		fleet:          f,
		changes:        changes,
		before:         traffic.NewBuilder(old, f),
		after:          traffic.NewBuilder(next, f),
		patterns:       sync.OnceValue(func() []intent.Path { return affected.ServicesWithChangedPatterns(old, next, changes) }),
		groups:         clusterclass.NewNames(f, known),
		otherListeners: map[applied.PodsKey]bool{},
	}
	f.ChangedRecords = changedRecordsOf(changes)
	f.HasSameKeys = !slices.ContainsFunc(changes, clusterclass.MayChangeKeys)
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
	c.drainingClusters = nil
	var clusters clusterclass.Lists
	for _, st := range c.fleet.States {
		clusters.AddUnits(st, c.units)
	}
	c.fleet.Choose(c.units, clusters.Union())
}

// chooseNearby selects the changed clusters for evaluation, and for each service the clusters that addNearby adds. It
// selects nothing if it returns false.
func (c *comparison) chooseNearby(changed []intent.Path, addNearby nearbyFunc) bool {
	c.drainingClusters = map[intent.Path]bool{}
	for _, cluster := range changed {
		c.drainingClusters[cluster] = true
	}

	byCallee := map[string]*clusterclass.Lists{}
	for _, st := range c.fleet.States {
		for _, service := range clusterclass.ServicesOf(st, c.units) {
			callee := clusterclass.CalleeOf(service)
			if byCallee[callee] == nil {
				byCallee[callee] = &clusterclass.Lists{}
			}
			if !addNearby(c, byCallee[callee], st, service, changed) {
				return false
			}
		}
	}

	var all clusterclass.Lists
	all.Add(changed)
	for callee, clusters := range byCallee {
		c.fleet.Nearby[callee] = clusters.Union()
		all.Add(c.fleet.Nearby[callee])
	}
	c.fleet.Choose(c.units, all.Union())
	return true
}

// maxLocalChange is the number of clusters up to which evaluating each one is cheaper than classifying the
// whole fleet.
const maxLocalChange = 50

// addNeighbors is a [nearbyFunc] that adds the changed clusters, the servers whose policies change as a result, and the
// callers of both.
func (c *comparison) addNeighbors(clusters *clusterclass.Lists, st *state.State, service *intent.Object, changed []intent.Path) bool {
	servers := serversNaming(st, service, changed)
	if slices.Contains(c.patterns(), service.Path) || c.changesAdmittedAddresses(service) {
		servers = topology.ServerClusters(st, service)
	}
	if len(servers) > maxLocalChange {
		return false
	}
	for _, server := range servers {
		if !slices.Contains(changed, server) && c.hasOtherListener(c.after.PodsOf(service, server)) {
			c.drainingClusters[server] = true
			clusters.AddCallers(st, []*intent.Object{service}, server)
		}
	}
	return c.addCallers(clusters, st, service, changed)
}

// changesAdmittedAddresses reports whether a client with CIDRs gains its first cluster or loses its last. While it runs
// nowhere, all servers admit its addresses. Only cluster records may have changed.
func (c *comparison) changesAdmittedAddresses(service *intent.Object) bool {
	old, next := c.before.State, c.after.State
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
func (c *comparison) addCallers(clusters *clusterclass.Lists, st *state.State, service *intent.Object, changed []intent.Path) bool {
	for _, cluster := range changed {
		clusters.AddCallers(st, []*intent.Object{service}, cluster)
	}
	return true
}

// serversNaming returns the serving clusters of service whose policies may list identities on clusters.
func serversNaming(st *state.State, service *intent.Object, clusters []intent.Path) []intent.Path {
	var servers [][]intent.Path
	visibility := topology.VisibilityOf(st, service)
	for _, cluster := range clusters {
		servers = append(servers, visibility.ServersFor(cluster))
	}
	return state.UniteClusters(servers...)
}

// findUnits finds the units whose calls may differ. records lists the changed cluster records.
func (c *comparison) findUnits(changes []state.Change, records []intent.Path) {
	old, next := c.before.State, c.after.State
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
	for _, class := range c.fleet.CoarsestDivision().Divide(records) { // other Istio resources may select them now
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
	if !isForHosts && !slices.Contains(slices.Concat(applied.PolicyTypes, applied.ProxyTypes, applied.GatewayRouteTypes), t.ID) {
		return nil
	}

	isInNamespace := func(g v1.Gateway) bool { return g.Namespace == namespace }
	for _, class := range c.fleet.CoarsestDivision().Divide(plan.UnitClusters(st, o)) {
		cluster := class[0]
		record := st.Get(cluster).ClusterSpec()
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

// isSameClient reports whether the client at p exists and neither it nor its rules have changed.
func (c *comparison) isSameClient(p intent.Path) bool {
	old, next := c.before.State, c.after.State
	return next.Get(p) != nil && reflect.DeepEqual(plan.NewClient(old, old.Get(p)), plan.NewClient(next, next.Get(p)))
}

// servicesClosedOnlyIn returns the services, of any group, whose pods on some cluster receive a group's closing policy in st but not
// in other.
func servicesClosedOnlyIn(st, other *state.State, path intent.Path) (services []intent.Path) {
	group := st.Get(path)
	if !group.ClosesNamespace() || group == other.Get(path) {
		return nil
	}
	namespace := group.GroupSpec().Namespace
	hasPolicy := func(in *state.State, cluster intent.Path) bool {
		return slices.Contains(plan.ClosingGroups(in, namespace, in.Get(cluster)), in.Get(path))
	}
	var clusters []*intent.Object
	for _, cluster := range plan.GroupClusters(st, group) {
		if hasPolicy(st, cluster) && !hasPolicy(other, cluster) {
			clusters = append(clusters, st.Get(cluster))
		}
	}
	for service := range topology.ServicesInNamespace(st, namespace) {
		servers := topology.Placement(st, service.Path.Group(), service.ServiceSpec().App)
		if slices.ContainsFunc(clusters, servers.Includes) {
			services = append(services, service.Path)
		}
	}
	return services
}
