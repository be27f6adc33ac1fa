package rules

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// revertChange stores a rollout's held versions again, and holds the reverted versions for the clusters that have
// received them. It validates nothing, so that an abort can't fail.
func (tx *txn) revertChange(r *intent.RolloutSpec) (err error) {
	previous := versionsOf(r.Hold)
	reverted := versions{}
	for p, o := range previous {
		reverted[p] = tx.base.Stored(p)
		if o != nil && reverted[p] != nil {
			restored := *o
			restored.Metadata.Generation = reverted[p].Metadata.Generation + 1
			previous[p] = &restored
		}
	}
	if err := tx.putVersions(previous, r.Hold.VIPs); err != nil {
		return err
	}
	r.Hold, err = newHold(tx.Snapshot(), reverted, tx.previousVIPs())
	return err
}

// RevertReason is the reason of a rollout that rolls back because of a write.
const RevertReason = "a later write has reverted its change"

// rollBack cancels the rollout o, whose held versions the transaction has stored again.
func (tx *txn) rollBack(c Command, o *intent.Object) (err error) {
	r := *o.RolloutSpec()
	reverted := versions{}
	for _, p := range r.Hold.Paths() {
		reverted[p] = tx.base.Stored(p)
	}
	for held := range r.Hold.Objects {
		if reverted[held.Path] == nil { // the age of an object decides conflicts
			recreated := *tx.next.Stored(held.Path)
			recreated.Metadata.CreatedAt = held.Metadata.CreatedAt
			tx.Put(&recreated)
		}
	}
	if r.Hold, err = newHold(tx.Snapshot(), reverted, tx.previousVIPs()); err != nil {
		return err
	}
	return tx.moveRollout(o.Path, r, waves.Event{Action: waves.Cancel, By: c.By, Reason: RevertReason})
}

// abortedEdits returns the edits from held to stored of the objects in hold. It omits the documents that have only lost
// access, so that an abort blocks no revocation. It returns nil if there are no edits. changed lists all paths of the rollout.
func abortedEdits(held, stored *state.State, changed []intent.Path, hold *intent.Hold) map[intent.Path]intent.Edits {
	changes := held.ChangesTo(stored, hold.Paths())
	doesMore := map[intent.Path]bool{}
	for _, c := range WithoutRevocations(held, stored, changes) {
		if c.New != nil || !onlyGrantsAccess(c.Old) {
			doesMore[c.Path.Document()] = true
		}
	}
	if len(doesMore) == 0 {
		return nil
	}

	edits := map[intent.Path]intent.Edits{}
	for _, p := range changed { // a revocation stays, but may be the mistake, so undoing it corrects its document too
		if clientOf(p) != "" && doesMore[p.Document()] {
			edits[p] = describeEntry(stored.Stored(p))
		}
	}
	for _, c := range changes {
		if doesMore[c.Path.Document()] {
			edits[c.Path] = describeEdits(c.Old, c.New)
		}
	}
	return edits
}

// maxAbortedNames limits the documents that the rejection of an aborted change lists.
const maxAbortedNames = 20

// checkNotAborted rejects a transaction that repeats all of a document's aborted change. A pipeline applies all of its
// documents for each commit, so the next commit would otherwise deliver the change again.
func (tx *txn) checkNotAborted(changes []state.Change) error {
	for _, o := range tx.base.AbortedAt(state.ChangedPaths(changes)...) {
		aborted := o.RolloutSpec().Aborted
		isCorrected := map[intent.Path]bool{}
		for p, edits := range aborted {
			if !hasAllEdits(tx.next.Stored(p), edits) {
				isCorrected[p.Document()] = true
			}
		}

		var names []string
		for _, c := range changes {
			losesParent := c.Path.Parent() != "" && tx.next.Stored(c.Path.Parent()) == nil // that is another change
			if !losesParent && !isCorrected[c.Path.Document()] && !hasAllEdits(c.Old, aborted[c.Path]) {
				names = append(names, document.Mention(c.Path.Document()).Name) // the author may read what the write changes
			}
		}
		names = slices.Compact(slices.Sorted(slices.Values(names)))
		names = abbrev.List(names, maxAbortedNames, "")
		if len(names) > 0 {
			return intent.Errorf(intent.Conflict,
				"this write repeats changes that rollout %s has rolled back, in %s: see why with `meshwright rollout status %[1]s`, "+
					"and revert or correct them; if they were not at fault, run `meshwright rollout forget %[1]s`; to revoke a client in the meantime, run `meshwright delete client`",
				o.Path.Name(), strings.Join(names, ", "))
		}
	}
	return nil
}
