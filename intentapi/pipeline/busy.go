package pipeline

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// plan is like [Pipeline.admit], but assumes that the rollouts in the write's way have ended. The result can't be committed.
func (p *Pipeline) plan(ctx context.Context, st *state.State, caller Caller, operations Operations, options Options) (*write, error) {
	w, err := p.admit(ctx, st, caller, operations, options)
	busy, mustWait := errors.AsType[*rules.BusyError](err)
	if !mustWait {
		return w, err
	}

	actions := []waves.Action{waves.Complete}
	message := "this change must wait, because " + busy.Error()
	if busy.IsRevert {
		actions = []waves.Action{waves.Cancel, waves.Complete}
		message = "this change reverts rollout " + busy.Rollout.Name() + ", which rolls back first; the plan shows the changes that follow"
	}
	for _, action := range actions {
		ended, err := rules.Decide(st, rules.Command{
			Kind:    rules.ControlRollout,
			At:      w.command.At,
			Control: &rules.RolloutControl{Rollout: busy.Rollout, Action: action},
		})
		if err != nil {
			return w, err
		}
		st = ended.Next
	}
	w, err = p.plan(ctx, st, caller, operations, options)
	w.warnings = append(w.warnings, warning.New(warning.RolloutAwaited, busy.Rollout, message))
	return w, err
}

// postpone returns the rejection of a write that must wait for a rollout. If the write reverts that rollout, and would
// be accepted afterward, postpone starts the rollback. A repair must not wait for the change that it repairs.
func (w *write) postpone(ctx context.Context, busy *rules.BusyError, operations Operations) error {
	p := problem.New(http.StatusConflict, busy.Error())
	p.Rollout = &problem.Rollout{Name: busy.Rollout.Name(), Phase: busy.Phase, SubmittedAt: w.command.At}
	if w.command.Set != nil {
		p.Rollout.SubmittedAt = w.command.Set.SubmittedAt
	}
	if busy.IsRevert {
		if err := w.cancel(ctx, busy.Rollout, operations); err != nil {
			return err
		}
		p.Rollout.Phase = waves.RollingBack
	}

	if revoked := rules.RevokedBy(w.Store.State(), w.command.Ops); len(revoked) > 0 {
		p.Errors = []field.Violation{{Message: "any revocation in the change to " + nameObjects(outermost(revoked)) + " waits too: to revoke all of a client's access now, run `meshwright delete client`"}}
	}
	return p
}

// cancel rolls back a rollout on behalf of the write's author. The older commits of the write's apply set still contain the
// rollout's change, so it also drops those that are waiting.
func (w *write) cancel(ctx context.Context, rollout intent.Path, operations Operations) error {
	_, err := w.Store.Update(ctx, state.NormalPriority, func(st *state.State) (*state.Outcome, error) {
		runningPhases := []waves.Phase{waves.Progressing, waves.Soaking, waves.Paused}
		if o := st.Get(rollout); o == nil || !slices.Contains(runningPhases, o.RolloutSpec().Progress.Phase) {
			return nil, nil // it has just ended or failed
		}
		if _, err := w.plan(ctx, st, w.caller, operations, w.Options); err != nil {
			return nil, err
		}
		c := rules.Command{
			Kind:          rules.ControlRollout,
			At:            w.command.At,
			By:            w.command.By,
			Message:       w.command.Message,
			Authorization: w.command.Authorization,
			Control:       &rules.RolloutControl{Rollout: rollout, Action: waves.Cancel, Reason: rules.RevertReason},
		}
		if set := w.command.Set; set != nil {
			c.Set = &state.SetApply{
				Name:        set.Name,
				Projects:    set.Projects,
				SubmittedAt: set.SubmittedAt,
				HasWaited:   set.HasWaited,
				IsUnchanged: true,
			}
		}
		d, err := rules.Decide(st, c)
		if err != nil {
			return nil, err
		}
		return d.Outcome, nil
	})
	return err
}
