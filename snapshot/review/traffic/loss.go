package traffic

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// maxLosses is the maximum number of sentences that [Losses] returns, not counting the final one that says
// there are more.
const maxLosses = 20

// A LossReport describes the destructive effects (losses) of a write.
type LossReport struct {
	Summary string        // what the losses amount to; "" if they are losses of protection or routes
	Effects []string      // one sentence for each loss
	Objects []intent.Path // confirming these objects covers all losses; nil if a loss is hidden from the user
}

// Lines returns the effects, followed by the flag that confirms them.
func (r LossReport) Lines() []string {
	if len(r.Objects) == 0 {
		return r.Effects
	}
	return append(slices.Clip(r.Effects), "to confirm by name: --confirm="+strings.Join(r.ObjectNames(), ","))
}

// ObjectNames returns the qualified names of r.Objects.
func (r LossReport) ObjectNames() (names []string) {
	for _, p := range r.Objects {
		names = append(names, document.QualifiedName(p))
	}
	return names
}

// Losses reports each way in which d removes protection from pods, displaces an intent through a conflict,
// breaks a declared call (see [LostCall]), closes a namespace, leaves a cluster without intents, or deletes a cluster that is in use.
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
		report.Objects = sortedKeys(found.objects)
	}
	return report, nil
}

// mayCauseLoss reports whether c can cause a loss. A new cluster has nothing to lose, and can cause a conflict
// on other clusters only through a shared DNS zone.
func mayCauseLoss(c state.Change) bool {
	return c.Path.Kind() != intent.KindCluster || c.Old != nil || c.New.ClusterSpec().DNS != nil
}

// A loss is a sentence without its list of clusters. If the loss is about pods or calls, the pods or callers
// are named between opening and closing.
type loss struct {
	opening   string
	namespace string // of the pods; "" if the loss is not about pods
	selector  string // of the pods, or "" for all; for calls, the caller
	closing   string
	isCall    bool
	about     intent.Path // the client or raw policy, if the loss is about only one of the pods' intents
}

// hiddenLoss stands for all losses that the user is not allowed to see.
var hiddenLoss = loss{opening: "intents that you are not allowed to read would stop taking effect"}

// losses collects the clusters of each loss.
type losses struct {
	canSee    func(cluster intent.Path, intents ...intent.Path) bool
	consented []intent.Path
	changed   map[intent.Path]bool // the objects that the write changes

	clusters map[loss][]intent.Path // in path order
	objects  map[intent.Path]bool   // the objects that still need confirmation
}

// record adds a loss on clusters, which must be sorted by path. subjects are the intents that the loss is
// about, and origins are the intents that its sentence may reveal.
func (l *losses) record(found loss, subjects, origins, clusters []intent.Path) {
	isHiddenOn := func(cluster intent.Path) bool { return !l.canSee(cluster, origins...) }
	if !l.canSee("", origins...) && slices.ContainsFunc(clusters, isHiddenOn) {
		// Confirmation by name does not apply, because it would let the writer probe for hidden names.
		l.clusters[hiddenLoss] = state.UniteClusters(l.clusters[hiddenLoss], clusters)
		return
	}

	if found.about != "" {
		subjects = []intent.Path{found.about}
		found.about = ""
	}
	subjects = l.withoutConsented(subjects)
	clusters = l.withoutConsented(clusters)
	if len(subjects) == 0 {
		return
	}
	l.clusters[found] = state.UniteClusters(l.clusters[found], clusters)

	if !slices.ContainsFunc(clusters, func(cluster intent.Path) bool { return !l.changed[cluster] }) {
		subjects = clusters // naming an intent would also cover the clusters that the write leaves alone
	}
	for _, p := range subjects {
		l.objects[p] = true
	}
}

func (l *losses) withoutConsented(paths []intent.Path) []intent.Path {
	return slices.DeleteFunc(slices.Clone(paths), func(p intent.Path) bool { return slices.ContainsFunc(l.consented, p.IsWithin) })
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

	calls, _ := LostCalls(ctx, d, func(p intent.Path) bool { return l.canSee("", p) }) // Losses checks ctx
	for _, change := range d.Changes {
		calls = append(calls, callsLostByMove(d.Old, d.New, change)...)
	}
	for _, call := range calls {
		unit := call.Declaration.Document()
		found := loss{opening: "calls from", selector: call.caller, closing: call.outcome, isCall: true}
		subjects := []intent.Path{unit}
		if slices.ContainsFunc(l.consented, call.Declaration.IsWithin) {
			subjects = nil
		} else if len(call.servers) > 0 && !l.changed[unit] {
			subjects = call.servers // naming the service would also confirm later mistakes
		}
		l.record(found, subjects, []intent.Path{call.Declaration}, keep(slices.Clone(call.clusters)))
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
			return !contains(had, cluster) || topology.IsLeftOut(c.old, previous, conflict.Part, cluster)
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
		for _, cluster := range withoutClusters(c.clustersOf(c.old, unit), c.clustersOf(c.next, unit)) {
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

// withoutClusters returns the elements of clusters that are not in others. Both lists must be sorted by path.
func withoutClusters(clusters, others []intent.Path) (out []intent.Path) {
	if slices.Equal(clusters, others) {
		return nil
	}
	for _, cluster := range clusters {
		for len(others) > 0 && others[0] < cluster {
			others = others[1:]
		}
		if len(others) == 0 || others[0] != cluster {
			out = append(out, cluster)
		}
	}
	return out
}

// sentences formats the losses. Pods or callers with the same loss on the same clusters share a sentence. Calls
// come last, so that a long list of them doesn't displace a loss of protection.
func (l *losses) sentences(old *state.State) (out []string) {
	order := slices.SortedFunc(maps.Keys(l.clusters), func(a, b loss) int {
		switch {
		case a.isCall && !b.isCall:
			return 1
		case b.isCall && !a.isCall:
			return -1
		}
		return cmp.Or(cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.opening, b.opening),
			cmp.Compare(a.closing, b.closing), cmp.Compare(a.selector, b.selector))
	})

	for len(order) > 0 {
		first := order[0]
		clusters := l.clusters[order[0]]
		var selectors []string
		order = slices.DeleteFunc(order, func(other loss) bool {
			isSame := other.opening == first.opening &&
				other.namespace == first.namespace &&
				other.closing == first.closing &&
				slices.Equal(l.clusters[other], clusters)
			if isSame {
				selectors = append(selectors, other.selector)
			}
			return isSame
		})

		switch {
		case len(clusters) == 0:
		case len(out) == maxLosses:
			return append(out, "more effects are not listed: run a dry run to see the full plan")
		case first == hiddenLoss:
			out = append(out, first.opening)
		case first.isCall:
			callers := joinWith(abbreviate(selectors, "apps"), " and ")
			out = append(out, "on "+topology.DescribeClusters(old, clusters)+": "+first.opening+" "+callers+first.closing)
		case first.namespace == "":
			out = append(out, "on "+topology.DescribeClusters(old, clusters)+": "+first.opening)
		default:
			affectedPods := describePods(first.namespace, selectors)
			out = append(out, "on "+topology.DescribeClusters(old, clusters)+": "+first.opening+" "+affectedPods+first.closing)
		}
	}
	return out
}

// describePods describes the pods in namespace that the sorted selectors match.
func describePods(namespace string, selectors []string) string {
	if selectors[0] == "" {
		return "the pods in " + namespace
	}
	return "the pods with " + joinWith(abbreviate(selectors, "labels"), " or ") + " in " + namespace
}

// abbreviate replaces the end of a long list with a count, such as "17 other labels".
func abbreviate(words []string, noun string) []string {
	const most = 4
	if len(words) <= most {
		return words
	}
	return append(words[:most-1:most-1], fmt.Sprint(len(words)-most+1, " other ", noun))
}
