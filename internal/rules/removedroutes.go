package rules

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// Beyond these limits, routes are removed immediately instead of draining, and the write's warnings list the
// callers that may fail.
const (
	maxDrainingRoutesOfPods = 32
	maxRetainedClusters     = 1000 // per list in a draining route
)

// retainRoutes creates draining routes for the routes that the command removes. The draining routes are stored for
// all clusters, and have no effect where a rollout still holds the routes.
func (tx *txn) retainRoutes(c Command, d *Decision) {
	if !tx.next.HasAcknowledgments("") {
		return
	}
	changes := tx.Changes()
	var all []*intent.DrainingRouteSpec
	switch {
	case d.Rollout != "":
		paths := append(state.ChangedPaths(changes), tx.next.Get(d.Rollout).RolloutSpec().Paths()...)
		all = findRemovedRoutes(d.Unreached, tx.next, d.Unreached.ChangesTo(tx.next, paths))
		for _, r := range all {
			r.Rollout = d.Rollout
		}
		// The changes to cluster records are not held.
		all = append(all, findRemovedRoutes(tx.base, d.Unreached, tx.base.ChangesTo(d.Unreached, paths))...)
	case c.Kind == ControlRollout, d.Reverted != "":
		rollout := cmp.Or(c.Control, &RolloutControl{Rollout: d.Reverted}).Rollout
		all = findRemovedRoutes(tx.base, tx.next, changes)
		progress := tx.base.Get(rollout).RolloutSpec().Progress
		for _, r := range all {
			r.Rollout = rollout
			r.Servers = slices.DeleteFunc(r.Servers, func(cluster intent.Path) bool { // these clusters never ran the app
				return !progress.HasReached(cluster.ClusterName()) &&
					!slices.Contains(topology.ClustersOfApp(tx.next, r.Pods.Group, r.Pods.App), cluster)
			})
		}
	default:
		all = findRemovedRoutes(tx.base, tx.next, changes)
	}

	for _, r := range all {
		earlier := slices.Collect(tx.next.Lookup(state.ByDrainingPods, r.Pods.Key()))
		if p := intent.DrainingRoutePath(tx.revision, r); len(earlier) < maxDrainingRoutesOfPods {
			tx.applyPut(intent.PutOp(p, r), tx.next.Get(p))
		}
	}
}

// findRemovedRoutes returns a draining route for each set of pods that loses routes between old and next, if a
// cluster that has acknowledged any configuration may be using those routes.
func findRemovedRoutes(old, next *state.State, changes []state.Change) (out []*intent.DrainingRouteSpec) {
	services, relabeled := servicesThatMayLoseRoutes(old, changes)
	isDone := map[intent.AppPods]bool{}
	for _, path := range slices.Sorted(maps.Keys(services)) {
		pods := topology.PodsOf(old, old.Get(path))
		if isDone[pods] || len(topology.ServicesOfPods(next, pods)) == 0 {
			continue
		}
		isDone[pods] = true
		r := &intent.DrainingRouteSpec{Pods: pods}
		addRemovedServers(r, old, next, relabeled)
		for _, before := range topology.ServicesOfPods(old, pods) {
			after := topology.Successor(next, old, before)
			if after != nil && topology.PodsOf(next, after) == pods && topology.IntentsOfService(old, before)[0] == before {
				addRemovedNames(r, old, next, before, after)
			}
		}
		if len(r.Servers)+len(r.Services) > 0 && slices.ContainsFunc(topology.DrainingRouteCallers(next, r), next.HasAcknowledgments) {
			out = append(out, r)
		}
	}
	return out
}

// servicesThatMayLoseRoutes returns the services in old whose names, subsets or clusters may be altered by
// changes, and the clusters whose labels change, in path order. It ignores new clusters, because they remove no
// routes.
func servicesThatMayLoseRoutes(old *state.State, changes []state.Change) (services map[intent.Path]bool, relabeled []intent.Path) {
	services = map[intent.Path]bool{}
	addGroup := func(group intent.Path) {
		for o := range old.List(intent.KindService, group) {
			services[o.Path] = true
		}
	}
	for _, c := range changes {
		switch kind := c.Path.Kind(); {
		case c.Old == nil:
		case kind == intent.KindService, kind == intent.KindRoute:
			services[c.Path.Service()] = true
		case c.New == nil:
		case kind == intent.KindGroup && !samePlacement(c.Old.GroupSpec(), c.New.GroupSpec()):
			addGroup(c.Path)
		case kind == intent.KindCluster && !maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels):
			relabeled = append(relabeled, c.Path)
			for o := range topology.SelectingDifferently(old, c) {
				addGroup(o.Path)
			}
		}
	}
	slices.Sort(relabeled)
	return services, relabeled
}

// addRemovedServers adds to r the clusters that the app is leaving, and the calling clusters that now run the
// app themselves.
func addRemovedServers(r *intent.DrainingRouteSpec, old, next *state.State, relabeled []intent.Path) {
	previous := topology.Placement(old, r.Pods.Group, r.Pods.App)
	current := topology.Placement(next, r.Pods.Group, r.Pods.App)
	candidates := relabeled
	if !reflect.DeepEqual(previous, current) {
		candidates = state.UniteClusters(old.SelectClusters(previous), next.SelectClusters(current))
	}
	var added []intent.Path
	for _, cluster := range candidates {
		before, after := old.Get(cluster), next.Get(cluster)
		if before == nil || after == nil {
			continue
		}
		switch ran, runs := old.Includes(previous, before), next.Includes(current, after); {
		case ran && !runs:
			r.Servers = append(r.Servers, cluster)
		case runs && !ran:
			added = append(added, cluster)
		}
	}
	for _, service := range topology.ServicesOfPods(old, r.Pods) {
		if len(added) > 0 && topology.VisibilityOf(old, service).Scope() == v1.ScopeDefault {
			for client := range old.List(intent.KindClient, service.Path) {
				r.Callers = state.UniteClusters(r.Callers, state.CommonClusters(added, topology.ClientClusters(old, client)))
			}
		}
	}
	if len(r.Callers) > 0 {
		all := old.SelectClusters(previous)
		for p := range old.Lookup(state.ByDrainingPods, r.Pods.Key()) { // the callers may not have received earlier moves either
			all = state.UniteClusters(all, topology.FormerServers(old, old.Get(p).DrainingRouteSpec()))
		}
		if len(all) > 0 && max(len(all), len(r.Callers)) <= maxRetainedClusters {
			r.Servers = slices.Clone(all)
		} else {
			r.Callers = nil
		}
	}
	if len(r.Servers) > maxRetainedClusters {
		r.Servers = nil
	}
}

// addRemovedNames adds to r the gateway host and the versions that a service loses when its intent changes from
// before to after.
func addRemovedNames(r *intent.DrainingRouteSpec, old, next *state.State, before, after *intent.Object) {
	spec := intent.MergeServiceSpecs(topology.IntentsOfService(next, after))
	service := intent.DrainingService{Name: spec.ServiceName}
	if host := old.GatewayHost(before); topology.CanDrainHost(next, after, host) {
		service.Host = host
	}
	known := subsetsOf(next, after)
	for _, subset := range subsetsOf(old, before) {
		if !slices.ContainsFunc(known, subset.Equal) {
			service.Subsets = append(service.Subsets, subset)
			known = append(known, subset)
		}
	}
	if service.Host != "" || len(service.Subsets) > 0 {
		r.Services = append(r.Services, service)
	}
}

// subsetsOf returns the versions of a service that callers may request from a gateway.
func subsetsOf(s *state.State, service *intent.Object) (out []intent.Subset) {
	for rule := range topology.RulesOfService(s, service) {
		for _, subset := range intent.SubsetsOf(rule.RouteSpec()) {
			if subset.Version != nil {
				out = append(out, intent.Subset{Version: subset.Version})
			}
		}
	}
	return out
}
