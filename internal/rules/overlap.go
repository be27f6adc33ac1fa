package rules

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// An Overlap lists, by index, the operations in a write that affect the same objects as an active rollout.
type Overlap struct {
	Rollout *intent.Object

	// Repeated operations make the same change as the rollout. The write skips them and lets the rollout deliver
	// the change, so that a user can reapply a directory of documents while the rollout is running.
	Repeated []int
	// Withdrawing operations delete objects that the rollout creates and that are not stored yet.
	Withdrawing []int
	// Overriding operations are stored immediately, and remove their objects from the rollout. An operation
	// that writes the content that is already stored also overrides, because that is how a user reverts a change.
	Overriding []int
}

// Overlaps returns the overlaps of a write with the active rollouts, oldest first.
func Overlaps(s *state.State, ops []intent.Op) (out []Overlap) {
	for _, o := range s.RolloutsAt(intent.PathsOf(ops)...) {
		if overlap := overlapWith(s, o, ops); len(overlap.Repeated)+len(overlap.Withdrawing)+len(overlap.Overriding) > 0 {
			out = append(out, overlap)
		}
	}
	return out
}

func overlapWith(s *state.State, rollout *intent.Object, ops []intent.Op) Overlap {
	out, r := Overlap{Rollout: rollout}, rollout.RolloutSpec()
	byPath := map[intent.Path][]int{}
	for i, op := range ops {
		if r.Writes(op.Path) || slices.ContainsFunc(r.Ops, func(own intent.Op) bool { return covers(op, own.Path) }) {
			byPath[op.Path] = append(byPath[op.Path], i)
		}
	}
	if len(byPath) == 0 {
		return out
	}
	staged := s.WithRollout(rollout)
	// An explicit DELETE of a stored object never waits for a rollout, because it may revoke access.
	deletesAtOnce := func(op intent.Op) bool {
		return op.Method == intent.Delete && s.Stored(op.Path) != nil && (!op.Prune || staged.Stored(op.Path) != nil)
	}
	for i, op := range ops {
		indexes := byPath[op.Path]
		if len(indexes) == 0 {
			continue
		}
		switch last := ops[indexes[len(indexes)-1]]; {
		case op.Method == intent.Delete && len(indexes) == 1 && s.Stored(op.Path) == nil:
			if staged.Stored(op.Path) != nil {
				out.Withdrawing = append(out.Withdrawing, i)
			}
		case slices.ContainsFunc(ops, func(other intent.Op) bool { return covers(other, op.Path) && deletesAtOnce(other) }):
			out.Overriding = append(out.Overriding, i)
		case (op.Path.Kind() == intent.KindCluster || r.Progress.Phase == waves.RollingBack) && hasContent(s, last):
			// Not an override: the stored content is unchanged, and either the object is a cluster record, which
			// installers rewrite constantly, or the rollback is restoring the same content anyway.
		case hasContent(staged, last), last.Method == intent.Delete && len(indexes) == 1:
			out.Repeated = append(out.Repeated, i)
		default:
			out.Overriding = append(out.Overriding, i)
		}
	}
	return out
}

// covers reports whether op writes or deletes the object at p, directly or by deleting an ancestor.
func covers(op intent.Op, p intent.Path) bool {
	return op.Path == p || op.Method == intent.Delete && p.IsDeletedWith(op.Path)
}

// hasContent reports whether op's object is already stored in s with the same content.
func hasContent(s *state.State, op intent.Op) bool {
	if s.Stored(op.Path) == nil || op.Object == nil {
		return false
	}
	_, effect, _ := begin(s, s.Time()).applyOp(intent.Op{Method: intent.Put, Path: op.Path, Object: op.Object})
	return effect == intent.Unchanged
}

// divertedOps returns the effects of the operations that affect only a rollout and not the stored objects,
// keyed by operation index.
func divertedOps(overlaps []Overlap, superseded []intent.Path) map[int]intent.Effect {
	out := map[int]intent.Effect{}
	for _, o := range overlaps {
		for _, i := range o.Repeated {
			if !slices.Contains(superseded, o.Rollout.Path) {
				out[i] = intent.Unchanged
			}
		}
		for _, i := range o.Withdrawing {
			out[i] = intent.Deleted
		}
	}
	return out
}

// amendRollout updates a rollout so that it no longer changes the objects that c overrides or withdraws (see
// [Overlap]). The rest of the rollout continues, because a user may apply a directory of documents in several
// commands, and the later commands rely on the rollout to deliver its remaining changes.
func (tx *txn) amendRollout(c Command, o Overlap) error {
	p, r := o.Rollout.Path, *o.Rollout.RolloutSpec()
	if c.Rollout != nil && len(o.Overriding) > 0 {
		return intent.Errorf(intent.Conflict, "rollout %s is making a different change to the same objects: wait for it to end, or abort it", p.Name())
	}
	if len(o.Repeated) > 0 && r.Progress.Phase == waves.RollingBack {
		err := intent.Errorf(intent.Conflict, "rollout %s is rolling this change back: correct the change, or wait for the rollback to end", p.Name())
		return withOp(err, o.Repeated[0], c.Ops[o.Repeated[0]].Path)
	}
	taken := slices.Concat(o.Overriding, o.Withdrawing)
	if len(taken) == 0 {
		return nil
	}
	staged := tx.base.WithRollout(o.Rollout)
	check := begin(staged, tx.at)
	var deletions []intent.Op
	for _, i := range o.Withdrawing {
		if _, _, err := check.applyOp(c.Ops[i]); err != nil {
			return withOp(err, i, c.Ops[i].Path)
		}
		deletions = append(deletions, c.Ops[i])
	}
	rest := r
	rest.Ops = slices.DeleteFunc(opsAfterDeletions(staged, r.Ops, deletions), func(own intent.Op) bool {
		return slices.ContainsFunc(o.Overriding, func(i int) bool { return covers(c.Ops[i], own.Path) })
	})
	first := c.Ops[taken[0]].Path
	rest, err := resolveRollout(tx.Snapshot(), p, rest)
	if err == nil && len(rest.Resolved.Ops) > 0 && !slices.ContainsFunc(o.Overriding, func(i int) bool { return rest.Writes(c.Ops[i].Path) }) {
		reason := fmt.Sprintf("a later write removed %s from the rollout", document.Mention(first))
		return tx.moveRollout(p, rest, waves.Event{Action: waves.Amend, By: c.By, Reason: reason})
	}
	return tx.supersede(p, r, c, fmt.Errorf("both change %s", document.Mention(first)))
}

// opsAfterDeletions returns a rollout's operations without the objects that deletions remove. s must include
// the rollout's change. The result includes the usual side effects of the deletions, which prevent a deletion from
// widening access. For example, deleting a client's last allow rule sets the client's access to "listed".
func opsAfterDeletions(s *state.State, ops, deletions []intent.Op) []intent.Op {
	out, trial := slices.Clone(ops), begin(s, s.Time())
	if trial.transact(deletions, nil, &Result{}) != nil {
		return nil // the remaining operations depend on the deleted objects; drop the operations so that access can still be revoked
	}
	for _, c := range trial.Changes() {
		hasPath := func(op intent.Op) bool { return op.Path == c.Path }
		if c.New == nil {
			out = slices.DeleteFunc(out, hasPath)
		} else {
			out = append(out, intent.Op{Method: intent.Put, Path: c.Path, Object: c.New})
		}
	}
	return out
}

// amendRollouts updates the active rollouts after c's operations have been applied.
func (tx *txn) amendRollouts(c Command, overlaps []Overlap) error {
	for _, o := range overlaps {
		if err := tx.amendRollout(c, o); err != nil {
			return err
		}
	}
	if err := tx.abortUnauthorizedRollouts(c); err != nil {
		return err
	}
	if err := tx.carryRollouts(c); err != nil {
		return err
	}
	for _, o := range overlaps {
		if len(o.Repeated) == 0 {
			continue
		}
		// Some operations make the same changes as the rollout, so the write skipped them and left those changes
		// to the rollout. If the write also ends the rollout, the changes would either be lost or have to reach
		// all clusters at once, so reject the write.
		progress := tx.next.Get(o.Rollout.Path).RolloutSpec().Progress
		if progress.Phase.IsFinal() && slices.ContainsFunc(o.Repeated, func(i int) bool { return !hasContent(tx.Snapshot(), c.Ops[i]) }) {
			if c.Confined { // the reason may name objects in another project
				return intent.Errorf(intent.Conflict, "this write includes changes that rollout %s is still delivering, but would also end that rollout, so those changes would be lost; abort the rollout first, then retry the write", o.Rollout.Path.Name())
			}
			return intent.Errorf(intent.Conflict, "this write includes changes that rollout %s is still delivering, but would also end that rollout (%s), so those changes would be lost; abort the rollout first, then retry the write", o.Rollout.Path.Name(), progress.Reason)
		}
	}
	return nil
}

// rolloutThatCreates returns the active rollout that creates the object at p, or nil if the object is already
// stored or no rollout creates it.
func rolloutThatCreates(s *state.State, p intent.Path) *intent.Object {
	for _, o := range s.RolloutsAt(p) {
		if s.Stored(p) == nil && slices.ContainsFunc(o.RolloutSpec().Ops, func(op intent.Op) bool { return op.Path == p && op.Object != nil }) {
			return o
		}
	}
	return nil
}
