package guard

import (
	"context"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/effect"
)

// Losses reports each way in which d removes protection from pods, displaces an intent through a conflict,
// breaks a declared call (see [effect.LostCall]), closes a namespace, leaves a cluster without intents, or deletes a cluster that is in use.
//
// Pods are assumed to keep running wherever policies have selected them. A
// loss is omitted if its cluster, or every intent that it concerns, is at or below a path in consented.
// A call that is lost through the records of the clusters that served it is also omitted if these are in consented.
// Clusters for which a rollout holds other versions are also evaluated with those versions. The
// sentences name only the intents and clusters that canSee allows; a nil canSee allows all.
//
// Losses fails only if ctx is done.
func Losses(
	ctx context.Context,
	d *diff.Diff,
	consented []intent.Path,
	canSee func(cluster intent.Path, intents ...intent.Path) bool,
) (LossReport, error) {
	old := d.Old
	next := d.New
	changes := d.Changes
	if !slices.ContainsFunc(changes, mayCauseLoss) {
		return LossReport{}, nil
	}
	if canSee == nil {
		canSee = func(intent.Path, ...intent.Path) bool { return true }
	}
	found := &losses{
		canSee:    canSee,
		consented: consented,
		changed:   map[intent.Path]bool{},
		clusters:  map[loss][]intent.Path{},
		objects:   map[intent.Path]bool{},
	}
	for _, c := range changes {
		found.changed[c.Path] = true
	}
	found.add(ctx, d, func(intent.Path) bool { return true })
	for _, o := range old.ActiveRollouts() {
		// The losses of a rollout's own change were confirmed when it started, so ending it causes no further loss.
		if now := next.Untracked().Get(o.Path); state.IsActiveRollout(now) && (now != o || old.MayDependOn(o)) {
			found.add(ctx, d.WithHold(o.Path), func(cluster intent.Path) bool {
				return o.RolloutSpec().Progress.Holds(cluster.ClusterName())
			})
		}
	}
	if err := ctx.Err(); err != nil {
		return LossReport{}, err
	}
	report := LossReport{Effects: found.sentences(old)}
	if len(found.clusters[hiddenLoss]) == 0 {
		report.Objects = sorted.Keys(found.objects)
	}
	return report, nil
}

// mayCauseLoss reports whether c can cause a loss. A new cluster has nothing to lose, and can cause a conflict
// on other clusters only through a shared DNS zone.
func mayCauseLoss(c state.Change) bool {
	return c.Path.Kind() != intent.KindCluster || c.Old != nil || c.New.ClusterSpec().DNS != nil
}

// add adds the losses that d causes on the clusters for which counts returns true.
func (l *losses) add(ctx context.Context, d *diff.Diff, counts func(cluster intent.Path) bool) {
	var touched []intent.Path
	hasIntents := false
	for _, c := range affected.WithoutUnusedLabels(d.Old, d.New, d.Changes) {
		switch c.Path.Kind() {
		case intent.KindCluster:
			touched = append(touched, c.Path)
			harm := describeRecordLoss(d.Old, c)
			if harm != "" && counts(c.Path) && len(plan.ClusterUnits(d.Old, c.Path)) > 0 {
				l.record(loss{opening: harm}, []intent.Path{c.Path}, nil, []intent.Path{c.Path})
			}
		case intent.KindRollout, intent.KindDrainingRoute, intent.KindAgent, intent.KindJoinRequest, intent.KindFormerDomain,
			intent.KindDeadline:
		default:
			hasIntents = true
		}
	}
	slices.Sort(touched)
	units := d.Units()
	c := newPolicyDiff(d)
	if !hasIntents { // changing one cluster record can't remove protection from another cluster's pods
		c.only = touched
		for _, cluster := range touched {
			units = append(units, plan.ClusterUnits(d.Old, cluster)...)
		}
		units = sorted.Unique(units)
	}
	keep := func(clusters []intent.Path) []intent.Path {
		return slices.DeleteFunc(clusters, func(cluster intent.Path) bool {
			record := d.New.Get(cluster)
			return record == nil || record.IsShutOut() || !counts(cluster) // such a cluster keeps its last configuration
		})
	}
	for _, unit := range units {
		for found, clusters := range closureLosses(d.Old, d.New, unit) {
			l.record(found, []intent.Path{unit}, []intent.Path{unit}, keep(slices.Clone(clusters)))
		}
		for found, clusters := range scopeLosses(d.Old, d.New, unit, l.canSee) {
			l.record(found, []intent.Path{unit}, []intent.Path{unit}, keep(slices.Clone(clusters)))
		}
		for found, clusters := range originationLosses(d.Old, d.New, unit) {
			l.record(found, []intent.Path{unit}, []intent.Path{unit}, keep(clusters))
		}
		for found, clusters := range c.undeliveredParts(unit, touched, l.canSee) {
			l.record(found, []intent.Path{unit}, []intent.Path{unit}, keep(clusters))
		}
	}
	for _, t := range c.targets(units) {
		if ctx.Err() != nil {
			return
		}
		for _, class := range c.classesOf(t) {
			if groups := c.voidedClosings(t, class[0]); len(groups) > 0 {
				voided := loss{opening: "a policy would allow all calls to the undeclared pods in the closed namespace " + t.namespace}
				l.record(voided, groups, groups, keep(slices.Clone(class)))
			}
			if found, subjects, origins := c.compare(t, class[0]); len(found) > 0 {
				class = keep(class)
				for _, one := range found {
					l.record(one, subjects, origins, class)
				}
			}
		}
	}
	for unit, clusters := range c.emptiedClusters(units, l.canSee) {
		emptied := loss{opening: "no intents would remain"}
		if !l.canSee(clusters[0], intent.ProjectPath(v1.AllProjects)) {
			emptied.opening = "no intents that you can read would remain"
		}
		l.record(emptied, []intent.Path{unit}, []intent.Path{unit}, keep(clusters))
	}

	calls, _ := effect.LostCalls(ctx, d, func(p intent.Path) bool { return l.canSee("", p) }) // Losses checks ctx
	for _, change := range d.Changes {
		calls = append(calls, callsLostByMove(d.Old, d.New, change)...)
	}
	for _, call := range calls {
		unit := call.Declaration.Document()
		found := loss{opening: "calls from", selector: call.Caller, closing: call.Outcome, isCall: true}
		subjects := []intent.Path{unit}
		if slices.ContainsFunc(l.consented, call.Declaration.IsWithin) {
			subjects = nil
		} else if len(call.Servers) > 0 && !l.changed[unit] {
			subjects = call.Servers // naming the service would also confirm later mistakes
		}
		l.record(found, subjects, []intent.Path{call.Declaration}, keep(slices.Clone(call.Clusters)))
	}
}

// describeRecordLoss describes the harm that c, the change of a cluster record in st, does to that cluster apart
// from the changes to its objects. It returns "" if there is none.
func describeRecordLoss(st *state.State, c state.Change) string {
	switch {
	case c.Old == nil || c.Old.IsShutOut() || c.New.IsShutOut():
		return ""
	case c.New == nil:
		if c.Old.ClusterSpec().Planned || !slices.ContainsFunc(plan.ClusterUnits(st, c.Path), configuresPods) {
			return ""
		}
		return "the cluster is not retired, and would keep its last configuration without receiving updates or revocations: retire a cluster before you delete it"
	}
	return describeChannelLoss(st, c.Path, c.Old.ClusterSpec(), c.New.ClusterSpec())
}

// undeliveredParts returns the clusters that keep unit but can no longer use part of it, either because of a
// new conflict or because the record of a cluster in touched no longer supports ambient mode.
func (c *policyDiff) undeliveredParts(
	unit intent.Path,
	touched []intent.Path,
	canSee func(intent.Path, ...intent.Path) bool,
) map[loss][]intent.Path {
	previous, current := c.old.Get(unit), c.next.Get(unit)
	if previous == nil || current == nil {
		return nil
	}

	out := map[loss][]intent.Path{}
	for _, conflict := range topology.Conflicts(c.next, current) {
		if !conflict.IsLost || conflict.Part == topology.PolicyNamePart {
			continue
		}
		had := plan.UnitClusters(c.old, previous)
		affectsCallers := conflict.Part == topology.RoutingPart || conflict.Part == topology.ServicePart
		if unit.Kind() == intent.KindService && !affectsCallers {
			had = topology.ServerClusters(c.old, previous)
		}
		losing := slices.DeleteFunc(slices.Clone(conflict.Clusters), func(cluster intent.Path) bool {
			return !sorted.Contains(had, cluster) || topology.IsLeftOut(c.old, previous, conflict.Part, cluster)
		})

		other := "the cluster record"
		if conflict.Other != "" {
			other = "an intent that you are not allowed to read"
			if canSee("", conflict.Other) {
				other = document.Name(conflict.Other)
			}
		}
		found := loss{
			opening: fmt.Sprintf("%s of %s would conflict with %s, so %s would be omitted",
				conflict.Field(), document.Name(unit), other, conflict.Part),
		}
		out[found] = state.UniteClusters(out[found], losing)
	}

	if unit.Kind() != intent.KindGroup {
		return out
	}
	for _, cluster := range touched {
		before, after := c.old.Get(cluster), c.next.Get(cluster)
		wasEnforced := plan.Concerns(c.old, previous, before) && plan.ValidateAmbient(c.old, previous, before) == nil
		if !wasEnforced || !plan.Concerns(c.next, current, after) {
			continue
		}
		if plan.ValidateAmbient(c.next, current, after) != nil {
			found := loss{opening: "the ambient pods of " + document.Name(unit) + " would lose their policies, because of the cluster's delivery or Istio version"}
			out[found] = append(out[found], cluster)
		}
	}
	return out
}

// configuresPods is false for groups, because a namespace alone configures nothing, and for draining routes, because
// they expire automatically.
func configuresPods(unit intent.Path) bool {
	return unit.Kind() != intent.KindGroup && unit.Kind() != intent.KindDrainingRoute
}

// emptiedClusters returns the clusters that lose all of their units, keyed by each affected unit that they had.
//
// It ignores the units that the writer can't see, because the result would reveal them.
func (c *policyDiff) emptiedClusters(units []intent.Path, canSee func(intent.Path, ...intent.Path) bool) map[intent.Path][]intent.Path {
	out := map[intent.Path][]intent.Path{}
	isEmptied := map[intent.Path]bool{}
	var remaining *intent.Object // a unit of the previous cluster, which most others have as well
	hasUnits := func(cluster intent.Path) bool {
		hasRemaining := remaining != nil && plan.Concerns(c.next, remaining, c.next.Get(cluster))
		if hasRemaining && canSee(cluster, remaining.Path) {
			return true
		}
		for _, unit := range plan.ClusterUnits(c.next, cluster) {
			if configuresPods(unit) && canSee(cluster, unit) {
				remaining = c.next.Get(unit)
				return true
			}
		}
		return false
	}

	for _, unit := range units {
		if !configuresPods(unit) {
			continue
		}
		for _, cluster := range sorted.Without(c.clustersOf(c.old, unit), c.clustersOf(c.next, unit)) {
			if _, isKnown := isEmptied[cluster]; !isKnown {
				isEmptied[cluster] = !hasUnits(cluster)
			}
			if isEmptied[cluster] {
				out[unit] = append(out[unit], cluster)
			}
		}
	}
	return out
}
