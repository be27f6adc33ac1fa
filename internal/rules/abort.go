package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// revertChange stores a rollout's held versions again, and holds the reverted versions for the clusters that have
// received them. It validates nothing, so that an abort can't fail.
func (tx *txn) revertChange(r *intent.RolloutSpec) (err error) {
	previous, reverted := versionsOf(r.Hold), versions{}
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
	r, reverted := *o.RolloutSpec(), versions{}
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

// abortedEdits returns the edits from held to stored of the objects at paths, except for revocations. It returns nil if
// there are none.
func abortedEdits(held, stored *state.State, paths []intent.Path) map[intent.Path]intent.Edits {
	edits := map[intent.Path]intent.Edits{}
	for _, c := range withoutRevocations(held, stored, held.ChangesTo(stored, paths)) {
		switch {
		case c.New == nil && onlyGrantsAccess(c.Old):
			continue
		case c.Path.Kind() == intent.KindGroup && c.Effect() == intent.Updated && !widensGroupClients(c.Old, c.New):
			c.Old = withNarrowedClients(c.Old, c)
		}
		edits[c.Path] = describeEdits(c.Old, c.New)
	}
	if len(edits) == 0 {
		return nil
	}
	return edits
}

// editsFor returns the aborted edits that c could repeat. A new route may be an aborted route under another name.
func editsFor(aborted map[intent.Path]intent.Edits, c state.Change) intent.Edits {
	edits := aborted[c.Path]
	if c.Old == nil && c.Path.Kind() == intent.KindRoute {
		for p, others := range aborted {
			if p.Kind() == intent.KindRoute && p.Service() == c.Path.Service() {
				edits.Added = slices.Concat(edits.Added, others.Added)
			}
		}
	}
	return edits
}

// maxAbortedNames limits the documents that the rejection of an aborted change lists.
const maxAbortedNames = 20

// checkNotAborted rejects a transaction that repeats any edit of an aborted change. A pipeline applies all of its
// documents for each commit, so the next commit would otherwise deliver the change again.
func (tx *txn) checkNotAborted() error {
	changes := tx.changesInGroups()
	for _, o := range tx.base.AbortedAt(state.ChangedPaths(changes)...) {
		var names []string
		aborted := o.RolloutSpec().Aborted
		for _, c := range changes {
			edits := editsFor(aborted, c)
			losesParent := c.Path.Parent() != "" && tx.next.Stored(c.Path.Parent()) == nil // that is another change
			if !losesParent && len(without(editsIn(c.New, edits), editsIn(c.Old, edits))) > 0 {
				names = append(names, document.Mention(c.Path.Document()).Name) // the author may read what the write changes
			}
		}
		if names = slices.Compact(slices.Sorted(slices.Values(names))); len(names) > maxAbortedNames {
			names = append(names[:maxAbortedNames], fmt.Sprintf("and %d more", len(names)-maxAbortedNames))
		}
		if len(names) > 0 {
			return intent.Errorf(intent.Conflict, "this write repeats changes that rollout %s has rolled back, in %s: see why with `meshwright rollout status %[1]s`, "+
				"and revert or correct them; if they were not at fault, run `meshwright rollout forget %[1]s`; to revoke a client in the meantime, run `meshwright delete client`",
				o.Path.Name(), strings.Join(names, ", "))
		}
	}
	return nil
}
