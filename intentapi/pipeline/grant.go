package pipeline

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/rollout"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/grant"
)

// preferMissingGrant returns the error to report when package rules has rejected a command with err. If the
// command's author is a tenant who lacks a required grant, it reports the missing grant instead, because err could
// reveal other projects' hosts and groups.
func (w *write) preferMissingGrant(err error) error {
	rejection, ok := errors.AsType[*intent.Error](err)
	if !ok || !w.command.Confined || rejection.Kind == intent.Precondition || rejection.Kind == intent.Forbidden {
		return err
	}
	return cmp.Or(grant.CheckOperations(w.state, w.command.Ops), err)
}

// checkIntentGrants rejects a tenant's intents that exceed their project's grants.
func checkIntentGrants(_ context.Context, w *write) error {
	if !w.command.Confined {
		return nil
	}
	return cmp.Or(grant.CheckIntents(w.diff.New, w.changingOps()), checkAmendedRollouts(w.diff.New, w.command.Ops, w.diff.Changes))
}

// checkAmendedRollouts handles a write that overrides some of the objects in a tenant's running rollout. The
// rollout then delivers only its other objects, so they are checked against the project's grants again. For
// example, a new intent may be allowed only because the same rollout moves its group to a granted cluster.
// A write that only deletes objects needs no check, because deleting an object also removes all of its descendants.
func checkAmendedRollouts(next *state.State, ops []intent.Op, changes []state.Change) error {
	if !slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Object != nil }) {
		return nil
	}
	for _, c := range changes {
		if c.Path.Kind() != intent.KindRollout || c.Old == nil || c.New == nil {
			continue
		}
		was, is := c.Old.RolloutSpec(), c.New.RolloutSpec()
		if !is.Confined || is.Progress.Phase.IsFinal() || reflect.DeepEqual(was.Ops, is.Ops) {
			continue
		}
		if grant.CheckIntents(next.WithRollout(c.New), is.Ops) != nil { // don't return the error from CheckIntents, which could name another project's objects
			return intent.Errorf(intent.Forbidden, "this change overrides some of the objects that rollout %s is delivering, and the project's grants allow the rollout's other objects only together with those; abort the rollout first", c.Path.Name())
		}
	}
	return nil
}

// checkObjectGrants rejects a tenant's intents if the objects generated from them exceed the project's grants.
func checkObjectGrants(ctx context.Context, w *write) error {
	if !w.command.Confined {
		return nil
	}
	return grant.CheckObjects(ctx, w.diff, w.changingOps())
}

// checkRolloutGrants rejects a tenant's rollout if the project has no grant for the rollout's metric query. It also
// rejects any user's request to promote or resume a rollout if the rollout's author is no longer allowed to make
// the change.
func checkRolloutGrants(ctx context.Context, w *write) error {
	c := &w.command
	switch {
	case w.decision.Repeated:
	case c.Confined && w.Strategy != nil && w.Strategy.Metric != nil:
		return grant.CheckMetricQuery(w.state, c.Ops, w.Strategy.Metric.Query)
	case c.Kind == rules.ControlRollout:
		o := w.state.Get(c.Control.Rollout)
		if !rollout.NeedsGrants(o.RolloutSpec(), c.Control.Action) {
			return nil
		}
		if reason := rollout.LostGrant(ctx, w.state, o); reason != "" {
			return intent.Errorf(intent.Conflict, "rollout %s can only be rolled back, because %s", o.Path.Name(), reason)
		}
	}
	return nil
}

// changingOps returns the command's operations, with Object set to nil in each operation that changes nothing. The
// grant checks skip those operations, so a tenant can reapply a directory of documents even if one of the intents
// needs a grant that has since been revoked.
func (w *write) changingOps() []intent.Op {
	if w.decision.Repeated {
		return nil
	}
	ops := slices.Clone(w.command.Ops)
	for i, effect := range w.decision.Effects {
		if effect == intent.Unchanged {
			ops[i].Object = nil
		}
	}
	return ops
}
