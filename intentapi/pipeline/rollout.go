package pipeline

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/meshwright/meshwright/api/abbrev"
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
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// maxRevokedFirst limits the clients that a rollout's warning names.
const maxRevokedFirst = 20

// planRollout plans the steps of the rollout that the write requests.
func planRollout(ctx context.Context, w *write) (err error) {
	if w.Strategy == nil || w.decision.Repeated || len(w.diff.Changes) == 0 {
		return nil
	}
	immediate := slices.DeleteFunc(w.userChanges(), rules.CanHold)
	if len(immediate) > 0 {
		w.warn(warning.RolloutBypassed, "the change to "+nameObjects(state.ChangedPaths(immediate))+
			" cannot be delivered in waves, and takes effect immediately")
	}
	if w.decision.RevokesInGroups {
		w.warn(warning.RevocationImmediate, "this change takes effect on all clusters at once, because it only revokes access")
	}
	if w.decision.Unreached == nil {
		return nil
	}

	plan := w.command.Rollout
	inWaves := w.diffInWaves()
	projects := intent.ProjectsOf(state.ChangedPaths(inWaves.Changes))
	overlapping := rollout.FindOverlapping(w.decision.Next, inWaves.Units(), projects, w.decision.Next.ActiveRollouts())
	if len(overlapping) > 0 {
		return rules.HeldConflict(w.command, overlapping[0])
	}
	steps, warnings, err := rollout.Plan(ctx, inWaves, w.Strategy)
	if err != nil {
		return err
	}
	if len(steps) == 0 {
		return nil
	}
	if skips, err := w.mustSkipWaves(ctx, inWaves); skips || err != nil {
		return err
	}
	if !w.IsRollback {
		if err := rollout.CheckFirstCanary(inWaves, steps); err != nil {
			return err
		}
	}

	w.warnOfFirstPart("the revocation of ", w.decision.RevokedFirst)
	w.warnOfFirstPart("the new until of ", w.decision.EndedFirst)
	if revoked := outermost(rules.RevokedAccess(inWaves.Old, inWaves.New, inWaves.Changes)); len(revoked) > 0 {
		w.warn(warning.RevocationInWaves, "the change to "+nameObjects(revoked)+" may remove access, which each cluster keeps until its wave; to remove a client from all clusters at once, run `meshwright delete client`")
	}
	for _, c := range inWaves.Changes {
		if len(traffic.ClosedOnlyIn(inWaves.New, inWaves.Old, c.Path)) > 0 {
			w.warn(warning.UndeclaredCallsUnwatched, "the rollout won't notice refused calls to the undeclared pods in namespace "+
				c.New.GroupSpec().Namespace+": check their callers after the first wave")
		}
	}
	w.warnings = slices.Concat(w.warnings, warnings, rollout.CheckSoak(w.state, w.Strategy, steps),
		rollout.CheckReporting(w.decision.Next, steps))
	plan.Steps = steps
	if plan.ConfirmedLosses, err = confirmedLosses(ctx, w.diff); err != nil {
		return err
	}
	w.decision, err = rules.Decide(w.state, w.command)
	return err
}

// warnOfFirstPart says which part of a rollout's change takes no waves, if there are any such clients.
func (w *write) warnOfFirstPart(part string, clients []intent.Path) {
	if len(clients) > 0 {
		w.warn(warning.RevocationBeforeWaves, part+JoinNames(clients, maxRevokedFirst)+
			" takes effect on all clusters at once, and no abort undoes it; the rest of the change is delivered in waves")
	}
}

// warn adds a warning about the whole write.
func (w *write) warn(name warning.Name, message string) {
	w.warnings = append(w.warnings, warning.New(name, "", message))
}

// userChanges returns the write's changes, except for those to objects that the hub maintains.
func (w *write) userChanges() []state.Change {
	return slices.DeleteFunc(slices.Clone(w.diff.Changes), func(c state.Change) bool {
		return !slices.Contains(intent.Kinds, c.Path.Kind())
	})
}

// diffInWaves compares the clusters that the write's rollout has not reached with the clusters that it has reached.
func (w *write) diffInWaves() *diff.Diff {
	unreached := w.decision.Unreached
	reached := w.decision.Next
	changes := unreached.ChangesTo(reached, append(state.ChangedPaths(w.decision.Changes), w.decision.Held...))
	return diff.New(unreached, reached, slices.DeleteFunc(changes, func(c state.Change) bool { return !rules.CanHold(c) }))
}

// checkHeldStates repeats the checks of grants and generated objects for the clusters that other rollouts hold,
// because these clusters receive the write together with the held versions. For example, a held group may be in a
// namespace that the project may not use.
func checkHeldStates(ctx context.Context, w *write) error {
	if w.command.Kind != rules.Transact || len(w.decision.Changes) == 0 {
		return nil
	}
	for _, o := range w.relatedRollouts() {
		d := diff.New(w.state, w.decision.Next, w.decision.Changes).WithHold(o.Path)
		changes := slices.DeleteFunc(slices.Clone(d.Changes), func(c state.Change) bool { return !rules.CanHold(c) })
		if len(changes) == 0 {
			continue
		}
		if w.decision.RevokesInGroups && !slices.ContainsFunc(w.decision.Changes, addsDenial) {
			continue
		}

		err := w.checkHeldState(ctx, d, changes)
		if _, isRejection := errors.AsType[*intent.Error](err); isRejection { // its message may name another project's objects
			return rules.HeldConflict(w.command, o)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// relatedRollouts returns the rollouts that keep holding versions which may affect what the stages have read so far.
func (w *write) relatedRollouts() (related []*intent.Object) {
	nearby := w.state.RolloutsAt(state.ChangedPaths(w.decision.Changes)...)
	for _, o := range w.state.ActiveRollouts() {
		keepsHolding := state.IsActiveRollout(w.decision.Next.Untracked().Get(o.Path)) && o.Path != w.decision.Reverted
		if keepsHolding && (slices.Contains(nearby, o) || w.state.MayDependOn(o)) {
			related = append(related, o)
		}
	}
	return related
}

// isOnlyRevert reports whether the write does nothing but roll back a rollout.
func (w *write) isOnlyRevert() bool {
	cannotBeHeld := func(c state.Change) bool { return !rules.CanHold(c) }
	return w.decision.Reverted != "" && !slices.ContainsFunc(w.userChanges(), cannotBeHeld)
}

// addsDenial reports whether c writes a DENY rule, which can also refuse callers that other policies allow.
func addsDenial(c state.Change) bool {
	return c.New != nil && c.Path.Kind() == intent.KindClientRule && c.New.ClientRuleSpec().Action == v1.Deny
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
		if o.Path == w.decision.Rollout || r.Progress.Phase == waves.RollingBack {
			continue
		}
		if slices.ContainsFunc(paths, r.Hold.HasWithin) {
			names = append(names, o.Path.Name())
		}
	}
	return names
}

// nameObjects returns the name of the first object in paths, followed by the number of remaining objects.
func nameObjects(paths []intent.Path) string {
	return abbrev.WithMore(document.Name(paths[0]), len(paths)-1)
}

// warnOfRevert returns a warning if the write rolls back a rollout.
func warnOfRevert(_ context.Context, w *write) ([]warning.Warning, error) {
	if w.decision.Reverted == "" {
		return nil, nil
	}
	return []warning.Warning{
		warning.New(warning.RolloutReverted, w.decision.Reverted,
			"this change reverts rollout "+w.decision.Reverted.Name()+", which rolls back on the clusters that it has reached"),
	}, nil
}

// warnOfRestoredAccess returns a warning if an abort reverts a change that has also revoked access.
func warnOfRestoredAccess(_ context.Context, w *write) ([]warning.Warning, error) {
	if w.command.Kind != rules.ControlRollout {
		return nil, nil
	}
	aborted := w.diff.Old
	restored := w.diff.New
	revoked := outermost(rules.RevokedAccess(restored, aborted, restored.ChangesTo(aborted, state.ChangedPaths(w.diff.Changes))))
	if len(revoked) == 0 {
		return nil, nil
	}
	return []warning.Warning{
		warning.New(warning.RevocationReverted, "",
			"the abort may restore access that the rollout had removed from "+
				nameObjects(revoked)+"; to revoke it again, commit that revocation on its own"),
	}, nil
}

// warnOfHeldRevocations returns a warning if a revocation has no effect on some clusters, because a rollout has not yet
// restricted the service to its clients there, or if it may have a wider effect.
func warnOfHeldRevocations(_ context.Context, w *write) (out []warning.Warning, _ error) {
	if !w.decision.RevokesInGroups {
		return nil, nil
	}
	for _, op := range w.command.Ops {
		service := cmp.Or(op.Path.Service(), op.Path)
		for _, o := range w.decision.Next.RolloutsAt(service) {
			held, _ := o.RolloutSpec().Hold.Version(service)
			switch written := w.diff.New.Stored(op.Path); {
			case held == nil, held.Kind() != intent.KindService, written == w.diff.Old.Stored(op.Path):
			case intent.RestrictsCallers(held):
				if isRule := written != nil && written.Kind() == intent.KindClientRule; isRule && !held.ServiceSpec().IsHTTP() {
					out = append(out, warning.New(warning.RevocationHeld, service, "rollout "+o.Path.Name()+" holds a version of "+document.Name(service)+" without HTTP, so a rule about requests refuses all of the client's calls on the clusters that it has not reached"))
				}
			default:
				out = append(out, warning.New(warning.RevocationHeld, service,
					"anyone can still call "+document.Name(service)+" on the clusters for which rollout "+o.Path.Name()+
						" holds a version that does not enforce its clients"))
			}
		}
	}
	return slices.Compact(out), nil
}
