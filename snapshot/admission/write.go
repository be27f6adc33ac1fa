package admission

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/budget"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// ValidateChanges checks the objects that a change would generate with Istio's own validation, before the
// change is proposed. The error is an [intent.Error] of kind Invalid with Istio's message. The warnings of
// the result leave out the intents that the writer can't read; a nil canRead means that the writer can read
// everything.
//
// It also refuses a change that exceeds the budget of a write, or the quota of one of some usages, which
// must be those of the old Set. It ends with the request of the Sets' meter.
func ValidateChanges(old, next *state.Set, changes []state.Change, canRead func(intent.Path) bool, usages ...*Usage) (valid *ValidWrite, err error) {
	err = WithinBudget(next, func() error {
		valid, err = validateChanges(old, next, changes, canRead, usages)
		return err
	})
	return valid, err
}

func validateChanges(old, next *state.Set, changes []state.Change, canRead func(intent.Path) bool, usages []*Usage) (*ValidWrite, error) {
	var paths []intent.Path
	newClusters := 0
	for _, c := range changes {
		if c.Path.Kind() == intent.KindCluster && c.Old == nil {
			newClusters++
		}
		if c.Path.Kind() != intent.KindRetention && !c.IsEviction { // the units of an evicted tenant are only affected
			paths = append(paths, c.Path)
		}
	}
	warnings := newWriteWarnings(next, paths, canRead)
	written := map[intent.Path]bool{}
	for _, p := range paths {
		written[plan.UnitOf(p)] = true
	}
	isWritten := func(unit intent.Path) bool { // by the change itself; other units are only affected
		for unit != "" && !written[unit] {
			unit = unit.Parent()
		}
		return unit != ""
	}
	accounts, generated := newAccounts(next, paths), map[intent.Path][]part{}
	units, touched, clustersOf := affected.ChangedClusters(old, next, changes)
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
		notices, err := accounts.spend(path, func(a *account) (err error) {
			unitWarnings := warnings.fleet.warnings(a.set, unit, clustersOf)
			clusters := clustersOf(a.set, unit)
			a.set.Meter().Charge(1000 * min(newClusters, len(clusters))) // each gets a snapshot of its own after the write
			generated[path], err = warnings.validateUnit(a, unit, clusters, unitWarnings, isWritten(path))
			warnings.add(unitWarnings)
			return err
		})
		if err != nil {
			return nil, &UnitError{path, err}
		}
		warnings.add(notices)
	}
	if len(touched) > 0 { // some units were not generated for all their clusters
		clear(generated)
	}
	for _, u := range usages {
		if err := u.checkWrite(old, accounts.own, changes, generated); err != nil {
			return nil, err
		}
	}
	warnings.add(unregisteredDomainWarnings(next, changes))
	warnings.add(retentionWarnings(next, changes))
	return &ValidWrite{old: old, next: next, changes: changes, units: units, clustersOf: clustersOf, warnings: warnings}, nil
}

// A ValidWrite is a change that has passed [ValidateChanges].
type ValidWrite struct {
	old, next  *state.Set
	changes    []state.Change
	units      []intent.Path // that it affects
	clustersOf affected.ClusterLister
	warnings   *writeWarnings
}

// Warnings returns the warnings for the response to the write, and may be called once. It charges a meter, which
// may be nil, for those about lost routes and for the new findings of Istio's analyzers. They depend on the intents
// of others, whose size must not refuse the write, so the end of that meter only adds a warning.
func (v *ValidWrite) Warnings(meter *budget.Meter) []string {
	v.analyze(meter)
	return v.warnings.lines()
}

func (v *ValidWrite) analyze(meter *budget.Meter) {
	old, next, w, skipped := v.old.WithMeter(meter), v.next.WithMeter(meter), v.warnings, 0
	w.fleet = newFleet(next)
	isComplete := meter.Try(func() {
		w.add(lostRouteWarnings(old, next, v.changes, v.units, v.clustersOf))
		slices.Sort(v.units)
		skipped = w.addFindings(old, next, v.units, v.clustersOf)
	})
	w.fleet = newFleet(next.WithMeter(nil))
	if !isComplete {
		w.gaps = append(w.gaps, "so much changes that the warnings about lost routes and those of Istio's analyzers are incomplete: meshwright analyze shows all findings")
	}
	if skipped > 0 {
		w.gaps = append(w.gaps, fmt.Sprintf("so much changes that Istio's analyzers have left out %d clusters: meshwright analyze shows the findings for them", skipped))
	}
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
// cluster's record or a related intent. It returns the sizes of the objects.
func (w *writeWarnings) validateUnit(a *account, unit *intent.Object, clusters []intent.Path, unitWarnings []plan.Problem, isWritten bool) (parts []part, err error) {
	set := a.set
	isIstioResource := unit.Kind() == intent.KindIstioResource
	isGeneratorResult := unit.Kind() == intent.KindGeneratorResult // a generator's objects must not prevent a write
	if isIstioResource {
		if err := validateIstioResource(set, unit); err != nil {
			return nil, err
		}
	}
	for _, equal := range plan.VariantsOf(set, unit).Partition(set, clusters) {
		cluster := equal[0]
		if err := plan.ValidateAmbient(set, unit, set.Get(cluster)); err != nil {
			return nil, err
		}
		resources, problems := generate.Configs(plan.Build(set, unit, set.Get(cluster)))
		parts = append(parts, newPart(equal, resources, problems))
		if err := a.add(unit.Path, parts[len(parts)-1]); err != nil {
			return nil, err
		}
		for i := range resources {
			config := &resources[i]
			if isWritten && !isGeneratorResult {
				if err := check.ValidateRelease(config.Type, config.Spec, set.Get(cluster)); err != nil {
					return nil, check.NewRefusal(config, unit, cluster, err)
				}
			}
			w.warnOfProposedReleases(set, unit, config, equal)
			if isIstioResource || isGeneratorResult {
				continue
			}
			check.ChargeValidation(set.Meter(), config)
			if err := check.ValidateForCluster(config, unit, cluster); err != nil {
				return nil, err
			}
		}
		set.Meter().Charge(len(problems) * (len(unitWarnings) + 4*len(equal)))
		w.add(slices.DeleteFunc(problems, func(p plan.Problem) bool { return slices.Contains(unitWarnings, p) }), equal...)
	}
	return parts, nil
}

// TooManyForWarnings replaces the warnings about some intents, if finding them exceeds the budget.
const TooManyForWarnings = "the intents are too many to list their warnings: see the status of each"

// CurrentWarnings returns the warnings for the response to a write that changes nothing:
// those about the written intents and everything below them. It leaves out warnings about
// intents that the writer can't read; a nil canRead means that the writer can read
// everything.
func CurrentWarnings(set *state.Set, canRead func(intent.Path) bool, paths ...intent.Path) []string {
	w := newWriteWarnings(set, paths, canRead)
	meter := set.Meter().Separate(WriteSteps(set))
	isComplete := meter.Try(func() { w.add(Warnings(set.WithMeter(meter), paths...)) })
	if !isComplete {
		return []string{TooManyForWarnings}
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
	gaps     []string                       // say which warnings may be missing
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
			out = append(out, fmt.Sprintf("and %d more: see the status of each intent", len(problems)-i))
			break
		}
		name := plan.ShortName(p.Intent, w.about)
		if clusters := w.clusters[p]; len(clusters) > 0 {
			name += " on " + w.fleet.set.DescribeClusters(sorted.Unique(clusters))
		}
		out = append(out, name+": "+p.Message)
	}
	return append(out, w.gaps...)
}
