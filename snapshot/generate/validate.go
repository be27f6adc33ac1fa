package generate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/check/analysis"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ValidateChanges checks what a change would generate with Istio's own validation, before the
// change is proposed. It returns the warnings for the response to the write, without those
// about intents that the writer can't read; a nil canRead means that the writer can read
// everything. The warnings include what Istio's analyzers find that they did not find before. The error is an [intent.Error] of kind Invalid with Istio's message.
func ValidateChanges(old, next *intent.Set, changes []intent.Change, canRead func(intent.Path) bool) ([]string, error) {
	var paths []intent.Path
	for _, c := range changes {
		paths = append(paths, c.Path)
	}
	warnings := newWriteWarnings(paths, canRead)
	isWritten := func(unit intent.Path) bool { // by the change itself; other units are only affected
		return slices.ContainsFunc(paths, func(p intent.Path) bool { return unit.IsWithin(UnitOf(p)) })
	}
	units, touched := UnitsAffectedBy(old, next, changes)
	clustersOf := ChangedClusters(old, next, touched)
	rank := func(p intent.Path) int {
		if p.Kind() == intent.KindIstioResource {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(units, func(a, b intent.Path) int { // first Istio resources, because Sidecars are generated from them
		return cmp.Compare(rank(a), rank(b))
	})
	for _, path := range units {
		unit := next.Get(path)
		unitWarnings := liftedRestrictionWarnings(old, next, path)
		if unit != nil {
			unitWarnings = append(UnitWarnings(next, unit), unitWarnings...)
			if err := warnings.validateUnit(next, unit, clustersOf(next, unit), unitWarnings, isWritten(path)); err != nil {
				return nil, err
			}
		}
		warnings.add(unitWarnings)
	}
	slices.Sort(units)
	skipped := warnings.addFindings(old, next, units, clustersOf)
	lines := warnings.lines()
	if skipped > 0 {
		lines = append(lines, fmt.Sprintf("so much changes that Istio's analyzers have left out %d clusters: meshwright analyze tells what they find there", skipped))
	}
	return lines, nil
}

// validateUnit validates the objects of one unit. It adds the problems that some clusters
// have with the unit to the warnings, except those that unitWarnings already has. If the
// write changes the unit itself (isWritten), a field that the Istio release of a cluster
// does not know is an error. Otherwise it is only a warning, because the cause is a
// cluster's record or a related intent.
func (w *writeWarnings) validateUnit(set *intent.Set, unit *intent.Object, clusters []intent.Path, unitWarnings []resource.Problem, isWritten bool) error {
	isIstioResource := unit.Kind() == intent.KindIstioResource
	isGeneratorResult := unit.Kind() == intent.KindGeneratorResult // what a generator gives must not prevent a write
	if isIstioResource {
		if err := validateIstioResource(set, unit); err != nil {
			return err
		}
	}
	variantOf, known := VariantsOf(set, unit), map[Variant][]resource.Problem{}
	for _, cluster := range clusters {
		variant := variantOf(set.Get(cluster))
		if problems, isKnown := known[variant]; isKnown {
			if len(problems) > 0 {
				w.add(problems, cluster.ClusterName())
			}
			continue
		}
		if err := validateAmbient(set, unit, set.Get(cluster)); err != nil {
			return err
		}
		resources, problems := Configs(set, unit, set.Get(cluster))
		for i := range resources {
			resource := &resources[i]
			if isWritten && !isGeneratorResult {
				if err := check.ValidateRelease(resource.Type, resource.Spec, set.Get(cluster)); err != nil {
					return check.NewRefusal(resource, unit, cluster, err)
				}
			}
			if isIstioResource || isGeneratorResult {
				continue
			}
			if err := check.ValidateForCluster(resource, unit, cluster); err != nil {
				return err
			}
		}
		known[variant] = slices.DeleteFunc(problems, func(p resource.Problem) bool { return slices.Contains(unitWarnings, p) })
		w.add(known[variant], cluster.ClusterName())
	}
	return nil
}

// maxWriteWarnings is the largest number of warnings in the response to one write.
const maxWriteWarnings = 100

// writeWarnings collects the warnings for the response to a write: those about the
// intents that it affects, and the problems that some clusters have with them.
type writeWarnings struct {
	about    intent.Path                   // contains all written intents; names in messages are relative to it
	canRead  func(intent.Path) bool        // nil: the writer can read everything
	clusters map[resource.Problem][]string // the clusters that have a problem; none for a warning about the intent itself
}

// newWriteWarnings returns an empty collection for a write of some intents.
func newWriteWarnings(written []intent.Path, canRead func(intent.Path) bool) *writeWarnings {
	w := &writeWarnings{canRead: canRead, clusters: map[resource.Problem][]string{}}
	for i, p := range written {
		if i == 0 {
			w.about = p
		}
		for w.about != "" && !p.IsWithin(w.about) {
			w.about = w.about.Parent()
		}
	}
	return w
}

// add adds the problems of some clusters or, without clusters, warnings about intents.
func (w *writeWarnings) add(list []resource.Problem, clusters ...string) {
	for _, p := range list {
		if w.canRead != nil {
			if !w.canRead(p.Intent) {
				continue
			}
			p = p.For(w.canRead)
		}
		w.clusters[p] = append(w.clusters[p], clusters...)
	}
}

// lines returns the warnings in the order of their intents.
func (w *writeWarnings) lines() []string {
	problems := slices.Collect(maps.Keys(w.clusters))
	resource.SortProblems(problems)
	out := []string{}
	for i, p := range problems {
		if i == maxWriteWarnings {
			return append(out, fmt.Sprintf("and %d more: see the status of each intent", len(problems)-i))
		}
		name := resource.ShortName(p.Intent, w.about)
		if clusters := w.clusters[p]; len(clusters) > 0 {
			name += " on " + clusterList(sortedUnique(clusters))
		}
		out = append(out, name+": "+p.Message)
	}
	return out
}

// CurrentWarnings returns the warnings for the response to a write that changes nothing:
// those about the written intents and everything below them. It leaves out warnings about
// intents that the writer can't read; a nil canRead means that the writer can read
// everything.
func CurrentWarnings(set *intent.Set, canRead func(intent.Path) bool, paths ...intent.Path) []string {
	w := newWriteWarnings(paths, canRead)
	for _, p := range paths {
		w.add(Warnings(set, p))
	}
	return w.lines()
}

// Findings returns what Istio's analyzers find in all objects that each cluster gets. They judge
// the objects that people and external generators wrote, so clusters without such objects have no
// findings. When most objects have been analyzed, the other clusters are left out, and counted.
func Findings(set *intent.Set, clusters []intent.Path, most int) (found map[intent.Path][]analysis.Finding, leftOut int) {
	found = map[intent.Path][]analysis.Finding{}
	keys, known := newChangeKeys(), map[int][]analysis.Finding{} // clusters with the same objects share the work
	analyzed := 0
	for _, cluster := range clusters {
		c := clusterChange{old: set, next: set, cluster: cluster, unchanged: ClusterUnits(set, cluster)}
		if !slices.ContainsFunc(c.unchanged, isWritten) {
			continue
		}
		key := keys.of(&c)
		findings, isKnown := known[key]
		if !isKnown && analyzed >= most {
			leftOut++
			continue
		}
		if !isKnown {
			objects := configsOf(set, c.unchanged, cluster)
			findings = analysis.Analyze(objects, false)
			known[key], analyzed = findings, analyzed+len(objects)
		}
		found[cluster] = findings
	}
	return found, leftOut
}

// configsOf returns the objects of several units for one cluster.
func configsOf(set *intent.Set, units []intent.Path, cluster intent.Path) []resource.Config {
	var out []resource.Config
	for _, unit := range units {
		configs, _ := Configs(set, set.Get(unit), set.Get(cluster))
		out = append(out, configs...)
	}
	return out
}

// maxAnalyzed bounds how many objects a write may have analyzed, so that it does not take long.
// When as many have been, the other clusters are left out. The first cluster never is.
const maxAnalyzed = 5000

// addFindings adds what Istio's analyzers find after a change of some units, and did not find
// before it. They judge the objects that people and external generators wrote, so only clusters
// with such objects are analyzed. It returns how many were left out because of [maxAnalyzed].
func (w *writeWarnings) addFindings(old, next *intent.Set, changed []intent.Path, clustersOf ClusterLister) (skipped int) {
	if next.Len(intent.KindIstioResource)+next.Len(intent.KindGeneratorResult) == 0 {
		return 0
	}
	analyzed := 0
	keys, known := newChangeKeys(), map[int][]resource.Problem{} // clusters with the same objects share the work
	changed = slices.DeleteFunc(changed, func(p intent.Path) bool { return isPolicy(old.Get(p)) && isPolicy(next.Get(p)) })
	related, areKnown := relatedUnits(old, next, changed)
	// An Istio resource that is affected on some clusters only is still among the objects of the others.
	areKnown = areKnown && !slices.ContainsFunc(changed, func(p intent.Path) bool { return isWritten(p) && old.Get(p) == next.Get(p) })
	if areKnown && next.Len(intent.KindGeneratorResult) == 0 && !slices.ContainsFunc(slices.Concat(changed, related), isWritten) {
		return 0
	}
	changes := clusterChanges(old, next, changed, related, clustersOf)
	for _, cluster := range slices.Sorted(maps.Keys(changes)) {
		c := changes[cluster]
		if next.Get(cluster) == nil || !c.findUnchanged(areKnown) {
			continue
		}
		key := keys.of(c)
		problems, isKnown := known[key]
		if !isKnown && analyzed >= maxAnalyzed {
			skipped++
			continue
		}
		if !isKnown {
			var size int
			problems, size = c.newProblems(w.canRead)
			known[key], analyzed = problems, analyzed+size
		}
		w.add(problems, cluster.ClusterName())
	}
	return skipped
}

// clusterChange is what has to be analyzed to find what a change means for one cluster.
type clusterChange struct {
	old, next     *intent.Set
	cluster       intent.Path
	before, after []intent.Path // the changed units that the cluster has before and after the change
	unchanged     []intent.Path // other units of the cluster, see findUnchanged
}

// clusterChanges returns the changes of all clusters that get objects of some units.
func clusterChanges(old, next *intent.Set, changed, related []intent.Path, clustersOf ClusterLister) map[intent.Path]*clusterChange {
	out := map[intent.Path]*clusterChange{}
	each := func(set *intent.Set, add func(c *clusterChange, unit intent.Path)) {
		for _, unit := range changed {
			o := set.Get(unit)
			if o == nil {
				continue
			}
			for _, cluster := range clustersOf(set, o) {
				if out[cluster] == nil {
					out[cluster] = &clusterChange{old: old, next: next, cluster: cluster}
				}
				add(out[cluster], unit)
			}
		}
	}
	each(old, func(c *clusterChange, unit intent.Path) { c.before = append(c.before, unit) })
	each(next, func(c *clusterChange, unit intent.Path) { c.after = append(c.after, unit) })
	for _, unit := range related {
		for _, cluster := range UnitClusters(next, next.Get(unit)) {
			if c := out[cluster]; c != nil {
				c.unchanged = append(c.unchanged, unit)
			}
		}
	}
	return out
}

// isWritten reports whether somebody wrote the objects of a unit, so that they may be wrong.
func isWritten(unit intent.Path) bool {
	return unit.Kind() == intent.KindIstioResource || unit.Kind() == intent.KindGeneratorResult
}

// findUnchanged finds the units that are analyzed together with the changed ones. It returns
// false if the cluster has no written objects.
//
// They are the related units, if these are known. If not, and the change concerns a written object, they are
// all units of the cluster: the object may refer to any of them. Otherwise it is enough to take the written
// objects. What these miss of other units is then missing before and after the change, and so is
// nothing new.
func (c *clusterChange) findUnchanged(hasRelated bool) bool {
	changesWritten := slices.ContainsFunc(c.after, isWritten)
	switch {
	case hasRelated:
	case changesWritten:
		c.unchanged = ClusterUnits(c.next, c.cluster)
	default:
		for o := range c.next.SelectingCluster(c.cluster) {
			if isWritten(o.Path) {
				c.unchanged = append(c.unchanged, o.Path)
			}
		}
	}
	for o := range c.next.GeneratorResults(c.cluster) {
		c.unchanged = append(c.unchanged, o.Path)
	}
	c.unchanged = sortedUnique(c.unchanged)
	hasWritten := changesWritten || slices.ContainsFunc(c.unchanged, isWritten)
	c.unchanged = slices.DeleteFunc(c.unchanged, func(unit intent.Path) bool {
		_, isChanged := slices.BinarySearch(c.after, unit)
		return isChanged
	})
	return hasWritten
}

// comparedParts returns the parts of objects that analyzers compare with other objects. Most
// changes are of policies, which have none.
func comparedParts(configs []resource.Config) []string {
	var out []string
	for i := range configs {
		if o := &configs[i]; o.Type.IsXDS() && o.Type.Group != resource.Types[resource.AuthorizationPolicy].Group {
			out = append(out, o.Type.Kind+"\x00"+o.Namespace+"\x00"+o.Name+"\x00"+resource.MustMarshal(o.Spec))
		}
	}
	return out
}

// newProblems returns what is found only after the change, for a reader, and how many objects
// were analyzed. All parties to a conflict have the same message. It is returned once, if
// possible for an intent that the change concerns.
func (c *clusterChange) newProblems(canRead func(intent.Path) bool) (problems []resource.Problem, analyzed int) {
	was, is := configsOf(c.old, c.before, c.cluster), configsOf(c.next, c.after, c.cluster)
	if slices.Equal(comparedParts(was), comparedParts(is)) {
		return nil, 0
	}
	unchanged := slices.Clip(configsOf(c.next, c.unchanged, c.cluster)) // so that each append makes a copy
	before := func() []resource.Config { return append(unchanged, was...) }
	after := append(unchanged, is...)
	canSee := func(origins ...intent.Path) bool {
		return canRead == nil || !slices.ContainsFunc(origins, func(p intent.Path) bool { return !canRead(p) })
	}
	told := map[string]int{} // the place of each message in problems
	for _, f := range analysis.AnalyzeChange(before, after) {
		if len(f.Origins) == 0 { // something was not analyzed
			f.Origins = c.after
		}
		if len(f.Origins) == 0 || !canSee(f.Origins[0]) {
			continue
		}
		about := f.Origins[0]
		message := f.Code + ": " + f.For(canSee).Message
		i, isTold := told[message]
		switch {
		case !isTold:
			told[message] = len(problems)
			problems = append(problems, resource.Problem{Intent: about, Message: message})
		case slices.Contains(c.after, UnitOf(about)) && !slices.Contains(c.after, UnitOf(problems[i].Intent)):
			problems[i].Intent = about
		}
	}
	return problems, len(after)
}
