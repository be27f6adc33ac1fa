package rules

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// While a rollout is active, there is a stored State and a held State. The only writes that change the rollout's groups
// are revocations, which apply to both States. Any other write must be valid in both. See docs/design/rollouts.md.

// versions contains one version of each object. Nil means that the object does not exist.
type versions map[intent.Path]*intent.Object

func versionsOf(h *intent.Hold) versions {
	out := make(versions, len(h.Versions))
	for _, v := range h.Versions {
		out[v.Path] = v.Object
	}
	return out
}

// newVersions returns the versions that changes store.
func newVersions(changes []state.Change) versions {
	out := make(versions, len(changes))
	for _, c := range changes {
		out[c.Path] = c.New
	}
	return out
}

// CanHold reports whether some clusters can keep the old version of an object while others receive the new version. That
// is true for groups and for the objects in them.
func CanHold(c state.Change) bool { return c.Path.Group() != "" }

// changesInGroups returns the transaction's changes that a rollout would hold.
func (tx *txn) changesInGroups() []state.Change {
	return slices.DeleteFunc(tx.Changes(), func(c state.Change) bool { return !CanHold(c) || !changesContent(c) })
}

// newHold returns the hold for the versions that can be held and whose content differs from the stored versions.
// vips contains the addresses that their hosts had.
func newHold(stored *state.State, held versions, vips map[string]v1.VIP) (*intent.Hold, error) {
	maps.DeleteFunc(held, func(p intent.Path, o *intent.Object) bool {
		c := state.Change{Path: p, Old: o, New: stored.Stored(p)}
		return !CanHold(c) || !changesContent(c)
	})
	trial := begin(stored, stored.Time())
	if err := trial.putVersions(held, vips); err != nil {
		return nil, err
	}

	hold := &intent.Hold{VIPs: trial.allocatedVIPs, Keys: trial.Outcome().Writes}
	for _, p := range slices.Sorted(maps.Keys(held)) {
		o := held[p]
		if o != nil && o.Document != nil { // its entries are held separately, and may have been revoked since
			o = &intent.Object{Path: p, Metadata: o.Metadata, Spec: o.Spec}
		}
		hold.Versions = append(hold.Versions, intent.HeldVersion{Path: p, Object: o})
	}
	return hold, nil
}

// changesContent reports whether c changes more than the metadata that only describes an object.
func changesContent(c state.Change) bool {
	if c.Old == c.New || c.Old == nil || c.New == nil {
		return c.Old != c.New
	}
	return !intent.IsSameEncoded(c.Old.Spec, c.New.Spec)
}

// replaceObjects stores versions of objects as they are.
func (tx *txn) replaceObjects(all versions) {
	paths := slices.Sorted(maps.Keys(all))
	for _, p := range slices.Backward(paths) {
		if all[p] == nil {
			tx.deleteTree(p)
		}
	}
	for _, p := range paths {
		if all[p] != nil {
			tx.Put(all[p])
		}
	}
}

// putVersions is like [txn.replaceObjects], and gives the objects' hosts the addresses in vips.
func (tx *txn) putVersions(all versions, vips map[string]v1.VIP) error {
	tx.replaceObjects(all)
	tx.reservedVIPs = vips
	_, err := tx.allocateVIPs()
	return err
}

// deleteTree deletes the object at p, if it exists, and its descendants.
func (tx *txn) deleteTree(p intent.Path) {
	if tx.next.Stored(p) == nil {
		return
	}
	for _, o := range slices.Backward(slices.Collect(tx.next.Children(p))) {
		tx.Delete(o.Path)
	}
	tx.Delete(p)
}

// updateHolds applies the command's changes to the held State of each rollout that it doesn't control. It rejects a
// transaction that is invalid in a held State, unless it is a revocation, which must not fail.
func (tx *txn) updateHolds(c Command, d *Decision) error {
	changes := slices.DeleteFunc(tx.Changes(), func(c state.Change) bool { return c.Path.Kind() == intent.KindRollout })
	if len(changes)+len(tx.heldDeletions) == 0 {
		return nil
	}
	for _, o := range tx.affectedRollouts(c, changes) {
		held := tx.repeatIn(o, changes, d.RevokesInGroups)
		if c.Kind == Transact && !d.IsRevocation && held.validateChanges(nil) != nil {
			return HeldConflict(c, o)
		}
		if err := tx.replaceHold(c, o, held, changes); err != nil {
			return err
		}
	}
	return nil
}

// affectedRollouts returns the other active rollouts in whose held States the command's changes may be invalid, or may
// have another effect.
func (tx *txn) affectedRollouts(c Command, changes []state.Change) []*intent.Object {
	if c.Kind == Quarantine && !c.Quarantine.IsRelease {
		return nil // reading the rollouts would let them delay the quarantine
	}
	nearby := tx.base.RolloutsAt(append(state.ChangedPaths(changes), pathsOf(tx.heldDeletions)...)...)
	return slices.DeleteFunc(tx.base.ActiveRollouts(), func(o *intent.Object) bool {
		isControlled := tx.next.Untracked().Get(o.Path) != o
		isAffected := slices.Contains(nearby, o) || tx.next.MayDependOn(o)
		return isControlled || !isAffected
	})
}

// repeatIn returns a transaction that applies changes to the held State of rollout o. If isRevoking is false, the changes
// must not affect the content of the rollout's groups.
func (tx *txn) repeatIn(o *intent.Object, changes []state.Change, isRevoking bool) *txn {
	held := tx.beginOn(tx.base.WithHold(o))
	isSkipped := func(c state.Change) bool { return CanHold(c) && (isRevoking || !changesContent(c)) }
	held.replaceObjects(newVersions(slices.DeleteFunc(slices.Clone(changes), isSkipped)))
	if isRevoking {
		revocation := heldRevocation{before: tx.base, after: tx.next, hold: o.RolloutSpec().Hold, held: held}
		revocation.apply(tx.changesInGroups(), tx.heldDeletions)
	}
	return held
}

// replaceHold makes rollout o hold whatever differs between held and the stored State. If nothing does, the rollout ends.
func (tx *txn) replaceHold(c Command, o *intent.Object, held *txn, changes []state.Change) (err error) {
	r := *o.RolloutSpec()
	old := o.RolloutSpec().Hold
	candidates := versions{}
	for _, p := range slices.Concat(old.Paths(), state.ChangedPaths(changes), state.ChangedPaths(held.Changes())) {
		candidates[p] = held.next.Stored(p)
	}
	vips := tx.previousVIPs()
	maps.Copy(vips, old.VIPs)
	if r.Hold, err = newHold(tx.Snapshot(), candidates, vips); err != nil {
		return err
	}

	switch isEmpty := len(r.Hold.Versions) == 0; {
	case isEmpty && tx.reverts(o):
		return tx.moveRollout(o.Path, r, waves.Event{Action: waves.Cancel, By: c.By, Reason: RevertReason},
			waves.Event{Action: waves.Complete, By: c.By})
	case isEmpty:
		return tx.moveRollout(o.Path, r, waves.Event{Action: waves.Complete, By: c.By, Reason: "a revocation has left nothing to deliver"})
	case !intent.IsSameEncoded(r.Hold, old):
		tx.putRollout(o.Path, r)
	}
	return nil
}
