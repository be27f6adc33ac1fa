package rules

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// A BusyError rejects a write that must wait until a rollout has ended. It wraps an [intent.Error].
type BusyError struct {
	Rollout intent.Path
	Phase   waves.Phase
	Group   intent.Path // the group that both the write and the rollout change; "" for any other conflict
	// IsRevert is true if the write reverts the rollout's change, but also contains other changes.
	IsRevert bool
}

// Error names the rollout, and the ways to end it. Undoing comes first, because the other ways would deliver a faulty
// change to all clusters before its correction.
func (e *BusyError) Error() string {
	name := e.Rollout.Name()
	subject := "objects that this write depends on"
	if e.Group != "" {
		subject = document.Mention(e.Group).Name
	}
	switch {
	case e.IsRevert:
		return fmt.Sprintf("this write reverts rollout %s, which is therefore rolling back; its other changes can be applied when the rollback has ended",
			name)
	case e.Phase == waves.Paused:
		return fmt.Sprintf("rollout %s is changing %s, and is paused: if its change is at fault, revert it, or run `meshwright rollout abort %[1]s` and then apply the correction; only if all of its change is good, run `meshwright rollout resume %[1]s`",
			name, subject)
	case e.Phase == waves.RollingBack:
		return fmt.Sprintf("rollout %s is rolling back %s: wait for it to end, or hurry it with `meshwright rollout promote %[1]s --full`",
			name, subject)
	}
	return fmt.Sprintf("rollout %s is still changing %s: if this write corrects it, run `meshwright rollout abort %[1]s` first; otherwise wait for it to end, or, if all of its change is good, hurry it with `meshwright rollout promote %[1]s --full`",
		name, subject)
}

// Unwrap returns the rejection as an [intent.Error].
func (e *BusyError) Unwrap() error { return &intent.Error{Kind: intent.Conflict, Detail: e.Error()} }

// HeldConflict returns the error for a write outside the groups of rollout o that conflicts with its change. It is a
// [BusyError], unless the author is a tenant of another project, who must learn nothing about the rollout.
func HeldConflict(c Command, o *intent.Object) error {
	if c.Confined && !slices.ContainsFunc(intent.ProjectsOf(intent.PathsOf(c.Ops)), o.RolloutSpec().HasProject) {
		return intent.Errorf(intent.Conflict,
			"this write uses a name that is already taken, or removes an object that is in use: choose another name, try again later, or ask an admin")
	}
	return &BusyError{Rollout: o.Path, Phase: o.RolloutSpec().Progress.Phase}
}

// checkGroupsAreFree rejects a transaction that changes a group in which a rollout is active, unless the transaction only
// reverts that rollout. It returns the reverted rollout, or nil.
func (tx *txn) checkGroupsAreFree() (reverted *intent.Object, _ error) {
	changes := tx.changesInGroups()
	paths := append(state.ChangedPaths(changes), pathsOf(tx.heldDeletions)...)
	active := tx.base.RolloutsAt(paths...)
	if len(active) == 0 {
		return nil, nil
	}

	i := slices.IndexFunc(active, tx.reverts)
	o := active[max(0, i)]
	differsFromHold := func(c state.Change) bool {
		held, isHeld := o.RolloutSpec().Hold.Version(c.Path)
		return !isHeld || changesContent(state.Change{Old: held, New: c.New})
	}
	if i >= 0 && len(tx.heldDeletions) == 0 && !slices.ContainsFunc(changes, differsFromHold) {
		return o, nil
	}

	shared := slices.IndexFunc(paths, func(p intent.Path) bool { return slices.Contains(tx.base.RolloutsAt(p), o) })
	return nil, &BusyError{
		Rollout:  o.Path,
		Phase:    o.RolloutSpec().Progress.Phase,
		Group:    paths[shared].Group(),
		IsRevert: i >= 0 && !tx.rollbackReadmits(o),
	}
}

// rollbackReadmits reports whether rolling back o would undo a revocation that was made outside an apply set, which
// needs a confirmation or an abort.
func (tx *txn) rollbackReadmits(o *intent.Object) bool {
	held := tx.base.WithHold(o)
	return len(Readmissions(tx.base, held, tx.base.ChangesTo(held, o.RolloutSpec().Hold.Paths()))) > 0
}

// reverts reports whether the transaction undoes all of the change that rollout o delivers.
func (tx *txn) reverts(o *intent.Object) bool {
	r := o.RolloutSpec()
	return r.Progress.Phase != waves.RollingBack && !slices.ContainsFunc(r.Hold.Versions, func(held intent.HeldVersion) bool {
		stored := tx.base.Stored(held.Path)
		written := tx.next.Stored(held.Path)
		if !changesContent(state.Change{Old: held.Object, New: written}) {
			return false
		}
		change := describeEdits(held.Object, stored)
		reversal := describeEdits(stored, held.Object)
		return written == stored || len(editsIn(written, change)) > 0 || !hasAllEdits(written, reversal)
	})
}

func pathsOf(objects []*intent.Object) (paths []intent.Path) {
	for _, o := range objects {
		paths = append(paths, o.Path)
	}
	return paths
}

// checkNotOvertaken rejects an apply that has waited while a newer apply of its set was accepted. a may be nil.
func checkNotOvertaken(st *state.State, a *state.SetApply) error {
	if a != nil && a.HasWaited && st.LastSubmission(a.Name, a.Projects).After(a.SubmittedAt) {
		return intent.Errorf(intent.Precondition,
			"a newer commit was applied to apply set %s while this one was waiting, so this one was dropped: if it is the latest commit, apply it again",
			a.Name)
	}
	return nil
}
