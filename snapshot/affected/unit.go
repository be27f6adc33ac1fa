package affected

import (
	"cmp"
	"iter"
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Units lists the units that changes between two Sets affect, in path order, and
// the clusters that were added, removed or changed.
func Units(old, next *state.Set, changes []state.Change) (units []intent.Path, touched map[intent.Path]bool) {
	f := newFinder(old, next, changes)
	for cluster := range f.clusters {
		f.add(plan.ClusterUnits(old, cluster)...)
		f.add(plan.ClusterUnits(next, cluster)...)
	}
	if len(f.clusters) > 0 { // An inbound's policies have the clients of all inbounds of its pods, in any cluster.
		f.addConflictingUnits(old, next)
		f.addRelatedUnits(old, next)
		f.addSidecarGroups(old, next)
	}
	f.addMirroringInbounds(old, next)
	f.addIngressNeighbors(old, next)
	f.addWaypointGroups(old, next)
	f.addClaimingResults(old, next)
	f.addRetentions(old, next)
	return slices.Sorted(maps.Keys(f.units)), f.touched
}

// ChangesOf returns the changes of all transactions. Some may be newer than the Set
// that is built, which only means that their units are generated twice.
func ChangesOf(transactions []state.Transaction) []state.Change {
	var out []state.Change
	for _, t := range transactions {
		out = append(out, t.Changes...)
	}
	return out
}

// A finder collects the units that have to be generated again after some changes.
type finder struct {
	units    map[intent.Path]bool
	groups   map[intent.Path]bool // all of whose units are affected
	clusters map[intent.Path]bool // whose records changed, so that all their units are affected
	touched  map[intent.Path]bool // clusters that were added, removed or changed

	owned map[string]map[intent.Path]bool // the clusters on which the owners of a namespace were compared
}

// newFinder finds the units that changes between two Sets affect directly. Placements can change without
// their group: by the labels of a cluster, or by another group's apps.
func newFinder(old, next *state.Set, changes []state.Change) finder {
	f := finder{units: map[intent.Path]bool{}, groups: map[intent.Path]bool{}, clusters: map[intent.Path]bool{}, touched: map[intent.Path]bool{}}
	f.owned = map[string]map[intent.Path]bool{}
	var labels []map[string]string
	for _, c := range changes {
		switch c.Path.Kind() {
		case intent.KindCluster:
			labels = append(labels, f.addCluster(old, next, c)...)
		case intent.KindGroup:
			if c.Old == nil || c.New == nil {
				f.groups[c.Path] = true
			} else {
				f.addEditedGroup(old, next, c.Path)
			}
		case intent.KindOutbound, intent.KindIstioResource, intent.KindGeneratorResult, intent.KindRetention:
			f.units[c.Path] = true
		case intent.KindProject:
			f.addWildcardInbounds(next, c)
		case intent.KindGenerator:
			f.addGenerator(next, c)
		case intent.KindKeySet:
			f.add(slices.Collect(next.InboundsWithKeySet(cmp.Or(c.New, c.Old).Spec.(*intent.KeySetSpec).URI))...)
		default:
			if in := c.Path.Inbound(); in != "" {
				f.units[in] = true
			}
		}
	}
	if len(labels) > 0 {
		f.addChoosers(old.SelectingByLabel(labels...))
		f.addChoosers(next.SelectingByLabel(labels...))
	}
	f.add(inboundsWithChangedPatterns(old, next, changes)...)
	for group := range f.groups {
		f.addGroup(old, next, group)
	}
	f.addConflictingUnits(old, next)
	f.addRoutedInbounds(old, next)
	f.addRetainedInbounds(old, next)
	f.addRelatedUnits(old, next)
	f.addSidecarGroups(old, next)
	return f
}

func (f *finder) add(units ...intent.Path) {
	for _, unit := range units {
		if unit != "" {
			f.units[unit] = true
		}
	}
}

// addCluster adds the units that depend on a cluster's record, except those that select it by its labels. If
// these have changed, it returns the old and the new ones, so that all selectors are read only once.
func (f *finder) addCluster(old, next *state.Set, c state.Change) (labels []map[string]string) {
	f.touched[c.Path] = true
	for _, o := range []*intent.Object{c.Old, c.New} {
		if o != nil {
			labels = append(labels, o.Metadata.Labels)
		}
	}
	isReplaced := c.Old != nil && c.New != nil
	if c.ChangesQuarantine() || !isReplaced && next.IsChosenByName(c.Path) {
		f.addChoosers(old.SelectingCluster(c.Path))
		f.addChoosers(next.SelectingCluster(c.Path))
	}
	if isReplaced {
		if !reflect.DeepEqual(c.Old.Spec, c.New.Spec) || c.ChangesQuarantine() {
			f.clusters[c.Path] = true
		}
		if maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels) {
			return nil
		}
		f.addScopedInbounds(next, c.Old, c.New)
		f.addScopedInbounds(next, c.New, c.Old)
	}
	return labels
}

// addChoosers adds groups and Istio resources whose clusters may have changed.
func (f *finder) addChoosers(objects iter.Seq[*intent.Object]) {
	for o := range objects {
		if o.Kind() == intent.KindIstioResource {
			f.units[o.Path] = true
		} else {
			f.groups[o.Path] = true
		}
	}
}

// addScopedInbounds adds the inbounds whose scope is a label that one version of a cluster's record has,
// and the other lacks or has with another value.
func (f *finder) addScopedInbounds(set *state.Set, one, other *intent.Object) {
	for key, value := range one.Metadata.Labels {
		if theirs, ok := other.Metadata.Labels[key]; !ok || theirs != value {
			f.add(slices.Collect(set.InboundsScopedByLabel(key))...)
		}
	}
}

// addGroup adds every unit that depends on a group's namespace or placements: the group
// itself, its intents, and the inbounds of other groups that its apps call.
func (f *finder) addGroup(old, next *state.Set, group intent.Path) {
	f.units[group] = true
	f.addGroupsInSameNamespace(old, next, group)
	for _, set := range []*state.Set{old, next} {
		for _, kind := range plan.UnitKinds {
			for o := range set.List(kind, group) {
				f.units[o.Path] = true
			}
		}
		for client := range set.CrossGroupClients(group) {
			f.units[client.Inbound()] = true
		}
	}
}

// addEditedGroup adds the units that depend on the difference between two versions of a group.
func (f *finder) addEditedGroup(old, next *state.Set, group intent.Path) {
	if old.Get(group) == nil || next.Get(group) == nil {
		f.groups[group] = true
		return
	}
	was, is := old.Get(group).Spec.(*intent.GroupSpec), next.Get(group).Spec.(*intent.GroupSpec)
	if reflect.DeepEqual(was, is) {
		return
	}
	oldShared, oldApps := splitByApp(*was)
	newShared, newApps := splitByApp(*is)
	if !reflect.DeepEqual(oldShared, newShared) {
		f.groups[group] = true
		return
	}

	f.add(group)
	f.addGroupsInSameNamespace(old, next, group)
	for app, units := range unitsByApp(next, group) { // an intent that differs in old has a change of its own
		if !reflect.DeepEqual(oldApps[app], newApps[app]) {
			f.add(units...)
		}
	}
}

// appSettings holds the fields of a group that apply to one app.
type appSettings struct {
	placement intent.Placement
	account   string
}

// splitByApp separates the group-wide fields from the settings of each app.
func splitByApp(spec intent.GroupSpec) (shared intent.GroupSpec, apps map[string]appSettings) {
	apps = map[string]appSettings{}
	for app, account := range spec.ServiceAccounts {
		apps[app] = appSettings{account: account}
	}
	for _, p := range spec.Placements {
		apps[p.App] = appSettings{p, spec.ServiceAccounts[p.App]}
	}
	spec.Placements, spec.ServiceAccounts = nil, nil
	return spec, apps
}

// unitsByApp returns the units in which each app of a group is the server or a caller.
func unitsByApp(set *state.Set, group intent.Path) map[string][]intent.Path {
	units := map[string][]intent.Path{}
	add := func(app string, unit intent.Path) { units[app] = append(units[app], unit) }
	for o := range set.List(intent.KindInbound, group) {
		add(o.Spec.(*intent.InboundSpec).App, o.Path)
	}
	for o := range set.List(intent.KindOutbound, group) {
		add(o.Spec.(*intent.OutboundSpec).App, o.Path)
	}
	for o := range set.List(intent.KindClient, group) {
		if intent.ClientGroup(o) == group {
			add(o.Spec.(*intent.ClientSpec).App, o.Path.Inbound())
		}
	}
	for client := range set.CrossGroupClients(group) {
		add(set.Get(client).Spec.(*intent.ClientSpec).App, client.Inbound())
	}
	return units
}

// addRelatedUnits adds the units that depend on each other: inbounds whose services have
// the same Kubernetes name, inbounds that select the same pods, and outbounds with the
// same host.
func (f *finder) addRelatedUnits(sets ...*state.Set) {
	for _, unit := range slices.Collect(maps.Keys(f.units)) {
		for _, set := range sets {
			o := set.Get(unit)
			if o == nil {
				continue
			}
			switch o.Kind() {
			case intent.KindInbound:
				for other := range set.InboundsWithSameService(o) {
					f.units[other.Path] = true
				}
				for other := range set.InboundsWithSamePods(o) {
					f.units[other.Path] = true
				}
			case intent.KindOutbound:
				for other := range set.OutboundsWithSameHost(o) {
					f.units[other.Path] = true
				}
			}
		}
	}
}

// addConflictingUnits adds the units that conflict with an affected unit, because they may be left out
// before or after the change.
func (f *finder) addConflictingUnits(sets ...*state.Set) {
	for _, unit := range slices.Collect(maps.Keys(f.units)) {
		for _, set := range sets {
			for _, c := range set.Conflicts(set.Get(unit)) {
				f.add(c.Other)
			}
		}
	}
}

// addRoutedInbounds adds the inbounds whose calls an affected Istio resource routes: their own
// routes give way to it.
func (f *finder) addRoutedInbounds(sets ...*state.Set) {
	for _, unit := range slices.Collect(maps.Keys(f.units)) {
		for _, set := range sets {
			if o := set.Get(unit); o != nil && o.Kind() == intent.KindIstioResource {
				f.add(set.InboundsRoutedBy(o)...)
			}
		}
	}
}

// addMirroringInbounds adds the inbounds that mirror calls to an affected one: their
// routes depend on whether their callers can reach it.
func (f *finder) addMirroringInbounds(sets ...*state.Set) {
	for _, unit := range slices.Collect(maps.Keys(f.units)) {
		for _, set := range sets {
			for rule := range set.MirroredBy(unit) {
				f.units[rule.Inbound()] = true
			}
		}
	}
}

// addWaypointGroups adds the groups of affected units that start or cease to need a waypoint somewhere.
func (f *finder) addWaypointGroups(old, next *state.Set) {
	if !old.MayUseAmbient() && !next.MayUseAmbient() {
		return
	}
	waypoints := func(set *state.Set, path intent.Path) map[intent.Path]string {
		out := map[intent.Path]string{}
		if unit := set.Get(path); unit != nil {
			for _, cluster := range plan.UnitClusters(set, unit) {
				if name := plan.WaypointOf(set, unit, set.Get(cluster)); name != "" {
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

// addGenerator adds all that a generator gave if its priority changes.
func (f *finder) addGenerator(next *state.Set, c state.Change) {
	if c.Old == nil || c.New == nil || c.Old.Spec.(*intent.GeneratorSpec).Priority == c.New.Spec.(*intent.GeneratorSpec).Priority {
		return // its results have changes of their own
	}
	for o := range next.List(intent.KindGeneratorResult, c.Path) {
		f.units[o.Path] = true
	}
}

// addClaimingResults adds the results of external generators with objects that may belong
// to an affected unit.
func (f *finder) addClaimingResults(sets ...*state.Set) {
	if !slices.ContainsFunc(sets, func(set *state.Set) bool { return set.Len(intent.KindGeneratorResult) > 0 }) {
		return
	}
	for _, unit := range slices.Collect(maps.Keys(f.units)) {
		for _, set := range sets {
			if o := set.Get(unit); o != nil {
				f.add(slices.Collect(set.ResultsClaiming(o))...)
			}
		}
	}
}
