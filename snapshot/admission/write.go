package admission

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// ValidateChanges checks the objects that a change would generate with Istio's own validation, before the
// change is proposed. It returns the warnings for the response to the write, without those
// about intents that the writer can't read; a nil canRead means that the writer can read
// everything. The warnings include the new findings of Istio's analyzers.
// The error is an [intent.Error] of kind Invalid with Istio's message.
func ValidateChanges(old, next *state.Set, changes []state.Change, canRead func(intent.Path) bool) ([]string, error) {
	var paths []intent.Path
	for _, c := range changes {
		if c.Path.Kind() != intent.KindRetention {
			paths = append(paths, c.Path)
		}
	}
	warnings := newWriteWarnings(next, paths, canRead)
	isWritten := func(unit intent.Path) bool { // by the change itself; other units are only affected
		return slices.ContainsFunc(paths, func(p intent.Path) bool { return unit.IsWithin(plan.UnitOf(p)) })
	}
	units, _, clustersOf := affected.ChangedClusters(old, next, changes)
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
		if unit == nil {
			continue
		}
		unitWarnings := warnings.fleet.warnings(unit, clustersOf)
		if err := warnings.validateUnit(next, unit, clustersOf(next, unit), unitWarnings, isWritten(path)); err != nil {
			return nil, &UnitError{path, err}
		}
		warnings.add(unitWarnings)
	}
	warnings.add(unregisteredDomainWarnings(next, changes))
	warnings.add(retentionWarnings(next, changes))
	warnings.add(lostRouteWarnings(old, next, changes, units, clustersOf))
	slices.Sort(units)
	skipped := warnings.addFindings(old, next, units, clustersOf)
	lines := warnings.lines()
	if skipped > 0 {
		lines = append(lines, fmt.Sprintf("so much changes that Istio's analyzers have left out %d clusters: meshwright analyze shows the findings for them", skipped))
	}
	return lines, nil
}

// A UnitError is the refusal of a write for the objects of one unit.
type UnitError struct {
	Unit intent.Path
	error
}

// Unwrap returns the refusal.
func (e *UnitError) Unwrap() error { return e.error }

// validateUnit validates the objects of one unit. It adds the problems that some clusters
// have with the unit to the warnings, except those that unitWarnings already has. If the
// write changes the unit itself (isWritten), a field that the Istio release of a cluster
// does not know is an error. Otherwise it is only a warning, because the cause is a
// cluster's record or a related intent.
func (w *writeWarnings) validateUnit(set *state.Set, unit *intent.Object, clusters []intent.Path, unitWarnings []plan.Problem, isWritten bool) error {
	isIstioResource := unit.Kind() == intent.KindIstioResource
	isGeneratorResult := unit.Kind() == intent.KindGeneratorResult // a generator's objects must not prevent a write
	if isIstioResource {
		if err := validateIstioResource(set, unit); err != nil {
			return err
		}
	}
	for _, equal := range plan.VariantsOf(set, unit).Partition(set, clusters) {
		cluster := equal[0]
		if err := plan.ValidateAmbient(set, unit, set.Get(cluster)); err != nil {
			return err
		}
		resources, problems := generate.Configs(plan.Build(set, unit, set.Get(cluster)))
		for i := range resources {
			config := &resources[i]
			if isWritten && !isGeneratorResult {
				if err := check.ValidateRelease(config.Type, config.Spec, set.Get(cluster)); err != nil {
					return check.NewRefusal(config, unit, cluster, err)
				}
			}
			w.warnOfProposedReleases(set, unit, config, equal)
			if isIstioResource || isGeneratorResult {
				continue
			}
			if err := check.ValidateForCluster(config, unit, cluster); err != nil {
				return err
			}
		}
		w.add(slices.DeleteFunc(problems, func(p plan.Problem) bool { return slices.Contains(unitWarnings, p) }), equal...)
	}
	return nil
}

// CurrentWarnings returns the warnings for the response to a write that changes nothing:
// those about the written intents and everything below them. It leaves out warnings about
// intents that the writer can't read; a nil canRead means that the writer can read
// everything.
func CurrentWarnings(set *state.Set, canRead func(intent.Path) bool, paths ...intent.Path) []string {
	w := newWriteWarnings(set, paths, canRead)
	for _, p := range paths {
		w.add(Warnings(set, p))
	}
	return w.lines()
}

// maxWriteWarnings is the largest number of warnings in the response to one write.
const maxWriteWarnings = 100

// writeWarnings collects the warnings for the response to a write: those about the
// intents that it affects, and the problems that some clusters have with them.
type writeWarnings struct {
	fleet    *fleet                         // after the write
	about    intent.Path                    // contains all written intents; names in messages are relative to it
	canRead  func(intent.Path) bool         // nil: the writer can read everything
	clusters map[plan.Problem][]intent.Path // the clusters that have a problem; none for a warning about the intent itself
}

// newWriteWarnings returns an empty collection for a write of some intents.
func newWriteWarnings(next *state.Set, written []intent.Path, canRead func(intent.Path) bool) *writeWarnings {
	w := &writeWarnings{fleet: newFleet(next), canRead: canRead, clusters: map[plan.Problem][]intent.Path{}}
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
func (w *writeWarnings) add(list []plan.Problem, clusters ...intent.Path) {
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
	plan.SortProblems(problems)
	out := []string{}
	for i, p := range problems {
		if i == maxWriteWarnings {
			return append(out, fmt.Sprintf("and %d more: see the status of each intent", len(problems)-i))
		}
		name := plan.ShortName(p.Intent, w.about)
		if clusters := w.clusters[p]; len(clusters) > 0 {
			name += " on " + w.fleet.set.DescribeClusters(sorted.Unique(clusters))
		}
		out = append(out, name+": "+p.Message)
	}
	return out
}
