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

// preferRolloutContent replaces the objects of updates that change nothing in the object of a
// rollout. An update builds on the stored object, so it would else revert the rollout's change of
// the fields that it does not mention. resolve returns the operations of the write for a State.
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

// noteRunningRollouts adds the rollouts to a result that were delivering some of its operations
// already. A write that only asks for such a rollout again gets it as its response.
func (r *request) noteRunningRollouts(st *state.State, ops []intent.Op, done *commitResult) {
	var first *intent.Object
	repeated := 0
	for _, o := range rules.Overlaps(st, ops) {
		if name := o.Rollout.Path.Name(); len(o.Repeated) > 0 && !slices.Contains(done.Command.Supersedes, o.Rollout.Path) && (done.rollout == nil || done.rollout.Name != name) {
			if done.running, repeated = append(done.running, name), repeated+len(o.Repeated); first == nil {
				first = o.Rollout
			}
		}
	}
	_, asksForWaves := r.Gin.GetQuery("rollout")
	if first == nil || done.preview != nil || done.rollout != nil || repeated < len(ops) && (!asksForWaves || len(done.Changes) > 0) {
		return
	}
	done.rollout = describeRollout(st, first, nil)
	if !r.canReadRollout(first) {
		done.rollout.Changes = slices.DeleteFunc(done.rollout.Changes, func(c response.RolloutChange) bool { return !r.CanRead(c.Path) })
		done.rollout.By, done.rollout.Reason, done.rollout.Events = "", "", []waves.Event{}
		done.rollout.Strategy.Description, done.rollout.Strategy.Metric = "", nil
	}
}

// changesWithRollouts returns the changes of a write. It compares the objects that the write takes out of rollouts with
// their content there. Otherwise a write that reverts a rollout would seem to change no object.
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
