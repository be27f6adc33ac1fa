package lint

import (
	"context"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A Warning is a problem of an intent.
type Warning struct {
	plan.Problem
	Clusters []intent.Path // the affected clusters; empty for a warning about the intent itself
}

// FirstWriteWarnings returns the complete [WriteWarnings] for a write that creates the objects of st at paths
// in an empty store, sorted by intent. unanalyzed is the number of clusters that Istio's analyzers skipped. It
// fails only if ctx is done.
func FirstWriteWarnings(ctx context.Context, st *state.State, paths []intent.Path) (warnings []Warning, unanalyzed int, err error) {
	empty := state.New()
	w, err := collectWarnings(ctx, diff.New(empty, st, empty.ChangesTo(st, paths)), nil)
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
