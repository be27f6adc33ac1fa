package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters/controllers/rollout"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/admission"
	"github.com/meshwright/meshwright/snapshot/review/grant"
)

// planRollout plans the steps of the rollout that the write requests. The new rollout continues the active rollouts
// that change the same objects or services, just as updating a Deployment replaces its rollout in progress.
func planRollout(ctx context.Context, w *write) (err error) {
	changes := slices.DeleteFunc(slices.Clone(w.diff.Changes), func(c state.Change) bool { return !slices.Contains(intent.Kinds, c.Path.Kind()) })
	if w.Strategy == nil || w.decision.Repeated || len(w.diff.Changes) == 0 {
		return nil
	}
	if w.decision.IsRevocation {
		w.warnings = append(w.warnings, warning.New(warning.RevocationImmediate, "", "this change takes effect on all clusters at once, because it only revokes access"))
		return nil
	}

	plan, inWaves := w.command.Rollout, w.diffInWaves()
	projects := intent.ProjectsOf(state.ChangedPaths(inWaves.Changes))
	for _, o := range rollout.FindOverlapping(w.decision.Next, inWaves.Units(), projects, w.decision.Next.ActiveRollouts()) {
		plan.Continues = append(plan.Continues, o.Path)
	}
	if len(plan.Continues) > 0 {
		if w.decision, err = rules.Decide(w.state, w.command); err != nil {
			return err
		}
		inWaves = w.diffInWaves()
	}
	steps, warnings, err := rollout.Plan(ctx, inWaves, w.Strategy)
	if err != nil {
		return err
	}

	immediate := slices.DeleteFunc(slices.Clone(changes), rules.CanHold)
	if len(immediate) > 0 {
		w.warnings = append(w.warnings, warning.New(warning.RolloutBypassed, "", "the change to "+nameObjects(state.ChangedPaths(immediate))+" cannot be delivered in waves, and takes effect immediately"))
	}
	if len(steps) == 0 {
		if len(immediate) == 0 && len(w.endedRollouts()) == 0 {
			w.warnings = append(w.warnings, warning.New(warning.RolloutNotNeeded, "", "no rollout is needed, because no cluster's objects change"))
		}
		return nil
	}
	if len(rules.RevokedClients(w.diff.Old, w.diff.New, changes)) > 0 {
		w.warnings = append(w.warnings, warning.New(warning.RevocationInWaves, "", "this change revokes access in waves, because it also contains other changes; to remove a client from all clusters at once, run `meshwright delete client`"))
	}
	w.warnings, plan.Steps = append(w.warnings, warnings...), steps
	if plan.ConfirmedLosses, err = confirmedLosses(ctx, w.diff); err != nil {
		return err
	}
	w.decision, err = rules.Decide(w.state, w.command)
	return err
}

// diffInWaves compares the clusters that the write's rollout has not reached with the clusters that it has reached.
func (w *write) diffInWaves() *diff.Diff {
	paths := state.ChangedPaths(w.decision.Changes)
	for _, c := range w.endedRollouts() {
		paths = append(paths, c.Old.RolloutSpec().Hold.Paths()...)
	}
	unreached, reached := w.decision.Unreached, w.decision.Next
	return diff.New(unreached, reached, slices.DeleteFunc(unreached.ChangesTo(reached, paths), func(c state.Change) bool { return !rules.CanHold(c) }))
}

// endedRollouts returns the changes with which the write ends rollouts.
func (w *write) endedRollouts() []state.Change {
	return slices.DeleteFunc(slices.Clone(w.decision.Changes), func(c state.Change) bool {
		return c.Path.Kind() != intent.KindRollout || !state.IsActiveRollout(c.Old) || state.IsActiveRollout(c.New)
	})
}

// checkHeldStates repeats the checks of grants and generated objects for the clusters that other rollouts hold,
// because these clusters receive the write together with the held versions. For example, a held group may be in a
// namespace that the project may not use.
func checkHeldStates(ctx context.Context, w *write) error {
	if w.command.Kind != rules.Transact || len(w.decision.Changes) == 0 {
		return nil
	}
	next := w.decision.Next
	nearby := w.state.RolloutsAt(state.ChangedPaths(w.decision.Changes)...)
	var related []*intent.Object // selected first, because the checks add to the read set
	for _, o := range w.state.ActiveRollouts() {
		if state.IsActiveRollout(next.Untracked().Get(o.Path)) && (slices.Contains(nearby, o) || w.state.MayDependOn(o)) {
			related = append(related, o)
		}
	}

	for _, o := range related {
		d := diff.New(w.state, next, w.decision.Changes).WithHold(o.Path)
		changes := slices.DeleteFunc(slices.Clone(d.Changes), func(c state.Change) bool { return !rules.CanHold(c) })
		if len(changes) == 0 || rules.IsRevocation(d.Old, d.New, changes) && !slices.ContainsFunc(changes, addsDenial) {
			continue
		}
		err := w.checkHeldState(ctx, d, changes)
		if _, isRejection := errors.AsType[*intent.Error](err); isRejection { // its message may name another project's objects
			return rules.HeldConflict(w.command, o, "wait for the rollout to end, or abort it")
		} else if err != nil {
			return err
		}
	}
	return nil
}

// addsDenial reports whether c writes a DENY rule, which can also refuse callers that other policies allow.
func addsDenial(c state.Change) bool {
	return c.New != nil && c.Path.Kind() == intent.KindAccessPoint && c.New.AccessPointSpec().Action == v1.Deny
}

func (w *write) checkHeldState(ctx context.Context, d *diff.Diff, changes []state.Change) error {
	if w.command.Confined {
		var ops []intent.Op
		for _, c := range changes {
			ops = append(ops, intent.Op{Path: c.Path, Object: c.New})
		}
		if err := grant.CheckIntents(d.New, ops); err != nil {
			return err
		}
		if err := grant.CheckObjects(ctx, d, ops); err != nil {
			return err
		}
	}
	return admission.Validate(ctx, d, nil)
}

// runningRollouts returns the names of the other active rollouts that are still delivering any of the write's objects.
// A pipeline that applies the same documents again can then wait for them.
func (w *write) runningRollouts() (names []string) {
	paths := intent.PathsOf(w.command.Ops)
	for _, o := range w.decision.Next.RolloutsAt(paths...) {
		r := o.RolloutSpec()
		if o.Path != w.decision.Rollout && r.Progress.Phase != waves.RollingBack && slices.ContainsFunc(paths, r.Hold.HasWithin) {
			names = append(names, o.Path.Name())
		}
	}
	return names
}

// nameObjects returns the name of the first object in paths, followed by the number of remaining objects.
func nameObjects(paths []intent.Path) string {
	name := document.Name(paths[0])
	if len(paths) > 1 {
		name += fmt.Sprintf(" and %d more", len(paths)-1)
	}
	return name
}

// warnOfAmendedRollouts returns a warning for each rollout that the write takes over, or from which it releases objects.
func warnOfAmendedRollouts(_ context.Context, w *write) (out []warning.Warning, _ error) {
	if w.command.Kind != rules.Transact && w.command.Kind != rules.Quarantine {
		return nil, nil
	}
	for _, c := range w.decision.Changes {
		if c.Path.Kind() != intent.KindRollout || !state.IsActiveRollout(c.Old) {
			continue
		}
		name, was, is := c.Path.Name(), c.Old.RolloutSpec(), c.New.RolloutSpec()
		released := slices.DeleteFunc(was.Hold.Paths(), func(p intent.Path) bool {
			_, isHeld := is.Hold.Version(p)
			return isHeld || w.caller.CanRead != nil && !w.caller.CanRead(p)
		})
		switch {
		case is.ContinuedBy != "":
			out = append(out, warning.New(warning.RolloutContinued, c.Path, "this rollout continues rollout "+name+", and starts again at the first wave; clusters in later waves revert the earlier change until it reaches them"))
		case is.Progress.Phase == waves.RolledBack:
			out = append(out, warning.New(warning.RollbackCompleted, c.Path, "this change completes the rollback of rollout "+name+" on all clusters at once"))
		case len(released) > 0:
			outcome := "the rest of the rollout continues"
			if is.Hold == nil {
				outcome = "the rollout has nothing left to deliver"
			}
			out = append(out, warning.New(warning.RolloutBypassed, c.Path, fmt.Sprintf("rollout %s no longer holds back %s, so all clusters receive the stored version at once; %s", name, nameObjects(released), outcome)))
		}
	}
	return out, nil
}

// warnOfRestoredAccess returns a warning if an abort reverts a change that has also revoked access.
func warnOfRestoredAccess(_ context.Context, w *write) ([]warning.Warning, error) {
	if w.command.Kind != rules.ControlRollout {
		return nil, nil
	}
	aborted, restored := w.diff.Old, w.diff.New
	clients := rules.RevokedClients(restored, aborted, restored.ChangesTo(aborted, state.ChangedPaths(w.diff.Changes)))
	if len(clients) == 0 {
		return nil, nil
	}
	return []warning.Warning{warning.New(warning.RevocationReverted, "", "the abort restores the access of "+nameObjects(clients)+", which the rollout had revoked; to revoke it again, commit that revocation on its own")}, nil
}

// warnOfHeldRevocations returns a warning if a revocation has no effect on some clusters, because a rollout has not yet
// restricted the service to its clients there.
func warnOfHeldRevocations(_ context.Context, w *write) (out []warning.Warning, _ error) {
	if !w.decision.IsRevocation {
		return nil, nil
	}
	for _, op := range w.command.Ops {
		service := cmp.Or(op.Path.Service(), op.Path)
		for _, o := range w.decision.Next.RolloutsAt(service) {
			held, _ := o.RolloutSpec().Hold.Version(service)
			if held != nil && held.Kind() == intent.KindService && !intent.RestrictsCallers(held) && w.diff.Old.Stored(op.Path) != w.diff.New.Stored(op.Path) {
				out = append(out, warning.New(warning.RevocationHeld, service, "anyone can still call "+document.Name(service)+" on the clusters for which rollout "+o.Path.Name()+" holds a version that does not enforce its clients"))
			}
		}
	}
	return slices.Compact(out), nil
}
