package state

import (
	"cmp"

	"github.com/meshwright/meshwright/api/intent"
)

// Change is one object before and after a command. Old is nil for a new object, New
// is nil for a deleted one.
type Change struct {
	Path intent.Path
	Old  *intent.Object
	New  *intent.Object
}

// Effect returns whether the object was created, replaced or deleted.
func (c Change) Effect() intent.Effect {
	switch {
	case c.Old == nil:
		return intent.Created
	case c.New == nil:
		return intent.Deleted
	}
	return intent.Replaced
}

// Transaction has all changes of one command.
type Transaction struct {
	Revision    intent.Revision
	Changes     []Change
	TraceParent string // continues [Command.TraceParent]
}

// Result is the outcome of a command.
type Result struct {
	Revision intent.Revision  // of the Set after the command
	Changes  []Change         // in the order of the operations; empty if nothing changed
	Objects  []*intent.Object // for each operation: the object after it, or nil if it was deleted
	Effects  []intent.Effect  // for each operation

	Lease *intent.Lease // the lease that an Acquire granted or renewed

	// Repeated is true if a command with the same ID was applied before, so that
	// this one changed nothing. Revision and Effects are then those of the first
	// command. Objects and Lease are the current ones, or nil if they are gone.
	Repeated bool
}

// Apply returns the Set after one command. If the command is refused, it returns
// s itself and an [intent.Error]; a command is never applied in part. The result depends
// only on s and c. The revision grows if the command changes an object or a
// setting, grants a lease, or starts a timeline.
// The objects of c become part of the new Set, so the
// caller must not change them any more.
//
// If the error is [ErrUnknownCommand], the node must stop.
func (s *Set) Apply(c Command) (*Set, Result, error) {
	switch c.Kind {
	case Transact, ControlRollout, Quarantine, Acquire, Configure, Restore, Release:
	case Acknowledge:
		return s.acknowledge(c)
	case SetStoreID:
		return s.setStoreID(c)
	case Upgrade:
		return s.upgrade(c.Format), Result{Revision: s.revision}, nil
	default:
		return s, Result{}, ErrUnknownCommand
	}
	c, err := c.WithDigest()
	if err != nil {
		return s, Result{Revision: s.revision}, err
	}
	if r, ok, err := s.findApplied(c); ok || err != nil {
		return s, r, err
	}
	if err := s.authorize(c); err != nil {
		return s, Result{Revision: s.revision}, err
	}
	switch c.Kind {
	case Restore:
		return s.applyRestorePart(c)
	case Acquire, Release:
		return s.applyLease(c)
	}
	if s.isClaim(c) {
		return s.applyClaim(c)
	}
	return s.applyChanges(c)
}

// applyChanges applies a Transact, Configure, ControlRollout or Quarantine command.
func (s *Set) applyChanges(c Command) (*Set, Result, error) {
	tx := begin(s, c.At)
	r := Result{Revision: tx.next.revision}
	var err error
	var overlaps []Overlap
	switch c.Kind {
	case Configure:
		err = tx.configure(c.Settings)
	case Quarantine:
		err = tx.changeQuarantine(c.Quarantine)
	case ControlRollout:
		c.By, err = tx.controlRollout(c)
	default:
		overlaps = s.Overlaps(c.Ops)
		tx.diverted = divertedOps(overlaps)
		if err = cmp.Or(s.checkLease(c.Lease), s.checkListing(c.Listing)); err == nil {
			err = tx.transact(c.Ops, &r)
		}
		if err == nil {
			err = s.checkGrantsAt(c, r.Effects)
		}
		if err == nil {
			err = tx.checkBasis(c.Basis)
		}
		if err == nil && c.Rollout != nil { // that was only a trial
			tx = begin(s, c.At)
			tx.diverted = divertedOps(overlaps)
			err = tx.startRollout(c, r.Effects)
		}
	}
	if err == nil {
		err = tx.amendRollouts(c, overlaps)
	}
	if err != nil {
		return s, Result{Revision: s.revision}, err
	}
	tx.retainRoutes(c)
	r.Changes = tx.changes()
	if growth := tx.recordUsage(r.Changes); c.Kind == Transact && s.isConfined(c) {
		if err := tx.checkUsage(growth); err != nil {
			return s, Result{Revision: s.revision}, err
		}
	}
	if len(r.Changes) == 0 && tx.next.settings == s.settings {
		tx = begin(s, c.At) // forget objects that were created and deleted again
		tx.next.revision, r.Revision = s.revision, s.revision
		if c.ID == "" {
			return s, r, nil
		}
	}
	tx.rememberCommand(c, r)
	tx.recordHistory(c, r.Changes)
	return tx.next, r, nil
}
