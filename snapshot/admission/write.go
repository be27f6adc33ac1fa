package admission

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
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
// If ctx ends, the validation stops before the next service or cluster, and returns the error of ctx.
func ValidateChanges(ctx context.Context, old, next *state.Set, changes []state.Change, canRead func(intent.Path) bool) (*ValidWrite, error) {
	var paths []intent.Path
	for _, c := range changes {
		if c.Path.Kind() != intent.KindRetention {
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
	units, _, clustersOf := affected.ChangedClusters(old, next, changes)
	if err := validateAmbientCalls(old, next, paths, units, canRead); err != nil {
		return nil, err
	}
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
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		unitWarnings := warnings.fleet.warnings(unit, clustersOf)
		warnings.add(unitWarnings)
		if err := warnings.validateUnit(ctx, old, unit, clustersOf(next, unit), unitWarnings, isWritten(path)); err != nil {
			return nil, err
		}
	}
	warnings.add(unregisteredDomainWarnings(next, changes))
	warnings.add(renameWarnings(old, next, changes))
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

// Warnings returns the warnings for the response to the write, including lost routes and the new findings
// of Istio's analyzers. Call it only once. It fails only if ctx ends.
func (v *ValidWrite) Warnings(ctx context.Context) ([]string, error) {
	if err := v.analyze(ctx); err != nil {
		return nil, err
	}
	return v.warnings.lines(), nil
}

func (v *ValidWrite) analyze(ctx context.Context) error {
	v.warnings.add(lostRouteWarnings(ctx, v.old, v.next, v.changes, v.units, v.clustersOf))
	slices.Sort(v.units)
	v.warnings.unanalyzed = v.warnings.addFindings(ctx, v.old, v.next, v.units, v.clustersOf)
	return ctx.Err()
}

// validateUnit validates the objects of one unit. It adds the problems that some clusters
// have with the unit to the warnings, except those that unitWarnings already has. If the
// write changes the unit itself (isWritten), a field that the Istio release of a cluster
// does not know is an error. Otherwise it is only a warning, because the cause is a
// cluster's record or a related intent. The same holds for oversized objects and unsupported
// ambient pods, which also pass if the cluster had them before: they must not block a revocation.
func (w *writeWarnings) validateUnit(ctx context.Context, old *state.Set, unit *intent.Object, clusters []intent.Path, unitWarnings []plan.Problem, isWritten bool) error {
	set := w.fleet.set
	isIstioResource := unit.Kind() == intent.KindIstioResource
	isGeneratorResult := unit.Kind() == intent.KindGeneratorResult // a generator's objects must not prevent a write
	if isIstioResource {
		if err := validateIstioResource(set, unit); err != nil {
			return err
		}
	}
	for _, equal := range plan.VariantsOf(set, unit).Partition(set, clusters) {
		if err := ctx.Err(); err != nil {
			return err
		}
		cluster := equal[0]
		if err := plan.ValidateAmbient(set, unit, set.Get(cluster)); err != nil {
			contradictsItself := set.Get(cluster).Spec.(*intent.ClusterSpec).DataPlane.HasZtunnel()
			if (isWritten || contradictsItself) && !hasFault(old, unit.Path, cluster, plan.ValidateAmbient) {
				return err
			}
		}
		acceptsOversized := sync.OnceValue(func() bool { return !isWritten || hasFault(old, unit.Path, cluster, validateSizes) })
		resources, problems := generate.Configs(plan.Build(set, unit, set.Get(cluster)))
		for i := range resources {
			config := &resources[i]
			if isWritten && !isGeneratorResult {
				if err := check.ValidateRelease(config.Type, config.Spec, set.Get(cluster)); err != nil {
					return check.NewRefusal(config, unit, cluster, err)
				}
			}
			if isIstioResource || isGeneratorResult {
				continue
			}
			if check.ValidateSize(config) != nil && acceptsOversized() {
				continue // the problems report it
			}
			if err := check.ValidateForCluster(config, unit, cluster); err != nil {
				return err
			}
		}
		w.add(slices.DeleteFunc(problems, func(p plan.Problem) bool { return slices.Contains(unitWarnings, p) }), equal...)
	}
	return nil
}

// hasFault reports whether a cluster receives a unit in a Set, and the unit fails a validation there.
func hasFault(set *state.Set, unit, cluster intent.Path, validate func(set *state.Set, unit, cluster *intent.Object) error) bool {
	o, record := set.Get(unit), set.Get(cluster)
	return o != nil && plan.Concerns(set, o, record) && validate(set, o, record) != nil
}

// validateSizes runs [check.ValidateSize] for the objects of a unit on a cluster.
func validateSizes(set *state.Set, unit, cluster *intent.Object) error {
	configs, _ := generate.Configs(plan.Build(set, unit, cluster))
	for i := range configs {
		if err := check.ValidateSize(&configs[i]); err != nil {
			return err
		}
	}
	return nil
}

// CurrentWarnings returns the warnings for the response to a write that changes nothing:
// those about the written intents and everything below them. It leaves out warnings about
// intents that the writer can't read; a nil canRead means that the writer can read
// everything.
func CurrentWarnings(ctx context.Context, set *state.Set, canRead func(intent.Path) bool, paths ...intent.Path) ([]string, error) {
	found, err := Warnings(ctx, set, paths...)
	if err != nil {
		return nil, err
	}
	w := newWriteWarnings(set, paths, canRead)
	w.add(found)
	return w.lines(), nil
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

	unanalyzed int // the number of clusters that Istio's analyzers skipped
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
	if w.unanalyzed > 0 {
		out = append(out, fmt.Sprintf("so much changes that Istio's analyzers have left out %d clusters: meshwright analyze shows the findings for them", w.unanalyzed))
	}
	return out
}
