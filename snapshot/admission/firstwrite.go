package admission

import (
	"context"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/budget"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A Warning is a problem of an intent.
type Warning struct {
	plan.Problem
	Clusters []intent.Path // that have the problem; none for a warning about the intent itself
}

// FirstWriteWarnings returns all of [ValidWrite.Warnings] for a write that creates some objects of a Set in an
// empty store, in the order of their intents. The objects may be more than one transaction takes. The gaps are
// sentences about warnings that the budget has left out.
func FirstWriteWarnings(ctx context.Context, set *state.Set, paths []intent.Path) (warnings []Warning, gaps []string) {
	all := map[plan.Problem][]intent.Path{}
	for chunk := range slices.Chunk(paths, intent.MaxOps) {
		var changes []state.Change
		for _, p := range chunk {
			if o := set.Get(p); o != nil {
				changes = append(changes, state.Change{Path: p, New: o})
			}
		}
		meter := budget.New(ctx, WriteSteps(set))
		err := WithinBudget(set, func() error {
			valid, err := validateChanges(state.NewSet().WithMeter(meter), set.WithMeter(meter), changes, nil, nil)
			if err != nil {
				return err
			}
			valid.analyze(budget.New(ctx, WriteSteps(set)))
			for p, clusters := range valid.warnings.clusters {
				all[p] = append(all[p], clusters...)
			}
			gaps = append(gaps, valid.warnings.gaps...)
			return nil
		})
		if err != nil { // the same objects were accepted in smaller transactions
			gaps = append(gaps, TooManyForWarnings)
		}
	}
	problems := slices.Collect(maps.Keys(all))
	plan.SortProblems(problems)
	for _, p := range problems {
		warnings = append(warnings, Warning{p, sorted.Unique(all[p])})
	}
	return warnings, sorted.Unique(gaps)
}
