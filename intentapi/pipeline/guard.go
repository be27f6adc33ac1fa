package pipeline

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// Consent specifies which losses of authorization policies or routes a write's author has confirmed.
type Consent struct {
	ToAll     bool
	ToObjects []intent.Path // see [guard.Losses]; a restore needs ToAll

	// IsImplied turns all losses into warnings. It is for requests that only delete explicitly named objects,
	// and for EMCO's clients, which can't confirm.
	IsImplied bool
}

// guardLosses rejects a write that removes authorization policies or routes from a cluster, breaks declared calls,
// cuts off a connected istiod or an agent, ends a namespace's protection, edits many cluster records, empties an apply set,
// overrules a change from outside its apply set, introduces a fault, or restores a backup over newer objects, unless its author
// has confirmed that. It never examines a quarantine.
func guardLosses(ctx context.Context, w *write) error {
	isGuarded := w.command.Kind == rules.Transact ||
		w.command.Kind == rules.Restore ||
		slices.ContainsFunc(w.diff.Changes, isRetirement)
	if !isGuarded || (w.Consent.ToAll && w.command.Kind != rules.Transact) {
		return nil
	}
	report, err := w.unconfirmedLosses(ctx, w.Consent)
	if err != nil {
		return err
	}
	if w.prunesAny(report.Objects) {
		report.Effects = append(report.Effects, "if a document has moved to another apply set, don't confirm this: apply that set first")
	}
	if err := w.addConfirmedObjects(ctx, &report); err != nil {
		return err
	}
	losses := w.describeLosses(report)
	if w.command.Kind == rules.Restore {
		losses = append(undoneWrites(w.diff, w.command.Backup), report.Effects...)
	}

	switch ended := w.endedProtections(nil).Effects; {
	case len(losses) == 0:
	case w.Consent.IsImplied && len(ended) > 0:
		return intent.Errorf(intent.Conflict, "%s: first remove protectedNamespaces and approvers from it, and confirm that", ended[0])
	case w.Consent.IsImplied:
		for _, effect := range report.Effects {
			w.warnings = append(w.warnings, warning.New(warning.DestructiveChange, "", effect))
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

// unconfirmedLosses returns the write's losses that consent does not cover.
func (w *write) unconfirmedLosses(ctx context.Context, consent Consent) (report guard.LossReport, err error) {
	isUrgent := w.isOnlyRevert() || w.decision.IsRevocation // a revert is like an abort, which needs no confirmation either
	if !consent.ToAll && (!isUrgent || w.EmptiesSet) {
		if report, err = guard.Losses(ctx, w.diff, consent.ToObjects, w.caller.CanSee); err != nil {
			return report, err
		}
		w.addLiveRetirements(ctx, &report)
		cutOff := w.cutOffIstiods(ctx, consent.ToObjects)
		addLosses(&cutOff, w.strandedAgents(consent.ToObjects))
		addLossesAs(&report, cutOff, "this change would disconnect a cluster")
		addLossesAs(&report, w.endedProtections(consent.ToObjects), "this change would end the protection of a namespace")
		addLossesAs(&report, w.unconfirmedSkip(consent.ToObjects), "this change can't be delivered in waves")
		if w.EmptiesSet {
			addLosses(&report, w.emptiedSet(consent.ToObjects))
			report.Objects = outermost(report.Objects)
		}
		if err := w.addLargeBatch(ctx, &report, consent.ToObjects); err != nil {
			return report, err
		}
	}
	addLosses(&report, w.overwrites(consent.ToObjects))

	faults, err := w.newFaults(ctx, consent.ToObjects)
	w.hasFaults = len(faults.Effects) > 0
	addLosses(&report, faults)
	return report, err
}

// addConfirmedObjects adds the objects that the write's consent covers to those that a report asks to confirm, because the
// author replaces the one list with the other. The lines of a confirmation file add up instead.
func (w *write) addConfirmedObjects(ctx context.Context, report *guard.LossReport) error {
	hasConsent := w.Consent.ToAll || len(w.Consent.ToObjects) > 0
	if !hasConsent || len(report.Objects) == 0 || w.changeID != "" {
		return nil
	}
	trial := *w // the summary of the refusal must describe only the remaining losses
	all, err := trial.unconfirmedLosses(ctx, Consent{})
	addLosses(report, guard.LossReport{Objects: all.Objects})
	return err
}

// addLossesAs is like [addLosses], and uses summary if these are the report's first losses.
func addLossesAs(report *guard.LossReport, more guard.LossReport, summary string) {
	if len(report.Effects) == 0 && len(more.Effects) > 0 {
		report.Summary = summary
	}
	addLosses(report, more)
}

func addLosses(report *guard.LossReport, more guard.LossReport) {
	if hasHiddenLoss := len(report.Effects) > 0 && report.Objects == nil; !hasHiddenLoss && len(more.Objects) > 0 {
		report.Objects = slices.Compact(slices.Sorted(slices.Values(append(more.Objects, report.Objects...))))
	}
	report.Effects = append(report.Effects, more.Effects...)
}

// rejectLosses returns the error for a write whose losses are not confirmed.
func (w *write) rejectLosses(report guard.LossReport) error {
	summary := cmp.Or(report.Summary, "this change would remove protection or routes from a cluster")
	remedy := "confirm it with --confirm or ?confirm=true"
	switch {
	case len(w.overwrites(w.Consent.ToObjects).Effects) > 0:
		summary = "this change would overwrite what was written outside the apply set"
		remedy = "confirm it by name"
	case w.hasFaults:
		summary = "this change has a setting that is void, or wider than it says"
		remedy = "confirm it by name"
	case len(report.Effects) == 1 && w.isLargeBatch:
		summary = "this change would reconfigure many clusters at once"
	case w.EmptiesSet:
		summary = "this change would empty the apply set"
	}
	if w.changeID != "" {
		remedy = "commit its confirmation"
	}

	p := problem.Unconfirmed(summary+": correct the change, or "+remedy, w.describeLosses(report))
	p.Losses = &problem.Losses{
		Summary:      summary,
		Effects:      report.Effects,
		Objects:      report.ObjectNames(),
		Confirmation: w.confirmationOf(report),
	}
	return p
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
	calls, err := effect.LostCalls(ctx, d, nil)
	for _, call := range calls {
		declarations = append(declarations, call.Declaration)
	}
	return declarations, err
}
