package pipeline

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// Consent specifies which losses of authorization policies or routes a write's author has confirmed.
type Consent struct {
	ToAll     bool
	ToObjects []intent.Path // see [traffic.Losses]; a restore needs ToAll

	// IsImplied turns all losses into warnings. It is for requests that only delete explicitly named objects,
	// and for EMCO's clients, which can't confirm.
	IsImplied bool
}

// guardLosses rejects a write that removes authorization policies or routes from a cluster, breaks declared calls,
// empties an apply set, or restores a backup over newer objects, unless its author has confirmed that. It never
// examines a quarantine.
func guardLosses(ctx context.Context, w *write) error {
	isGuarded := w.command.Kind == rules.Transact || w.command.Kind == rules.Restore || slices.ContainsFunc(w.diff.Changes, isRetirement)
	if !isGuarded || w.Consent.ToAll {
		return nil
	}
	report, err := traffic.Losses(ctx, w.diff, w.Consent.ToObjects, w.caller.CanSee)
	if err != nil {
		return err
	}
	w.addLiveRetirements(ctx, &report)
	w.addEmptiedSet(&report)
	for _, service := range report.Retired {
		removal := warning.New(warning.ServiceRemoved, service, "its callers lose their routes, and any of its pods that still run are left without an authorization policy")
		w.warnings = append(w.warnings, removal.WithSubject(document.Name(service)+" is being removed"))
	}
	losses := w.describeLosses(report)
	if w.command.Kind == rules.Restore {
		losses = append(undoneWrites(w.diff, w.command.Backup), report.Effects...)
	}

	switch {
	case len(losses) == 0:
	case w.Consent.IsImplied:
		for _, effect := range report.Effects {
			w.warnings = append(w.warnings, warning.New(warning.LossConfirmed, "", effect))
		}
	case w.DryRun:
		w.losses = losses
	case w.command.Kind == rules.Restore:
		return problem.Unconfirmed("the restore would undo later changes: confirm it with --confirm or ?confirm=true", losses)
	default:
		return w.rejectLosses(report)
	}
	return nil
}

// rejectLosses returns the error for a write whose losses are not confirmed.
func (w *write) rejectLosses(report traffic.LossReport) error {
	summary := "this change would remove protection or routes from a cluster"
	if w.EmptiesSet {
		summary = "this change would empty the apply set"
	}
	remedy := "correct the change, or confirm it with --confirm or ?confirm=true"
	if w.changeID != "" {
		remedy = "correct the change, or commit its confirmation"
	}

	p := problem.Unconfirmed(summary+": "+remedy, w.describeLosses(report))
	p.Losses = &problem.Losses{Summary: summary, Effects: report.Effects, Objects: report.ObjectNames()}
	return p
}

// addEmptiedSet adds a loss to report if the write prunes an apply set to nothing, unless each deletion is confirmed.
// An input without documents is more often the result of a failed command than a decision.
func (w *write) addEmptiedSet(report *traffic.LossReport) {
	if !w.EmptiesSet {
		return
	}
	var unconfirmed []intent.Path
	for _, op := range w.command.Ops {
		if op.Method == intent.Delete && !slices.ContainsFunc(w.Consent.ToObjects, op.Path.IsWithin) {
			unconfirmed = append(unconfirmed, op.Path)
		}
	}
	if len(unconfirmed) == 0 {
		return
	}

	if hasHiddenLoss := len(report.Effects) > 0 && report.Objects == nil; !hasHiddenLoss {
		report.Objects = outermost(append(unconfirmed, report.Objects...))
	}
	report.Effects = append(report.Effects, "no document describes an object, so all documents of apply set "+w.command.Set.Name+" would be deleted")
}

// outermost returns, in order, the paths that are not within another path of the list.
func outermost(paths []intent.Path) (out []intent.Path) {
	for _, p := range slices.Sorted(slices.Values(paths)) {
		if !slices.ContainsFunc(out, p.IsWithin) {
			out = append(out, p)
		}
	}
	return out
}

func isRetirement(c state.Change) bool { return c.New.IsRetired() && !c.Old.IsRetired() }

// confirmedLosses returns the declarations of the calls that a rollout of d breaks. The rollout starts only if
// [guardLosses] finds that its author has confirmed all of them.
func confirmedLosses(ctx context.Context, d *diff.Diff) (declarations []intent.Path, _ error) {
	calls, err := traffic.LostCalls(ctx, d, nil)
	for _, call := range calls {
		declarations = append(declarations, call.Declaration)
	}
	return declarations, err
}
