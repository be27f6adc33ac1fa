package pipeline

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/traffic"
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
// or restores a backup over newer objects, unless its author has confirmed that. It never examines a quarantine.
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
	for _, service := range report.Retired {
		w.warnings = append(w.warnings, document.Name(service)+" is being removed: its callers lose their routes, and any of its pods that still run are left without an authorization policy")
	}
	losses := w.describeLosses(report)
	if w.command.Kind == rules.Restore {
		losses = append(undoneWrites(w.diff, w.command.Backup), report.Effects...)
	}

	switch {
	case len(losses) == 0:
	case w.Consent.IsImplied:
		w.warnings = append(w.warnings, report.Effects...)
	case w.DryRun:
		w.losses = losses
	case w.command.Kind == rules.Restore:
		p := problem.Unconfirmed(losses)
		p.Detail = "the restore would undo later changes: confirm it with --confirm or ?confirm=true"
		return p
	case w.changeID != "":
		p := problem.Unconfirmed(losses)
		p.Detail = "this change would remove protection or routes from a cluster: correct the change, or commit its confirmation"
		return p
	default:
		return problem.Unconfirmed(losses)
	}
	return nil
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
