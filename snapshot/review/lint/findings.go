package lint

import (
	"context"
	"encoding/binary"
	"iter"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/analysis"
)

// Findings runs Istio's analyzers on each cluster's complete configuration and returns the findings. The
// analyzers check the objects that users and external generators wrote, so clusters without such objects have
// no findings. The parameter most limits the number of analyzed objects; clusters beyond the limit are only
// counted, in leftOut. Findings fails only if ctx is done.
func Findings(
	ctx context.Context,
	st *state.State,
	clusters []intent.Path,
	most int,
) (found map[intent.Path][]analysis.Finding, leftOut int, err error) {
	found = map[intent.Path][]analysis.Finding{}
	if st.Len(intent.KindIstioResource)+st.Len(intent.KindGeneratorResult) == 0 {
		return found, 0, nil
	}
	fleet := newFleet(st)
	classes := newUnitClasses(diff.New(st, st, nil), st)
	known := map[string][]analysis.Finding{} // clusters with the same objects share the work
	analyzed := 0
	for _, cluster := range clusters {
		if err := ctx.Err(); err != nil {
			return nil, 0, err
		}
		c := clusterChange{next: classes, record: st.Get(cluster), unchanged: fleet.unitsOf(cluster)}
		if !slices.ContainsFunc(c.unchanged, isWritten) {
			continue
		}
		key := c.key()
		findings, isKnown := known[key]
		if !isKnown && analyzed >= most {
			leftOut++
			continue
		}
		if !isKnown {
			objects := c.next.configsOf(c.unchanged, c.record)
			findings = analysis.Analyze(objects, false)
			known[key] = findings
			analyzed += len(objects)
		}
		found[cluster] = findings
	}
	return found, leftOut, nil
}

// maxAnalyzed limits the number of objects that are analyzed for one write, to keep writes fast. Once the limit
// is reached, the remaining clusters are skipped. The first cluster is always analyzed.
const maxAnalyzed = 5000

// addFindings adds the findings of Istio's analyzers that d introduces. The analyzers check the objects that
// users and external generators wrote, so only clusters with such objects are analyzed. It returns the number
// of clusters that were skipped because of [maxAnalyzed], and stops early if ctx is done.
func (w *writeWarnings) addFindings(ctx context.Context, d *diff.Diff) (skipped int) {
	old, next := d.Old, d.New
	if next.Len(intent.KindIstioResource)+next.Len(intent.KindGeneratorResult) == 0 {
		return 0
	}

	changed := slices.DeleteFunc(d.Units(), func(p intent.Path) bool { return isPolicy(old.Get(p)) && isPolicy(next.Get(p)) })
	related, areKnown := relatedUnits(old, next, changed)
	// If an IstioResource is affected on only some clusters, it must still be analyzed as an unchanged object
	// on the other clusters.
	areKnown = areKnown && !slices.ContainsFunc(changed, func(p intent.Path) bool { return isWritten(p) && old.Get(p) == next.Get(p) })
	areAllInputsKnown := areKnown && next.Len(intent.KindGeneratorResult) == 0
	if areAllInputsKnown && !slices.ContainsFunc(slices.Concat(changed, related), isWritten) {
		return 0
	}

	analyzed := 0
	known := map[string][]plan.Problem{} // clusters with the same objects share the work
	for _, c := range clusterChanges(d, changed, related) {
		if ctx.Err() != nil {
			break
		}
		if c.record == nil || !c.findUnchanged(w.fleet, areKnown) {
			continue
		}

		key := c.key()
		problems, isKnown := known[key]
		if !isKnown && analyzed >= maxAnalyzed {
			skipped++
			continue
		}
		if !isKnown {
			var size int
			problems, size = c.newProblems(w.canRead)
			known[key] = problems
			analyzed += size
		}
		w.add(problems, c.record.Path)
	}
	return skipped
}

// clusterChange holds the units that must be analyzed to find the effect of a change on one cluster.
type clusterChange struct {
	old, next         *unitClasses
	oldRecord, record *intent.Object // nil if the cluster is not in that State
	before, after     []intent.Path  // the changed units that the cluster has before and after the change
	unchanged         []intent.Path  // other units of the cluster, see findUnchanged
}

// key returns a cache key that is equal for clusters on which the analyzers would see the same objects.
func (c *clusterChange) key() string {
	key := make([]byte, 0, 256)
	add := func(classes *unitClasses, units []intent.Path, record *intent.Object) {
		for _, unit := range units {
			key = binary.AppendUvarint(key, uint64(classes.classOf(unit, record).ID))
		}
		key = append(key, 0)
	}
	add(c.old, c.before, c.oldRecord)
	add(c.next, c.after, c.record)
	add(c.next, c.unchanged, c.record)
	return string(key)
}

// unitClasses finds the classes of whole units in one of a Diff's States. It looks up each unit once for all clusters.
type unitClasses struct {
	diff   *diff.Diff
	state  *state.State
	byUnit map[intent.Path]*diff.Classifier
}

func newUnitClasses(d *diff.Diff, st *state.State) *unitClasses {
	return &unitClasses{d, st, map[intent.Path]*diff.Classifier{}}
}

func (u *unitClasses) classOf(unit intent.Path, cluster *intent.Object) *diff.Class {
	classifier := u.byUnit[unit]
	if classifier == nil {
		classifier = u.diff.Classifier(u.state, u.state.Get(unit), plan.AllParts)
		u.byUnit[unit] = classifier
	}
	return classifier.ClassOf(cluster)
}

// configsOf returns a cluster's objects for several units.
func (u *unitClasses) configsOf(units []intent.Path, cluster *intent.Object) (out []resource.Config) {
	for _, unit := range units {
		out = append(out, u.classOf(unit, cluster).Output().Configs...)
	}
	return out
}

// clusterChanges returns a clusterChange for each cluster that receives objects from the changed units, in path order.
func clusterChanges(d *diff.Diff, changed, related []intent.Path) []clusterChange {
	var before, after [][]intent.Path // parallel to changed
	for _, unit := range changed {
		before = append(before, d.RelatedClusters(d.Old, d.Old.Get(unit)))
		after = append(after, d.RelatedClusters(d.New, d.New.Get(unit)))
	}
	clusters := state.UniteClusters(slices.Concat(before, after)...)

	old, next := newUnitClasses(d, d.Old), newUnitClasses(d, d.New)
	oldRecords, records := d.Old.RecordsOf(clusters), d.New.RecordsOf(clusters)
	changes := make([]clusterChange, len(clusters))
	for i := range changes {
		changes[i] = clusterChange{old: old, next: next, oldRecord: oldRecords[i], record: records[i]}
	}

	for u, unit := range changed {
		for i := range indexesIn(clusters, before[u]) {
			changes[i].before = append(changes[i].before, unit)
		}
		for i := range indexesIn(clusters, after[u]) {
			changes[i].after = append(changes[i].after, unit)
		}
	}
	for _, unit := range related {
		for i := range indexesIn(clusters, plan.UnitClusters(d.New, d.New.Get(unit))) {
			changes[i].unchanged = append(changes[i].unchanged, unit)
		}
	}
	return changes
}

// indexesIn yields the index in all of each of clusters that all contains. Both lists must be in path order.
func indexesIn(all, clusters []intent.Path) iter.Seq[int] {
	return func(yield func(int) bool) {
		i := 0
		for _, cluster := range clusters {
			isFound := i < len(all) && all[i] == cluster // avoids most binary searches
			if !isFound {
				i, isFound = slices.BinarySearch(all, cluster)
			}
			if !isFound {
				continue
			}
			if !yield(i) {
				return
			}
			i++
		}
	}
}

// isWritten reports whether the unit's objects were written by a user or an external generator, and so may
// contain mistakes.
func isWritten(unit intent.Path) bool {
	return unit.Kind() == intent.KindIstioResource || unit.Kind() == intent.KindGeneratorResult
}

// isPolicy reports whether a unit is missing, or is an Istio resource that no analyzer compares with others.
func isPolicy(unit *intent.Object) bool {
	if unit == nil {
		return true
	}
	spec, ok := unit.Spec.(*intent.IstioResourceSpec)
	return ok && spec.Resource.Group() == resource.Types[resource.AuthorizationPolicy].Group
}

// maxRelated is the maximum number of related units to look up individually. Beyond that, it is cheaper to list
// each cluster's units.
const maxRelated = 200

// relatedUnits returns the units that the analyzers may compare with the units in changed. They include changed units, which
// may be unchanged on some clusters. areKnown is false if any unit could be related.
func relatedUnits(old, next *state.State, changed []intent.Path) (related []intent.Path, areKnown bool) {
	found := map[intent.Path]bool{}
	for _, st := range []*state.State{old, next} {
		for _, path := range changed {
			unit := st.Get(path)
			if unit == nil {
				continue
			}
			others, ok := topology.RelatedByHost(st, unit, maxRelated)
			for _, other := range others {
				if next.Get(other) != nil && other != path {
					found[other] = true
				}
			}
			if !ok || len(found) > maxRelated {
				return nil, false
			}
		}
	}
	return slices.Sorted(maps.Keys(found)), true
}

// findUnchanged sets c.unchanged to the units that are analyzed together with the changed units. It returns
// false if the cluster has no written objects (see isWritten).
//
// If hasRelated is true, the related units are used. Otherwise, if the change affects a written object, all of
// the cluster's units are used, because the object may refer to any of them. In the remaining case the written
// objects are sufficient: their references to other units appear broken both before and after the change, so
// they produce no new findings.
func (c *clusterChange) findUnchanged(f *fleet, hasRelated bool) bool {
	changesWritten := slices.ContainsFunc(c.after, isWritten)
	switch {
	case hasRelated:
	case changesWritten:
		c.unchanged = f.unitsOf(c.record.Path)
	default:
		for o := range topology.SelectingCluster(f.state, c.record.Path) {
			if isWritten(o.Path) {
				c.unchanged = append(c.unchanged, o.Path)
			}
		}
	}
	if f.state.Len(intent.KindGeneratorResult) > 0 {
		for o := range topology.GeneratorResults(f.state, c.record.Path) {
			c.unchanged = append(c.unchanged, o.Path)
		}
	}
	c.unchanged = sorted.Unique(c.unchanged)
	hasWritten := changesWritten || slices.ContainsFunc(c.unchanged, isWritten)
	c.unchanged = slices.DeleteFunc(c.unchanged, func(unit intent.Path) bool {
		_, isChanged := slices.BinarySearch(c.after, unit)
		return isChanged
	})
	return hasWritten
}

// A comparedPart is the identity and the encoded spec of an object.
type comparedPart struct{ kind, namespace, name, spec string }

// comparedParts returns the parts of configs that analyzers compare with other objects. Most changes affect
// only policies, which have no such parts.
func comparedParts(configs []resource.Config) []comparedPart {
	var out []comparedPart
	for i := range configs {
		if o := &configs[i]; o.Type.IsXDS() && o.Type.Group != resource.Types[resource.AuthorizationPolicy].Group {
			out = append(out, comparedPart{kind: o.Type.Kind, namespace: o.Namespace, name: o.Name, spec: resource.MustMarshal(o.Spec)})
		}
	}
	return out
}

// newProblems returns the findings that the change introduces, filtered by canRead, and the number of objects
// analyzed. All objects in a conflict have the same message, so it is returned only once, preferably for an
// intent that the change affects.
func (c *clusterChange) newProblems(canRead func(intent.Path) bool) (problems []plan.Problem, analyzed int) {
	previous, current := c.old.configsOf(c.before, c.oldRecord), c.next.configsOf(c.after, c.record)
	if slices.Equal(comparedParts(previous), comparedParts(current)) {
		return nil, 0
	}
	unchanged := slices.Clip(c.next.configsOf(c.unchanged, c.record)) // so that each append makes a copy
	before := func() []resource.Config { return append(unchanged, previous...) }
	after := append(unchanged, current...)
	canSee := func(origins ...intent.Path) bool {
		return canRead == nil || !slices.ContainsFunc(origins, func(p intent.Path) bool { return !canRead(p) })
	}
	places := map[string]int{} // each message's index in problems
	for _, f := range analysis.AnalyzeChange(before, after) {
		if len(f.Origins) == 0 { // something was not analyzed
			f.Origins = c.after
		}
		if len(f.Origins) == 0 || !canSee(f.Origins[0]) {
			continue
		}
		about := f.Origins[0]
		message := f.Code + ": " + f.For(canSee).Message
		i, isListed := places[message]
		switch {
		case !isListed:
			places[message] = len(problems)
			problems = append(problems, plan.Problem{Name: nameOfFinding(&f), Intent: about, Message: message})
		case slices.Contains(c.after, about.Document()) && !slices.Contains(c.after, problems[i].Intent.Document()):
			problems[i].Intent = about
		}
	}
	return problems, len(after)
}

func nameOfFinding(f *analysis.Finding) warning.Name {
	if f.Level == "Error" {
		return warning.IstioAnalysisError
	}
	return warning.IstioAnalysisWarning
}
