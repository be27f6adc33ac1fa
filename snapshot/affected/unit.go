package affected

import (
	"cmp"
	"iter"
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Units returns the units affected by the changes between old and next, in path order, and the clusters that
// were added, removed or changed.
func Units(old, next *state.State, changes []state.Change) (units []intent.Path, touched map[intent.Path]bool) {
	return newFinder(old, next, withCallers).find(old, next, changes)
}

func (f *finder) find(old, next *state.State, changes []state.Change) (units []intent.Path, touched map[intent.Path]bool) {
	f.addChanges(old, next, changes)
	for cluster := range f.clusters {
		f.add(plan.ClusterUnits(old, cluster)...)
		f.add(plan.ClusterUnits(next, cluster)...)
	}
	f.addDependents(old, next)

	// No service depends on the units that these steps add.
	f.addShutOffServices(old, next)
	f.addSidecarGroups(old, next)
	f.addWaypointGroups(old, next)
	f.addCompetingResults(old, next)
	f.addDrainingRoutes(old, next)
	return slices.Sorted(maps.Keys(f.units)), f.touched
}

// ChangesOf returns the changes of all transactions. Some changes may be newer than the State being built,
// which is harmless: their units are generated twice.
func ChangesOf(transactions []state.Transaction) []state.Change {
	var out []state.Change
	for _, t := range transactions {
		out = append(out, t.Changes...)
	}
	return out
}

// A finder collects the units that must be regenerated after a set of changes.
type finder struct {
	includesCallers bool // whether a change to a client, or to a client's group, affects the service

	units    map[intent.Path]bool
	groups   map[intent.Path]bool // groups in which every unit is affected
	clusters map[intent.Path]bool // clusters whose record changed in a way that affects all their units
	touched  map[intent.Path]bool // clusters that were added, removed or changed

	comparedOwners map[string]map[intent.Path]bool // by namespace, the clusters on which its owner has already been compared

	listed map[*state.State]map[intent.Path]bool // by State, the services whose certificate's other users have been added
	hosts  map[sharedHost]bool                   // the hosts whose services have been added
}

// The values of [finder.includesCallers].
const withCallers, withoutCallers = true, false

func newFinder(old, next *state.State, includesCallers bool) *finder {
	return &finder{
		includesCallers: includesCallers,

		units:    map[intent.Path]bool{},
		groups:   map[intent.Path]bool{},
		clusters: map[intent.Path]bool{},
		touched:  map[intent.Path]bool{},
		listed:   map[*state.State]map[intent.Path]bool{old: {}, next: {}},
		hosts:    map[sharedHost]bool{},

		comparedOwners: map[string]map[intent.Path]bool{},
	}
}

// addChanges adds the units that are directly affected by the changes between old and next. A group's
// placements can change even if the group does not, through a cluster's labels or another group's apps.
func (f *finder) addChanges(old, next *state.State, changes []state.Change) {
	for _, c := range changes {
		if c.Path.Kind() == intent.KindCluster {
			f.touched[c.Path] = true
		}
	}
	changes = WithoutUnusedLabels(old, next, changes)

	var relabeled []state.Change
	for _, c := range changes {
		switch c.Path.Kind() {
		case intent.KindCluster:
			f.addCluster(old, next, c)
			if changesLabels(c) {
				relabeled = append(relabeled, c)
			}
		case intent.KindGroup:
			if c.Old == nil || c.New == nil {
				f.groups[c.Path] = true
			} else {
				f.addEditedGroup(old, next, c.Path)
			}
		case intent.KindExternalService, intent.KindIstioResource, intent.KindGeneratorResult, intent.KindDrainingRoute:
			f.units[c.Path] = true
		case intent.KindProject:
			f.addWildcardServices(next, c)
		case intent.KindGenerator:
			f.addGenerator(next, c)
		case intent.KindDeadline:
			for client := range next.ClientsUntil(cmp.Or(c.New, c.Old).DeadlineSpec().Until) {
				f.addCalled(client.Service())
			}
		case intent.KindKeySet:
			f.add(slices.Collect(next.ServicesWithKeySet(cmp.Or(c.New, c.Old).KeySetSpec().URI))...)
		case intent.KindClient, intent.KindClientRule:
			f.addCalled(c.Path.Service())
		default:
			if in := c.Path.Service(); in != "" {
				f.units[in] = true
			}
		}
	}
	if len(relabeled) > 0 { // one pass over all selectors
		f.addChoosers(topology.SelectingDifferently(old, relabeled...))
		f.addChoosers(topology.SelectingDifferently(next, relabeled...))
	}
	f.add(ServicesWithChangedPatterns(old, next, changes)...)
	if f.includesCallers { // a shared account affects only the policies on a service's own clusters
		f.addAppsSharingAccounts(old, next, changes)
	}
	for group := range f.groups {
		f.addGroup(old, next, group)
	}
}

// addCalled adds services that are affected through their clients.
func (f *finder) addCalled(services ...intent.Path) {
	if f.includesCallers {
		f.add(services...)
	}
}

// addDependents adds the units that depend on an affected unit, directly or through other units. For example,
// an intent mirrors calls to the affected service, a second intent generates the first intent's routes, and a
// third intent shares a host with the second.
func (f *finder) addDependents(old, next *state.State) {
	visited := map[intent.Path]bool{}
	for len(visited) < len(f.units) {
		for _, unit := range slices.Collect(maps.Keys(f.units)) {
			if visited[unit] {
				continue
			}
			visited[unit] = true

			for _, st := range []*state.State{old, next} {
				if o := st.Get(unit); o != nil {
					f.addDirectDependents(st, o)
				}
			}
			f.addServicesSharingCertificate(old, next, unit)
		}
	}
}

func (f *finder) add(units ...intent.Path) {
	for _, unit := range units {
		if unit != "" {
			f.units[unit] = true
		}
	}
}

func (f *finder) addObjects(units iter.Seq[*intent.Object]) {
	for unit := range units {
		f.units[unit.Path] = true
	}
}

// foundIn yields each unit that has been found so far, once for each State that contains it. Units that are
// added during the iteration are not yielded.
func (f *finder) foundIn(states []*state.State) iter.Seq2[*state.State, *intent.Object] {
	return func(yield func(*state.State, *intent.Object) bool) {
		for _, unit := range slices.Collect(maps.Keys(f.units)) {
			for _, st := range states {
				if o := st.Get(unit); o != nil && !yield(st, o) {
					return
				}
			}
		}
	}
}

// addCluster adds the units that depend on a cluster record, except for those that select the cluster by label.
func (f *finder) addCluster(old, next *state.State, c state.Change) {
	isReplaced := c.Old != nil && c.New != nil
	if c.ChangesShutOut() || (!isReplaced && topology.IsChosenByName(next, c.Path)) {
		f.addChoosers(topology.SelectingCluster(old, c.Path))
		f.addChoosers(topology.SelectingCluster(next, c.Path))
	}
	if isReplaced {
		if !changesOnlyMetadata(c) {
			f.clusters[c.Path] = true
		}
		f.add(rescopedServices(next, c)...)
	}
}

// addChoosers adds groups and IstioResources whose selected clusters may have changed.
func (f *finder) addChoosers(objects iter.Seq[*intent.Object]) {
	for o := range objects {
		if o.Kind() == intent.KindIstioResource {
			f.units[o.Path] = true
		} else {
			f.groups[o.Path] = true
		}
	}
}

// addGroup adds every unit that depends on a group's namespace or placements: the group
// itself, its intents, and the services of other groups that its apps call.
func (f *finder) addGroup(old, next *state.State, group intent.Path) {
	f.units[group] = true
	f.addGroupsInSameNamespace(old, next, group)
	for _, st := range []*state.State{old, next} {
		for _, kind := range plan.UnitKinds {
			for o := range st.List(kind, group) {
				f.units[o.Path] = true
			}
		}
		for client := range st.CrossGroupClients(group) {
			f.addCalled(client.Service())
		}
	}
}

// addEditedGroup adds the units that depend on the difference between two versions of a group.
func (f *finder) addEditedGroup(old, next *state.State, group intent.Path) {
	if old.Get(group) == nil || next.Get(group) == nil {
		f.groups[group] = true
		return
	}
	before, after := old.Get(group).GroupSpec(), next.Get(group).GroupSpec()
	if reflect.DeepEqual(before, after) {
		return
	}
	oldShared, oldApps := splitByApp(*before)
	newShared, newApps := splitByApp(*after)
	if !reflect.DeepEqual(oldShared, newShared) {
		f.groups[group] = true
		return
	}

	f.add(group)
	f.addGroupsInSameNamespace(old, next, group)
	for app, units := range unitsByApp(next, group) { // no need to check old: an intent that differs there has its own change
		if reflect.DeepEqual(oldApps[app], newApps[app]) {
			continue
		}
		for _, unit := range units {
			if unit.Group() == group {
				f.add(unit)
			} else {
				f.addCalled(unit)
			}
		}
	}
}

// appSettings holds the fields of a group that apply to one app.
type appSettings struct {
	placement intent.Placement
	account   string
	labels    map[string]string
}

// splitByApp separates the group-wide fields from the settings of each app.
func splitByApp(spec intent.GroupSpec) (shared intent.GroupSpec, apps map[string]appSettings) {
	apps = map[string]appSettings{}
	for app, account := range spec.ServiceAccounts {
		apps[app] = appSettings{account: account}
	}
	for app, labels := range spec.AppLabels {
		apps[app] = appSettings{account: spec.ServiceAccounts[app], labels: labels}
	}
	for _, p := range spec.Placements {
		apps[p.App] = appSettings{p, spec.ServiceAccounts[p.App], spec.AppLabels[p.App]}
	}
	spec.Placements = nil
	spec.ServiceAccounts = nil
	spec.AppLabels = nil
	return spec, apps
}

// unitsByApp returns, for each app in group, the units in which the app is the server or a caller.
func unitsByApp(st *state.State, group intent.Path) map[string][]intent.Path {
	units := map[string][]intent.Path{}
	add := func(app string, unit intent.Path) { units[app] = append(units[app], unit) }
	for o := range st.List(intent.KindService, group) {
		add(o.ServiceSpec().App, o.Path)
	}
	for o := range st.List(intent.KindExternalService, group) {
		add(o.ExternalServiceSpec().App, o.Path)
	}
	for o := range st.List(intent.KindClient, group) {
		if intent.ClientGroup(o) == group {
			add(o.ClientSpec().App, o.Path.Service())
		}
	}
	for client := range st.CrossGroupClients(group) {
		add(st.Get(client).ClientSpec().App, client.Service())
	}
	return units
}

// addDirectDependents adds the units whose plans read unit.
func (f *finder) addDirectDependents(st *state.State, unit *intent.Object) {
	for _, c := range topology.Conflicts(st, unit) { // the conflict may cause either unit to be omitted
		f.add(c.Other)
	}
	f.addRetainedServices(st, unit)

	switch unit.Kind() {
	case intent.KindService:
		f.addObjects(topology.ServicesWithSameName(st, unit))
		f.addObjects(topology.ServicesWithCommonPods(st, unit)) // their policies include each other's clients
		f.addServicesSharingHosts(st, unit)
		for rule := range topology.MirroredBy(st, unit.Path) { // the route depends on whether its callers can reach the mirror
			f.add(rule.Service())
		}
	case intent.KindExternalService:
		f.addObjects(topology.ExternalServicesWithSameHost(st, unit))
	case intent.KindIstioResource:
		f.add(topology.ServicesRoutedBy(st, unit)...) // the IstioResource overrides their own routes
	}
}

// addWaypointGroups adds the groups of affected units that start or stop needing a waypoint on any cluster.
func (f *finder) addWaypointGroups(old, next *state.State) {
	if !old.MayUseAmbient() && !next.MayUseAmbient() {
		return
	}
	waypoints := func(st *state.State, path intent.Path) map[intent.Path]string {
		out := map[intent.Path]string{}
		if unit := st.Get(path); unit != nil {
			for _, cluster := range plan.UnitClusters(st, unit) {
				if name := plan.UsedWaypoint(st, unit, st.Get(cluster)); name != "" {
					out[cluster] = name
				}
			}
		}
		return out
	}
	for _, unit := range slices.Collect(maps.Keys(f.units)) {
		if !f.units[unit.Group()] && !maps.Equal(waypoints(old, unit), waypoints(next, unit)) {
			f.add(unit.Group())
		}
	}
}

// addGenerator adds all of a generator's results if its priority has changed.
func (f *finder) addGenerator(next *state.State, c state.Change) {
	if c.Old == nil || c.New == nil || c.Old.GeneratorSpec().Priority == c.New.GeneratorSpec().Priority {
		return // any affected results appear as separate changes
	}
	for o := range next.List(intent.KindGeneratorResult, c.Path) {
		f.units[o.Path] = true
	}
}

// addCompetingResults adds the external generator results that contain objects that an affected unit may also
// produce.
func (f *finder) addCompetingResults(states ...*state.State) {
	if !slices.ContainsFunc(states, func(st *state.State) bool { return st.Len(intent.KindGeneratorResult) > 0 }) {
		return
	}
	for st, o := range f.foundIn(states) {
		f.add(slices.Collect(topology.ResultsCompetingWith(st, o))...)
	}
}
