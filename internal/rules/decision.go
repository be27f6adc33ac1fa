package rules

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// Result describes the effect of a command.
type Result struct {
	state.Result
	Objects []*intent.Object // for each operation, the resulting object, or nil if it was deleted
	Effects []intent.Effect  // for each operation
	Rollout intent.Path      // the rollout that the command started, or ""

	// Repeated is true if a command with the same ID was already applied, so this command changes nothing.
	// Revision, Effects and Rollout then describe the first command. Objects and Lease hold the current values,
	// or nil if they no longer exist.
	Repeated bool
}

// A Decision is an accepted command that has not been committed. The revisions in it are provisional.
type Decision struct {
	Result
	Outcome *state.Outcome
	Next    *state.State // contains the objects and addresses after the command

	// IsRevocation is true if the command only removes or narrows clients and their rules, and allows nothing new.
	// Nothing but an error in the command itself can reject it.
	IsRevocation bool
	// RevokesInGroups is like IsRevocation, but ignores the changes outside groups, which are never held. Such a command
	// starts no rollout, and waits for none.
	RevokesInGroups bool
	// Reverted is the rollout that is rolling back because the command has stored exactly its held versions, or "".
	Reverted intent.Path
	// Unreached is set for any other command with a [RolloutPlan]. It is the State that clusters keep until the
	// rollout reaches them.
	Unreached *state.State
	// Held lists the paths at which Unreached differs from Next.
	Held []intent.Path
	// RevokedFirst lists the clients that have lost access in Unreached too, and EndedFirst those that have only their new time there.
	RevokedFirst, EndedFirst []intent.Path
}

// Decide evaluates a command. If the command is rejected, the error is an [intent.Error]. The result
// depends only on the arguments. The caller must not modify the command's objects afterwards.
func Decide(st *state.State, c Command) (*Decision, error) {
	c, err := c.WithDigest()
	if err != nil {
		return nil, err
	}
	if d, err := findRepeated(st, c); d != nil || err != nil {
		return d, err
	}
	if err := Authorize(st, c); err != nil {
		return nil, err
	}

	if err := checkNotOvertaken(st, c.Set); err != nil {
		return nil, err
	}

	tx := begin(st, c.At)
	d := &Decision{}
	tx.healthProblems = c.HealthProblems
	tx.findGains = c.FindGains
	switch {
	case c.Kind == Acknowledge:
		return decideAcknowledgments(st, c)
	case c.Kind == Acquire || c.Kind == Release:
		err = tx.changeLease(c)
	case IsRegistration(st, c):
		err = tx.writeRegistration(c, d)
	default:
		err = tx.changeObjects(c, d)
	}
	if err != nil {
		return nil, err
	}

	tx.putReceipt(c, d.Result)
	if c.Set != nil {
		applied := *c.Set
		applied.IdempotencyKey = c.ID
		applied.Rollout = d.Rollout
		tx.PutSetApply(applied, c.Rollout != nil || len(st.RolloutsAt(intent.PathsOf(c.Ops)...)) > 0)
	}
	if c.Kind == Transact {
		tx.recordRevocations(c)
	}
	d.Changes = tx.Changes()
	d.Documents = tx.DocumentChanges()
	d.Next = tx.Snapshot()
	d.Outcome = tx.Outcome()
	d.Revision = max(st.Revision(), d.Outcome.Revision)
	d.Outcome.By = c.By
	d.Outcome.Message = c.Message
	return d, nil
}

// updateDocuments writes the command's changes into the documents of their services. It rejects an edit that makes a
// document too large, unless the edit must not fail, like a revocation or an abort.
func (tx *txn) updateDocuments(c Command, d *Decision) error {
	if err := tx.UpdateDocuments(); err != nil {
		return err
	}
	if c.Kind != Transact || d.IsRevocation {
		return nil
	}

	for _, change := range tx.DocumentChanges() {
		service := change.New
		if service == nil || service.Document == nil {
			continue
		}
		hasGrown := change.Old == nil || len(service.Document) > len(change.Old.Document)
		if !hasGrown {
			continue
		}
		if err := document.CheckSize(service, len(slices.Collect(tx.next.Entries(service.Path)))); err != nil {
			firstOp := slices.IndexFunc(c.Ops, func(op intent.Op) bool { return op.Path.IsWithin(service.Path) })
			return withOp(err, max(0, firstOp), "")
		}
	}
	return nil
}

// Committed returns the command's final result, given the result of applying its outcome.
func (d *Decision) Committed(applied state.Result) Result {
	r := d.Result
	if r.Repeated {
		return r
	}
	r.Result = applied
	r.Objects = slices.Clone(r.Objects)

	next := d.Next.Untracked()
	stored := map[intent.Path]*intent.Object{}
	for _, c := range applied.Documents {
		stored[c.Path] = c.New
	}
	for i, o := range r.Objects {
		if o == nil {
			continue
		}
		top := o.Path.Document()
		switch final := cmp.Or(stored[top], next.Stored(top)); {
		case final != nil && o.Path.IsEntry():
			r.Objects[i] = o.WithVersionOf(final)
		case final != nil && document.HaveSameContent(o, next.Stored(top)):
			r.Objects[i] = final
		case o.Revision() == d.Outcome.Revision: // a later operation has replaced it
			intermediate := *o
			intermediate.Metadata.ResourceVersion = applied.Revision.String()
			r.Objects[i] = &intermediate
		}
	}
	return r
}

// Commit decides a command and commits it to store. It returns the same errors as [state.Writer.Update]. It is
// intended for the hub's own writes. User writes go through package intentapi/pipeline.
func Commit(ctx context.Context, store state.Updater, c Command) (Result, error) {
	var d *Decision
	applied, err := store.Update(ctx, state.NormalPriority, func(st *state.State) (_ *state.Outcome, err error) {
		if d, err = Decide(st, c); err != nil {
			return nil, err
		}
		return d.Outcome, nil
	})
	if err != nil {
		return Result{Result: applied}, err
	}
	return d.Committed(applied), nil
}

// Apply returns the State after a command, without a store. If the command is rejected, it returns the same State
// and an [intent.Error].
func Apply(st *state.State, c Command) (*state.State, Result, error) {
	d, err := Decide(st.WithReadSet(), c)
	if err != nil {
		return st, Result{Result: state.Result{Revision: st.Revision()}}, err
	}
	next, applied, err := st.Apply(d.Outcome, d.Outcome.At)
	return next, d.Committed(applied), err
}

// A txn applies the rules to the changes of one command.
type txn struct {
	*state.Txn
	base, next *state.State

	// Metadata for the objects that the transaction writes.
	revision intent.Revision
	at       time.Time

	now time.Time // the command's time, which is before at if an earlier write was dated in the future

	heldDeletions  []*intent.Object                   // deleted objects that can be in effect only where they are held
	healthProblems func(*intent.RolloutSpec) []uint32 // Command.HealthProblems
	findGains      GainFinder                         // Command.FindGains
	knownMatchKeys map[*intent.Object][]string        // cached per route, because each route is compared with all others

	wantedVIPs    map[intent.Path]v1.VIP // addresses that new intents had in an export or a backup
	reservedVIPs  map[string]v1.VIP      // addresses of the hosts whose held versions are being put back
	allocatedVIPs map[string]v1.VIP      // by host
}

func begin(st *state.State, at time.Time) *txn {
	tx := st.Begin(at)
	next := tx.View()
	return &txn{Txn: tx, base: st, next: next, revision: next.Revision(), at: next.Time(), now: at, wantedVIPs: map[intent.Path]v1.VIP{}}
}

// changeObjects applies a command that writes objects, and then updates the objects derived from them.
func (tx *txn) changeObjects(c Command, d *Decision) error {
	var err error
	switch c.Kind {
	case Transact:
		err = tx.applyTransaction(c, d)
	case ControlRollout:
		err = tx.controlRollout(c)
	case Quarantine:
		err = tx.changeQuarantine(c.Quarantine)
	case Restore:
		err = tx.restore(c)
	default:
		err = intent.Errorf(intent.Malformed, "unknown command %q", c.Kind)
	}
	if err != nil {
		return err
	}

	if c.Kind != Restore {
		if err := tx.updateHolds(c, d); err != nil {
			return err
		}
	}
	if c.Rollout != nil && !d.RevokesInGroups && d.Reverted == "" {
		if err := tx.startRollout(c, d); err != nil {
			return err
		}
	}
	tx.retainRoutes(c, d)
	if err := tx.updateDocuments(c, d); err != nil {
		return err
	}
	if c.Kind == Transact && c.Confined {
		return tx.checkQuotas(d.IsRevocation)
	}
	return nil
}

// applyTransaction stores the operations of a command.
func (tx *txn) applyTransaction(c Command, d *Decision) error {
	if err := tx.base.CheckLease(c.Lease); err != nil {
		return err
	}
	if err := tx.transact(c.Ops, &d.Result); err != nil {
		return err
	}
	isMoreThanAccess := func(o *intent.Object) bool { return !onlyGrantsAccess(o) }
	if c.Rollout != nil { // the running rollout continues to deliver the other deletions in waves
		tx.heldDeletions = slices.DeleteFunc(tx.heldDeletions, isMoreThanAccess)
	}

	changes := tx.changesInGroups()
	otherChanges := tx.withoutRevocations(c.Ops, changes)
	doesMore := len(otherChanges) > 0 || slices.ContainsFunc(tx.heldDeletions, isMoreThanAccess)
	if !doesMore {
		d.RevokesInGroups = len(changes)+len(tx.heldDeletions) > 0
		d.IsRevocation = d.RevokesInGroups && !slices.ContainsFunc(tx.Changes(), func(c state.Change) bool {
			return !CanHold(c) && c.Path.Kind() != intent.KindDeadline
		})
		return nil
	}

	reverted, busy := tx.checkGroupsAreFree()
	if reverted == nil {
		return cmp.Or(tx.checkNotAborted(otherChanges), busy)
	}
	d.Reverted = reverted.Path
	return tx.rollBack(c, reverted)
}
