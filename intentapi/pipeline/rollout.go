package pipeline

import (
	"context"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/clusters/rollout"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// leaveDeletionsToRollouts finds the write's deletions that an active rollout is already delivering, and marks
// them as Prune so that the rollout continues to deliver them in waves. It does so only if the write requests a
// rollout, because the author then does not want the deletions to take effect immediately.
func leaveDeletionsToRollouts(_ context.Context, w *write) error {
	if w.Strategy == nil {
		return nil
	}
	marked := slices.Clone(w.command.Ops)
	for i := range marked {
		marked[i].Prune = marked[i].Method == intent.Delete
	}
	for _, o := range rules.Overlaps(w.state, marked) {
		for _, i := range o.Repeated {
			w.command.Ops[i].Prune = marked[i].Prune
		}
	}
	return nil
}

// replaceRollouts handles a write that requests a rollout while other rollouts are changing the same objects or
// services.
//
// A write that only reverts those rollouts' changes or revokes access takes effect immediately. Any other write
// replaces those rollouts, just as updating a Deployment replaces its rollout in progress.
func replaceRollouts(ctx context.Context, w *write) error {
	if w.Strategy == nil || w.decision.Repeated {
		return nil
	}
	inWaves, _, err := w.diffInWaves()
	if err != nil {
		return err
	}
	competing := w.competingRollouts(inWaves)
	if len(competing) == 0 {
		return nil
	}
	if w.onlyRevokes() {
		w.Strategy = nil
		w.warnings = append(w.warnings, "this change takes effect immediately, because it only reverts a change or revokes access; it does not wait for rollout "+competing[0].Path.Name())
		return nil
	}

	if slices.ContainsFunc(w.diff.Changes, func(c state.Change) bool { return c.New == nil && isRevocation(w.diff, c.Old) }) {
		w.warnings = append(w.warnings, "this change revokes access in waves, because it also contains other changes; to revoke access immediately, apply the revocation separately")
	}
	for _, o := range competing {
		if !w.supersede(o) {
			return intent.Errorf(intent.Conflict, "rollout %s is changing the same objects or services; wait for it to finish, or abort it", o.Path.Name())
		}
	}
	return applyRules(ctx, w)
}

// supersedeRepeatedRollouts handles a write that requests a rollout and repeats changes that active rollouts
// are delivering. If the write depends on those changes, it replaces those rollouts, so that it can refer to
// objects that so far exist only in them. The result reports whether any rollout is replaced.
func (w *write) supersedeRepeatedRollouts() bool {
	if w.Strategy == nil || len(w.command.Supersedes) > 0 {
		return false
	}
	for _, o := range rules.Overlaps(w.state, w.command.Ops) {
		if len(o.Repeated) > 0 && o.Rollout.RolloutSpec().Progress.Phase != waves.RollingBack {
			w.supersede(o.Rollout)
		}
	}
	for i := range slices.Backward(w.command.Supersedes) { // don't replace a rollout if the write is valid without replacing it
		trial := w.command
		trial.Supersedes = slices.Delete(slices.Clone(trial.Supersedes), i, i+1)
		if _, err := rules.Decide(w.state, trial); err == nil {
			w.command = trial
		}
	}
	return len(w.command.Supersedes) > 0
}

// supersede makes the write replace rollout o. It returns false unless the write includes all of the rollout's
// objects, so that a user can't discard a change by accident, or discard a change to an object that the user
// may not write.
func (w *write) supersede(o *intent.Object) bool {
	own := intent.RolloutSpec{Ops: w.command.Ops}
	if slices.ContainsFunc(o.RolloutSpec().Ops, func(op intent.Op) bool { return !own.Writes(op.Path) }) {
		return false
	}
	w.command.Supersedes = append(w.command.Supersedes, o.Path)
	return true
}

// competingRollouts returns the active rollouts whose objects the write overrides, or whose services it affects.
func (w *write) competingRollouts(inWaves *diff.Diff) []*intent.Object {
	projects := intent.ProjectsOf(intent.PathsOf(w.command.Ops))
	competing := rollout.FindOverlapping(w.state, inWaves.Units(), projects, w.state.ActiveRollouts())
	for _, o := range rules.Overlaps(w.state, w.command.Ops) {
		if len(o.Overriding) > 0 && !slices.Contains(competing, o.Rollout) {
			competing = append(competing, o.Rollout)
		}
	}
	return slices.DeleteFunc(competing, func(o *intent.Object) bool { return slices.Contains(w.command.Supersedes, o.Path) })
}

// onlyRevokes reports whether every change that the write makes to a stored intent is a deletion that revokes
// access.
func (w *write) onlyRevokes() bool {
	return !slices.ContainsFunc(w.command.Ops, func(op intent.Op) bool {
		was, is := w.diff.Old.Stored(op.Path), w.diff.New.Stored(op.Path)
		return was != is && (is != nil || !isRevocation(w.diff, was))
	})
}

// isRevocation reports whether deleted is a client or an access point whose deletion allows no additional
// calls.
func isRevocation(d *diff.Diff, deleted *intent.Object) bool {
	if deleted.Kind() != intent.KindClient && deleted.Kind() != intent.KindAccessPoint {
		return false
	}
	if d.New.IsInherited(deleted.Path) || d.New.IsInherited(deleted.Path.Parent()) { // the group's client entry now applies, and may allow more calls
		return false
	}
	if client := d.New.Get(deleted.Path.Parent()); client != nil && deleted.Kind() == intent.KindAccessPoint {
		return deleted.AccessPointSpec().Action == intent.Allow && d.New.RestrictsClient(client)
	}
	was, is := d.Old.Get(deleted.Path.Service()), d.New.Get(deleted.Path.Service())
	return is != nil && intent.RestrictsCallers(is) && d.Old.ListsAddresses(was) == d.New.ListsAddresses(is)
}

// planRollout turns the write into the start of a rollout, if the write requests a rollout and changes any
// cluster's objects.
func planRollout(ctx context.Context, w *write) error {
	if w.Strategy == nil || w.decision.Repeated {
		return nil
	}
	inWaves, immediate, err := w.diffInWaves()
	if err != nil {
		return err
	}
	if len(immediate) > 0 {
		w.warnings = append(w.warnings, "the change to "+nameObjects(intent.PathsOf(immediate))+" cannot be delivered in waves, and takes effect immediately")
	}
	steps, warnings, err := rollout.Plan(ctx, inWaves, w.Strategy)
	if err != nil {
		return err
	}
	if len(steps) == 0 {
		if len(rules.Overlaps(w.state, w.command.Ops)) > 0 {
			return nil
		}
		if slices.ContainsFunc(w.diff.Changes, isSuperseded) {
			return intent.Errorf(intent.Conflict, "another rollout is changing the same objects; wait for it to finish, or abort it")
		}
		if inWaves == w.diff {
			w.warnings = append(w.warnings, "no rollout is needed, because no cluster's objects change")
		}
		return nil
	}

	w.warnings = append(w.warnings, warnings...)
	w.command.Rollout = &rules.RolloutPlan{Strategy: *w.Strategy, Steps: steps}
	w.decision, err = rules.Decide(w.state, w.command)
	return err
}

// diffInWaves returns the part of the write that a rollout can deliver, and the operations that must take
// effect immediately instead.
func (w *write) diffInWaves() (*diff.Diff, []intent.Op, error) {
	immediate := w.command
	immediate.Ops = rules.ImmediateOps(w.command.Ops, w.decision.Effects)
	if len(immediate.Ops) == 0 {
		return w.diff, nil, nil
	}
	first, err := rules.Decide(w.state, immediate)
	if err != nil {
		return nil, nil, err
	}

	rest := slices.DeleteFunc(state.ChangedPaths(w.diff.Changes), func(p intent.Path) bool { return w.state.Stored(p) != first.Next.Stored(p) })
	return diff.New(first.Next, w.diff.New, first.Next.ChangesTo(w.diff.New, rest)), immediate.Ops, nil
}

// nameObjects returns the name of the first object in paths, followed by the number of remaining objects.
func nameObjects(paths []intent.Path) string {
	name := document.Name(paths[0])
	if len(paths) > 1 {
		name += fmt.Sprintf(" and %d more", len(paths)-1)
	}
	return name
}

// warnOfAmendedRollouts returns a warning for each way in which the write changes, replaces or cancels an
// active rollout.
func warnOfAmendedRollouts(_ context.Context, w *write) (out []string, _ error) {
	if w.command.Kind != rules.Transact {
		return nil, nil
	}
	for _, p := range w.command.Supersedes {
		out = append(out, "this change replaces rollout "+p.Name()+"; the clusters that received that rollout's change revert it until the new rollout reaches their wave")
	}
	overlaps := rules.Overlaps(w.state, w.command.Ops)
	name := func(indexes []int) string {
		var paths []intent.Path
		for _, i := range indexes {
			paths = append(paths, w.command.Ops[i].Path)
		}
		return nameObjects(paths)
	}
	for _, c := range w.diff.Changes {
		if c.Path.Kind() != intent.KindRollout || slices.Contains(w.command.Supersedes, c.Path) {
			continue
		}
		if was, is := c.Old.RolloutSpec().Progress, c.New.RolloutSpec().Progress; was.Phase != waves.RollingBack && is.Phase == waves.RollingBack {
			out = append(out, "rollout "+c.Path.Name()+" is being rolled back: "+is.Reason)
		}
		var o rules.Overlap
		if i := slices.IndexFunc(overlaps, func(o rules.Overlap) bool { return o.Rollout.Path == c.Path }); i >= 0 {
			o = overlaps[i]
		}
		outcome := "the rest of the rollout continues"
		if isSuperseded(c) {
			outcome = "the rollout is canceled, and its other changes are reverted on all clusters"
		}
		if len(o.Overriding) > 0 {
			out = append(out, fmt.Sprintf("this change overrides %s in rollout %s, and takes effect on all clusters immediately; %s", name(o.Overriding), c.Path.Name(), outcome))
		}
		if len(o.Withdrawing) > 0 {
			out = append(out, fmt.Sprintf("this change deletes %s, which rollout %s was still creating; the deletion takes effect on all clusters immediately; %s", name(o.Withdrawing), c.Path.Name(), outcome))
		}
		if len(o.Overriding)+len(o.Withdrawing) == 0 && isSuperseded(c) {
			out = append(out, "this change conflicts with rollout "+c.Path.Name()+" and cancels it; the rollout's change is immediately reverted on all clusters")
		}
	}
	return out, nil
}

func isSuperseded(c state.Change) bool {
	return c.Path.Kind() == intent.KindRollout && c.New.RolloutSpec().Progress.Phase == waves.Superseded
}
