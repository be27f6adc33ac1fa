package state

import (
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// A Txn collects the changes of one write, and maintains a State that contains them. It validates nothing, and
// never modifies the State on which it began.
type Txn struct {
	base, next *State
	copied     []any // the trees that belong to next

	written     []Change            // from base to next, in the order of the first write; Old and New may be the same
	positions   map[intent.Path]int // in written
	sideEffects SideEffects

	outcome Outcome // without the objects
	writes  *keySet // nil unless the Txn is from [State.Begin]
}

// Begin starts a write at the next revision. The State's time never decreases, even if at is earlier.
func (s *State) Begin(at time.Time) *Txn {
	tx := begin(s, at)
	tx.next.revision++
	tx.writes = newKeySet()
	return tx
}

// begin starts a Txn that keeps the revision and produces no outcome.
func begin(s *State, at time.Time) *Txn {
	next := s.WithoutCaches()
	next.at = later(NormalizeTime(at), s.at)
	return &Txn{base: s, next: next, positions: map[intent.Path]int{}}
}

// NormalizeTime returns a time as the State stores it: in UTC and without a
// monotonic clock reading, so that it is the same after a restart. A time that
// JSON can't represent becomes the zero time.
func NormalizeTime(at time.Time) time.Time {
	at = at.Round(0).UTC()
	if at.Year() < 1 || at.Year() > 9999 {
		return time.Time{}
	}
	return at
}

// View returns a State that changes with each write of the Txn. It must not be used for [topology.Conflicts], [topology.ClientsOn],
// [topology.ClientsOfApp] or [State.WithHold], whose results are cached: use [Txn.Snapshot].
func (tx *Txn) View() *State { return tx.next }

// Snapshot returns an immutable State with the changes so far. Its history doesn't contain them.
func (tx *Txn) Snapshot() *State {
	tx.copied = nil // further writes must copy the trees again
	return tx.next.WithoutCaches()
}

// Put stores an object. The caller must not modify it afterwards.
func (tx *Txn) Put(o *intent.Object) { tx.replace(o.Path, o) }

// Delete removes one object, without its children. Deleting a cluster also deletes its status.
func (tx *Txn) Delete(p intent.Path) {
	tx.replace(p, nil)
	if p.Kind() == intent.KindCluster {
		tx.resetStatus(p)
		tx.outcome.ResetClusters = append(tx.outcome.ResetClusters, p)
	}
}

// replace stores an object, or deletes it if o is nil, and updates the indexes.
func (tx *Txn) replace(p intent.Path, o *intent.Object) {
	kind := p.Kind()
	old := tx.next.Stored(p)
	var moved []*intent.Object // their index keys depend on the group
	if kind == intent.KindGroup && changesIndexKeys(old, o) {
		moved = tx.next.namespacedObjects(p)
	}
	previous := tx.next.keysOfAll(append(moved, old))

	objects := writable(tx, &tx.next.objects[slices.Index(intent.AllKinds, kind)])
	if o == nil {
		objects.Delete(p)
	} else {
		objects.Set(p, o)
	}
	if kind == intent.KindCluster {
		if tx.next.selections == tx.base.selections {
			tx.next.selections = tx.base.selections.after(p)
		} else {
			tx.next.selections = &selections{}
		}
	}
	if kind == intent.KindFormerDomain { // the cached trust domain summaries depend on former domains
		tx.next.selections = &selections{}
	}
	tx.reindex(previous, tx.next.keysOfAll(append(moved, o)))

	if i, isWritten := tx.positions[p]; isWritten {
		tx.written[i].New = o
		return
	}
	tx.positions[p] = len(tx.written)
	tx.written = append(tx.written, Change{Path: p, Old: old, New: o})
}

// Changes returns the changed objects, in the order of the first write to each. It omits objects that were created and
// deleted again, and a service of which only entries have changed.
func (tx *Txn) Changes() []Change {
	return slices.DeleteFunc(tx.allChanges(), Change.isOnlyDocumentChange)
}

// DocumentChanges is like [Txn.Changes], but reports the change to an entry as a change to its service. It is complete
// only after [Txn.UpdateDocuments].
func (tx *Txn) DocumentChanges() []Change {
	return slices.DeleteFunc(tx.allChanges(), func(c Change) bool { return c.Path.IsEntry() })
}

func (tx *Txn) allChanges() []Change {
	return slices.DeleteFunc(slices.Clone(tx.written), func(c Change) bool { return c.Old == c.New })
}

// Outcome ends the Txn, and returns its changes without a precondition.
func (tx *Txn) Outcome() *Outcome {
	o := tx.outcome
	for _, c := range tx.DocumentChanges() {
		o.Objects = append(o.Objects, StoredObject{c.Path, withoutKnownHold(c)})
		track(tx.writes, objectSpace, c.Path)
	}
	for _, c := range tx.Changes() {
		track(tx.writes, objectSpace, c.Path)
		if invalidatesLists(c) {
			for key := range listKeys(c.Path.Kind(), string(c.Path)) {
				tx.writes.add(key)
			}
		}
	}
	for project, growth := range tx.UsageGrowth() {
		if growth != (Usage{}) {
			track(tx.writes, usageSpace, project)
		}
	}

	if len(o.Objects) > 0 {
		o.Revision = tx.next.revision
	}
	o.At = tx.next.at
	o.Writes = tx.writes.close()
	return &o
}

// invalidatesLists reports whether a change invalidates the decisions that have listed objects of its kind.
// docs/design/write-path.md explains the exceptions.
func invalidatesLists(c Change) bool {
	if c.Path.Kind() == intent.KindCluster {
		return c.Old != nil
	}
	return !keepsHold(c)
}

// keepsHold reports whether a change only updates the progress of an active rollout.
func keepsHold(c Change) bool {
	if c.Path.Kind() != intent.KindRollout || !IsActiveRollout(c.Old) || c.New == nil {
		return false
	}
	return c.Old.RolloutSpec().Hold == c.New.RolloutSpec().Hold
}

// withoutKnownHold returns the change's new object as it is written to the log. It omits a rollout's
// unchanged hold, because each step would otherwise repeat all objects that the rollout holds.
func withoutKnownHold(c Change) *intent.Object {
	if !keepsHold(c) {
		return c.New
	}
	o := *c.New
	r := *c.New.RolloutSpec()
	r.Changes = nil
	r.Hold = nil
	o.Spec = &r
	return &o
}
