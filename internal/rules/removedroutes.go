package rules

import (
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// Beyond these limits routes go at once, and the warnings of the write say whose calls may fail.
const (
	maxRetentionsOfPods = 32
	maxRetainedClusters = 1000 // in each list of a retention
)

// retainRoutes makes the retentions for the routes that the command removes.
func (tx *txn) retainRoutes(c Command) {
	if !tx.next.HasAcknowledgments("") {
		return
	}
	var all []*intent.RetentionSpec
	changes := tx.Changes()
	if c.Kind != ControlRollout { // a rollout that succeeds has had its retentions from its start
		all = findRemovedRoutes(tx.base, tx.next, changes)
	}
	for _, change := range changes {
		if change.Path.Kind() == intent.KindRollout {
			all = append(all, tx.routesRemovedByRollout(change)...)
		}
	}
	for _, r := range all {
		earlier := slices.Collect(tx.next.Lookup(state.ByRetainedPods, r.Pods.Key()))
		if p := intent.RetentionPath(tx.revision, r); len(earlier) < maxRetentionsOfPods {
			tx.put(intent.Op{Path: p, Object: &intent.Object{Metadata: intent.Metadata{Name: p.Name()}, Spec: r}}, tx.next.Get(p))
		}
	}
}

// routesRemovedByRollout returns the retentions for a rollout that starts, or whose clusters lose some or all of its
// change. They are stored for all clusters, and add nothing where the routes exist anyway.
func (tx *txn) routesRemovedByRollout(c state.Change) (out []*intent.RetentionSpec) {
	var was, is intent.RolloutSpec
	if c.Old != nil {
		was = *c.Old.Spec.(*intent.RolloutSpec)
	}
	if c.New != nil {
		is = *c.New.Spec.(*intent.RolloutSpec)
	}
	switch phase := is.Progress.Phase; {
	case !state.IsActiveRollout(c.Old):
		if !state.IsActiveRollout(c.New) {
			return nil
		}
		stored := tx.Snapshot()
		staged := stored.WithRollout(c.New)
		out = findRemovedRoutes(stored, staged, stored.ChangesTo(staged, stored.RolloutPathsApart(staged)))
	case phase == waves.Succeeded || was.Progress.Phase == waves.RollingBack:
	case phase == waves.RollingBack || !reflect.DeepEqual(was.Ops, is.Ops):
		staged := tx.base.WithRollout(c.Old)
		out = findRemovedRoutes(staged, tx.next, staged.ChangesTo(tx.next, slices.Concat(staged.RolloutPathsApart(tx.base), state.ChangedPaths(tx.Changes()))))
		for _, r := range out { // the other clusters have never run the app
			r.Servers = slices.DeleteFunc(r.Servers, func(cluster intent.Path) bool {
				return !was.Progress.HasReached(cluster.ClusterName()) && !slices.Contains(tx.base.ClustersOfApp(r.Pods.Group, r.Pods.App), cluster)
			})
		}
	}
	for _, r := range out {
		r.Rollout = c.Path
	}
	return out
}

// findRemovedRoutes returns a retention for all pods to which changes between two Sets remove routes, if a
// cluster that has confirmed anything may use these.
func findRemovedRoutes(old, next *state.Set, changes []state.Change) (out []*intent.RetentionSpec) {
	inbounds, relabeled := inboundsThatMayLoseRoutes(old, changes)
	isDone := map[intent.AppPods]bool{}
	for _, path := range slices.Sorted(maps.Keys(inbounds)) {
		pods := old.PodsOf(old.Get(path))
		if isDone[pods] || len(next.InboundsOfPods(pods)) == 0 {
			continue
		}
		isDone[pods] = true
		r := &intent.RetentionSpec{Pods: pods}
		addRemovedServers(r, old, next, relabeled)
		for _, was := range old.InboundsOfPods(pods) {
			if is := next.Successor(old, was); is != nil && next.PodsOf(is) == pods && old.InboundsOfService(was)[0] == was {
				addRemovedNames(r, old, next, was, is)
			}
		}
		if len(r.Servers)+len(r.Services) > 0 && slices.ContainsFunc(next.RetentionCallers(r), next.HasAcknowledgments) {
			out = append(out, r)
		}
	}
	return out
}

// inboundsThatMayLoseRoutes returns the inbounds of a Set whose names, subsets or clusters some changes may
// alter, and the clusters that get other labels, in path order. A new cluster takes nothing away.
func inboundsThatMayLoseRoutes(old *state.Set, changes []state.Change) (inbounds map[intent.Path]bool, relabeled []intent.Path) {
	inbounds = map[intent.Path]bool{}
	addGroup := func(group intent.Path) {
		for o := range old.List(intent.KindInbound, group) {
			inbounds[o.Path] = true
		}
	}
	for _, c := range changes {
		switch kind := c.Path.Kind(); {
		case c.Old == nil:
		case kind == intent.KindInbound, kind == intent.KindRoutingRule:
			inbounds[c.Path.Inbound()] = true
		case c.New == nil:
		case kind == intent.KindGroup && !samePlacement(c.Old.Spec.(*intent.GroupSpec), c.New.Spec.(*intent.GroupSpec)):
			addGroup(c.Path)
		case kind == intent.KindCluster && !maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels):
			relabeled = append(relabeled, c.Path)
			for o := range old.SelectingByLabel(c.Old.Metadata.Labels, c.New.Metadata.Labels) {
				addGroup(o.Path)
			}
		}
	}
	slices.Sort(relabeled)
	return inbounds, relabeled
}

// addRemovedServers adds the clusters that the app leaves, and the callers that get an instance of their own.
func addRemovedServers(r *intent.RetentionSpec, old, next *state.Set, relabeled []intent.Path) {
	was, is := old.Placement(r.Pods.Group, r.Pods.App), next.Placement(r.Pods.Group, r.Pods.App)
	candidates := relabeled
	if !reflect.DeepEqual(was, is) {
		candidates = state.UniteClusters(old.SelectClusters(was), next.SelectClusters(is))
	}
	var added []intent.Path
	for _, cluster := range candidates {
		before, after := old.Get(cluster), next.Get(cluster)
		if before == nil || after == nil {
			continue
		}
		switch ran, runs := old.Includes(was, before), next.Includes(is, after); {
		case ran && !runs:
			r.Servers = append(r.Servers, cluster)
		case runs && !ran:
			added = append(added, cluster)
		}
	}
	for _, inbound := range old.InboundsOfPods(r.Pods) {
		if len(added) > 0 && old.Reach(inbound).Scope() == intent.ScopeDefault {
			for client := range old.List(intent.KindClient, inbound.Path) {
				r.Callers = state.UniteClusters(r.Callers, state.CommonClusters(added, old.ClientClusters(client)))
			}
		}
	}
	if len(r.Callers) > 0 {
		all := old.SelectClusters(was)
		for p := range old.Lookup(state.ByRetainedPods, r.Pods.Key()) { // the callers may lack earlier moves, too
			all = state.UniteClusters(all, old.FormerServers(old.Get(p).Spec.(*intent.RetentionSpec)))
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

// addRemovedNames adds the global name, the ports and the subsets that the service of an inbound loses.
func addRemovedNames(r *intent.RetentionSpec, old, next *state.Set, was, is *intent.Object) {
	spec := intent.ServiceSpec(next.InboundsOfService(is))
	service := intent.RetainedService{Name: spec.ServiceName}
	if host := old.Host(was); next.CanRetainHost(is, host) {
		service.Host = host
	}
	for _, port := range intent.ServiceSpec(old.InboundsOfService(was)).AllPorts() {
		if spec.CanRetainPort(port) {
			service.Ports = append(service.Ports, port)
		}
	}
	known := subsetsOf(next, is)
	for _, subset := range subsetsOf(old, was) {
		if !slices.ContainsFunc(known, subset.Equal) {
			service.Subsets, known = append(service.Subsets, subset), append(known, subset)
		}
	}
	if service.Host != "" || len(service.Ports)+len(service.Subsets) > 0 {
		r.Services = append(r.Services, service)
	}
}

// subsetsOf returns the subsets that callers of an inbound's service may ask for.
func subsetsOf(s *state.Set, inbound *intent.Object) []intent.Subset {
	spec := intent.ServiceSpec(s.InboundsOfService(inbound))
	hasWeights := spec.HasLocality() && spec.TrafficPolicy.Locality.Mode == "weighted"
	out := (&intent.RoutingRuleSpec{}).Subsets(hasWeights)
	for rule := range s.RulesOfService(inbound) {
		out = append(out, rule.Spec.(*intent.RoutingRuleSpec).Subsets(hasWeights)...)
	}
	return out
}
