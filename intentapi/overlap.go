package intentapi

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// leaveDeletionsToRollouts marks the deletions that an active rollout is carrying out, if the request
// asks for a rollout itself: its author does not want them at once.
func (r *request) leaveDeletionsToRollouts(command state.Command) (state.Command, error) {
	if _, asksForWaves := r.Gin.GetQuery("rollout"); !asksForWaves {
		return command, nil
	}
	marked := slices.Clone(command.Ops)
	for i := range marked {
		marked[i].Prune = marked[i].Method == intent.Delete
	}
	for _, o := range r.Set.Overlaps(marked) {
		var err error
		if command, err = command.WithDigest(); err != nil { // an idempotency key stands for the command without marks
			return command, err
		}
		command.Ops = slices.Clone(command.Ops)
		for _, i := range o.Repeated {
			command.Ops[i].Prune = marked[i].Prune
		}
	}
	return command, nil
}

// preferRolloutContent replaces the objects of updates that change nothing in the object of a
// rollout. An update builds on the stored object, so it would else revert the rollout's change of
// the fields that it does not mention. resolve returns the operations of the write for a Set.
func (r *request) preferRolloutContent(ops []intent.Op, resolve func(*state.Set) ([]intent.Op, error)) {
	for _, o := range r.Set.RolloutsAt(pathsOf(ops)...) {
		spec := o.Spec.(*intent.RolloutSpec)
		if spec.Progress.Phase == waves.RollingBack || !slices.ContainsFunc(ops, func(op intent.Op) bool { return spec.Writes(op.Path) }) {
			continue
		}
		trial, err := resolve(r.Set.WithRollout(o))
		if err != nil {
			continue
		}
		for _, overlap := range r.Set.Overlaps(trial) {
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
func (r *request) noteRunningRollouts(set *state.Set, ops []intent.Op, done *commitResult) {
	var first *intent.Object
	repeated := 0
	for _, o := range set.Overlaps(ops) {
		if name := o.Rollout.Path.Name(); len(o.Repeated) > 0 && (done.rollout == nil || done.rollout.Name != name) {
			if done.running, repeated = append(done.running, name), repeated+len(o.Repeated); first == nil {
				first = o.Rollout
			}
		}
	}
	_, asksForWaves := r.Gin.GetQuery("rollout")
	if first == nil || done.preview != nil || done.rollout != nil || repeated < len(ops) && (!asksForWaves || len(done.Changes) > 0) {
		return
	}
	done.rollout = describeRollout(set, first, nil)
	if !r.canReadRollout(first) {
		done.rollout.Changes = slices.DeleteFunc(done.rollout.Changes, func(c response.RolloutChange) bool { return !r.CanRead(c.Path) })
		done.rollout.By, done.rollout.Reason, done.rollout.Events = "", "", []waves.Event{}
		done.rollout.Strategy.Description, done.rollout.Strategy.Metric = "", nil
	}
}

// describeOverlaps returns a warning for each rollout that a write amends or ends.
func describeOverlaps(overlaps []state.Overlap, ops []intent.Op, changes []state.Change) (out []string) {
	name := func(indexes []int) string {
		p := ops[indexes[0]].Path
		if len(indexes) > 1 {
			return fmt.Sprintf("the %s %s and %d more", p.Kind().Noun(), p, len(indexes)-1)
		}
		return fmt.Sprintf("the %s %s", p.Kind().Noun(), p)
	}
	for _, c := range changes {
		if c.Path.Kind() != intent.KindRollout {
			continue
		}
		if was, is := c.Old.Spec.(*intent.RolloutSpec).Progress, c.New.Spec.(*intent.RolloutSpec).Progress; was.Phase != waves.RollingBack && is.Phase == waves.RollingBack {
			out = append(out, "rollout "+c.Path.Name()+" is rolled back: "+is.Reason)
		}
		var o state.Overlap
		if i := slices.IndexFunc(overlaps, func(o state.Overlap) bool { return o.Rollout.Path == c.Path }); i >= 0 {
			o = overlaps[i]
		}
		outcome := "the rest of the rollout goes on"
		if isSuperseded(c) {
			outcome = "the rollout ends, and no cluster keeps anything else of it"
		}
		if len(o.Overriding) > 0 {
			out = append(out, fmt.Sprintf("the write takes %s out of rollout %s, and all clusters get the write at once; %s", name(o.Overriding), c.Path.Name(), outcome))
		}
		if len(o.Withdrawing) > 0 {
			out = append(out, fmt.Sprintf("only rollout %s had %s, which its clusters lose at once; %s", c.Path.Name(), name(o.Withdrawing), outcome))
		}
		if len(o.Overriding)+len(o.Withdrawing) == 0 && isSuperseded(c) {
			out = append(out, "the write contradicts rollout "+c.Path.Name()+" and ends it: all clusters lose its change at once")
		}
	}
	return out
}

func isSuperseded(c state.Change) bool {
	return c.Path.Kind() == intent.KindRollout && c.New.Spec.(*intent.RolloutSpec).Progress.Phase == waves.Superseded
}

// compareWithRollouts makes a preview compare the objects that a write takes out of rollouts with
// their content there. Else a write that reverts a rollout would seem to change no object.
func (r *request) compareWithRollouts(preview *response.Preview, next *state.Set, ops []intent.Op) {
	for _, o := range r.Set.Overlaps(ops) {
		staged := r.Set.WithRollout(o.Rollout)
		var paths []intent.Path
		for _, i := range slices.Concat(o.Overriding, o.Withdrawing) {
			paths = append(paths, ops[i].Path)
		}
		for _, c := range staged.ChangesTo(next, paths) {
			if r.canExport(c.Path) && r.canReadRollout(o.Rollout) && !slices.ContainsFunc(preview.Objects, func(known response.ObjectChange) bool { return known.Path == c.Path }) {
				preview.Objects = append(preview.Objects, response.ObjectChange{Path: c.Path, Effect: c.Effect(), Before: objectBody(c.Old), After: objectBody(c.New)})
			}
		}
	}
}
