package intentapi

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// preferRolloutContent makes a partial update use a rollout's version of the object, if that version already
// contains the update. A partial update builds on the stored object, so it would otherwise revert the rollout's
// changes to the fields that it does not mention. resolve returns the write's operations for a given State.
func preferRolloutContent(st *state.State, ops []intent.Op, resolve func(*state.State) ([]intent.Op, error)) {
	for _, o := range st.RolloutsAt(intent.PathsOf(ops)...) {
		spec := o.RolloutSpec()
		if spec.Progress.Phase == waves.RollingBack || !slices.ContainsFunc(ops, func(op intent.Op) bool { return spec.Writes(op.Path) }) {
			continue
		}
		trial, err := resolve(st.WithRollout(o))
		if err != nil {
			continue
		}
		for _, overlap := range rules.Overlaps(st, trial) {
			for _, i := range overlap.Repeated {
				if overlap.Rollout == o {
					ops[i].Object = trial[i].Object
				}
			}
		}
	}
}

// noteRunningRollouts records in done the rollouts that were already delivering some of ops. If the write only
// repeats such a rollout, that rollout becomes the response.
func (r *request) noteRunningRollouts(st *state.State, ops []intent.Op, done *commitResult) {
	var first *intent.Object
	repeated := 0
	for _, o := range rules.Overlaps(st, ops) {
		name := o.Rollout.Path.Name()
		isSuperseded := slices.Contains(done.Command.Supersedes, o.Rollout.Path)
		isOwn := done.rollout != nil && done.rollout.Name == name
		if len(o.Repeated) == 0 || isSuperseded || isOwn {
			continue
		}

		done.running = append(done.running, name)
		repeated += len(o.Repeated)
		if first == nil {
			first = o.Rollout
		}
	}
	_, asksForWaves := r.Gin.GetQuery("rollout")
	hasResponse := done.preview != nil || done.rollout != nil
	onlyRepeats := repeated >= len(ops) || (asksForWaves && len(done.Changes) == 0)
	if first == nil || hasResponse || !onlyRepeats {
		return
	}
	done.rollout = describeRollout(st, first, nil)
	if !r.canReadRollout(first) {
		done.rollout.Changes = slices.DeleteFunc(done.rollout.Changes, func(c response.RolloutChange) bool { return !r.CanRead(c.Path) })
		done.rollout.By, done.rollout.Reason, done.rollout.Events = "", "", []waves.Event{}
		done.rollout.Strategy.Description, done.rollout.Strategy.Metric = "", nil
	}
}

// changesWithRollouts returns a write's changes. For an object that the write removes from a rollout, it
// compares the new version with the rollout's version. Otherwise a write that reverts a rollout would appear to
// change nothing.
func changesWithRollouts(d *diff.Diff, ops []intent.Op) []state.Change {
	changes := slices.Clone(d.Changes)
	for _, o := range rules.Overlaps(d.Old, ops) {
		var paths []intent.Path
		for _, i := range slices.Concat(o.Overriding, o.Withdrawing) {
			paths = append(paths, ops[i].Path)
		}
		for _, c := range d.Old.WithRollout(o.Rollout).ChangesTo(d.New, paths) {
			if !slices.ContainsFunc(changes, func(known state.Change) bool { return known.Path == c.Path }) {
				changes = append(changes, c)
			}
		}
	}
	return changes
}
