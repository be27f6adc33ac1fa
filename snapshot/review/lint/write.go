package lint

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// WriteWarnings returns the warnings for the response to a write, including lost routes and new findings of
// Istio's analyzers. It omits intents for which canRead returns false; a nil canRead allows all. It fails only
// if ctx is done.
func WriteWarnings(ctx context.Context, d *diff.Diff, canRead func(intent.Path) bool) ([]warning.Warning, error) {
	w, err := collectWarnings(ctx, d, canRead)
	if err != nil {
		return nil, err
	}
	return w.list(), nil
}

// A Warning is a problem of an intent.
type Warning struct {
	plan.Problem
	Clusters []intent.Path // the affected clusters; empty for a warning about the intent itself
}

// AllWriteWarnings returns the [WriteWarnings] for d without a limit, sorted by intent. unanalyzed is the number of
// clusters that Istio's analyzers skipped. It fails only if ctx is done.
func AllWriteWarnings(ctx context.Context, d *diff.Diff) (warnings []Warning, unanalyzed int, err error) {
	w, err := collectWarnings(ctx, d, nil)
	if err != nil {
		return nil, 0, err
	}
	problems := slices.Collect(maps.Keys(w.clusters))
	plan.SortProblems(problems)
	for _, p := range problems {
		warnings = append(warnings, Warning{p, sorted.Unique(w.clusters[p])})
	}
	return warnings, w.unanalyzed, nil
}

func collectWarnings(ctx context.Context, d *diff.Diff, canRead func(intent.Path) bool) (*writeWarnings, error) {
	written := slices.DeleteFunc(state.ChangedPaths(d.Changes), func(p intent.Path) bool { return p.Kind() == intent.KindDrainingRoute })
	w := newWriteWarnings(d.New, written, canRead)
	for _, path := range d.Units() {
		if unit := d.New.Get(path); unit != nil && ctx.Err() == nil {
			w.addUnit(d, unit)
		}
	}
	w.add(trustDomainWarnings(d.Old, d.Changes))
	w.add(renameWarnings(d.Old, d.New, d.Changes))
	w.add(protocolChangeWarnings(d.Changes))
	w.add(exposureWarnings(d.New, d.Changes))
	w.add(inheritedClientWarnings(d.New, d.Changes))
	w.add(endedClientWarnings(d.Old, d.New, d.Changes))
	w.add(drainingRouteWarnings(d.New, d.Changes))
	w.add(lostRouteWarnings(ctx, d))
	w.unanalyzed = w.addFindings(ctx, d)
	return w, ctx.Err()
}

// addUnit adds the warnings about unit, and any additional problems that the unit has on individual clusters.
func (w *writeWarnings) addUnit(d *diff.Diff, unit *intent.Object) {
	general := w.fleet.warnings(unit, d.RelatedClusters)
	w.add(general)
	w.add(oneTimeWarnings(d.Old, d.New, unit))
	changing := d.Clusters(d.New, unit)
	for class, clusters := range d.ChangeClassifier(d.New, unit).Partition(d.RelatedClusters(d.New, unit)) {
		notes := class.Notes()
		if notes.UsesAutoMTLS {
			w.addAutoMTLSWarning(d, unit, state.CommonClusters(clusters, changing))
		}
		problems := slices.Clone(notes.Problems)
		w.add(slices.DeleteFunc(problems, func(p plan.Problem) bool { return slices.Contains(general, p) }), clusters...)
	}
}

// CurrentWarnings returns the warnings for the response to a write that changes nothing:
// those about the written intents and everything below them. It leaves out warnings about
// intents that the writer can't read; a nil canRead means that the writer can read
// everything.
func CurrentWarnings(
	ctx context.Context,
	st *state.State,
	canRead func(intent.Path) bool,
	paths ...intent.Path,
) ([]warning.Warning, error) {
	found, err := Warnings(ctx, st, paths...)
	if err != nil {
		return nil, err
	}
	w := newWriteWarnings(st, paths, canRead)
	w.add(found)
	return w.list(), nil
}

// maxWriteWarnings is the largest number of warnings in the response to one write.
const maxWriteWarnings = 100

// writeWarnings collects the warnings for the response to a write: those about the
// intents that it affects, and the problems that some clusters have with them.
type writeWarnings struct {
	fleet    *fleet                         // after the write
	about    intent.Path                    // contains all written intents; names in messages are relative to it
	canRead  func(intent.Path) bool         // nil: the writer can read everything
	clusters map[plan.Problem][]intent.Path // the clusters that have each problem; empty for a warning about the intent itself

	unanalyzed int // the number of clusters that Istio's analyzers skipped
}

// newWriteWarnings returns an empty collection for a write to the paths in written.
func newWriteWarnings(next *state.State, written []intent.Path, canRead func(intent.Path) bool) *writeWarnings {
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

// add records the problems in list for clusters. If clusters is empty, the problems are warnings about the
// intents themselves.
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

// list returns the warnings, sorted by intent.
func (w *writeWarnings) list() []warning.Warning {
	problems := slices.Collect(maps.Keys(w.clusters))
	plan.SortProblems(problems)
	out := []warning.Warning{}
	for i, p := range problems {
		if i == maxWriteWarnings {
			out = append(out, warning.New(warning.WarningsOmitted, "",
				abbrev.More(len(problems)-i)+": see the status of each intent"))
			break
		}
		name := plan.ShortName(p.Intent, w.about)
		if w.hasNamesake(p.Intent) {
			name = document.Name(p.Intent)
		}
		if clusters := w.clusters[p]; len(clusters) > 0 {
			name += " on " + topology.DescribeClusters(w.fleet.state, sorted.Unique(clusters))
		}
		out = append(out, warning.New(p.Name, p.Intent, p.Message).WithSubject(name))
	}
	if w.unanalyzed > 0 {
		out = append(out, warning.New(warning.WarningsOmitted, "",
			fmt.Sprintf("the change is too large to analyze completely, so Istio's analyzers skipped %d clusters: run meshwright cluster analyze to see their findings",
				w.unanalyzed)))
	}
	return out
}

// hasNamesake reports whether the writer can read an intent in another project that has the same name as p.
func (w *writeWarnings) hasNamesake(p intent.Path) bool {
	if p.Group() == "" {
		return false
	}
	name := p[len(p.Group()):]
	own := p.Project()
	hidden := own // the last project that the writer may not read
	for group := range w.fleet.state.List(intent.KindGroup, "") {
		switch {
		case group.Path.IsWithin(own) || group.Path.IsWithin(hidden):
		case w.canRead != nil && !w.canRead(group.Path):
			hidden = group.Path.Project()
		case (name != "" || group.Path.Name() == p.Name()) && w.fleet.state.Get(group.Path+name) != nil:
			return true
		}
	}
	return false
}
