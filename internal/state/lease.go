package state

import (
	"iter"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// maxLeases limits the leases of a store: a few for each cluster of a large
// fleet. Expired leases count until their place is needed.
const maxLeases = 20_000

// Lease returns a lease by name, even if it has expired.
//
//go:noinline
func (s *Set) Lease(name string) (intent.Lease, bool) { return open(s.leases).Get(name) }

// Leases yields all leases, in the order of their names.
//
//go:noinline
func (s *Set) Leases() iter.Seq[intent.Lease] {
	return func(yield func(intent.Lease) bool) {
		open(s.leases).Scan(func(_ string, l intent.Lease) bool { return yield(l) })
	}
}

// checkLease refuses a command that depends on a lease which somebody else has
// acquired since. It ignores expiry: a token is valid until the lease is
// acquired anew or released.
func (s *Set) checkLease(l *intent.Lease) error {
	if l == nil {
		return nil
	}
	switch now, ok := open(s.leases).Get(l.Name); {
	case !ok:
		return intent.Errorf(intent.Precondition, "nobody holds the lease %s: acquire it before anything else", field.Clip(l.Name))
	case now.Token != l.Token:
		return intent.Errorf(intent.Precondition, "the lease %s was granted to %s at revision %s: token %s is no longer valid", l.Name, field.Clip(now.Holder), now.Token, l.Token)
	}
	return nil
}

// applyLease applies an Acquire or Release command. Only a new grant makes a
// revision, which becomes the lease's token; a renewal does not, so watchers
// don't hear of it.
func (s *Set) applyLease(c Command) (*Set, Result, error) {
	r := Result{Revision: s.revision}
	if c.Lease == nil || field.CheckName(c.Lease.Name) != "" {
		return s, r, intent.Errorf(intent.Malformed, "a lease needs a name")
	}
	tx := begin(s, c.At)
	tx.next.revision = s.revision
	var err error
	if c.Kind == Acquire {
		r.Lease, err = tx.acquire(c.Lease)
	} else {
		err = tx.release(c.Lease)
	}
	if err != nil {
		return s, r, err
	}
	r.Revision = tx.next.revision
	tx.rememberCommand(c, r)
	return tx.next, r, nil
}

// acquire grants a lease or, with a token, renews it.
func (tx *txn) acquire(asked *intent.Lease) (*intent.Lease, error) {
	duration, err := time.ParseDuration(asked.Duration)
	if err != nil || duration <= 0 {
		return nil, intent.Errorf(intent.Malformed, "%q is not a duration", field.Clip(asked.Duration))
	}
	l, ok := open(tx.next.leases).Get(asked.Name)
	switch {
	case asked.Token != 0:
		if err := tx.next.checkLease(asked); err != nil {
			return nil, err
		}
		if asked.Holder != l.Holder {
			return nil, intent.Errorf(intent.Conflict, "the lease %s is held by %s: only the holder can renew it", l.Name, field.Clip(l.Holder))
		}
	case ok && tx.next.at.Before(l.ExpiresAt):
		return nil, intent.Errorf(intent.Conflict, "the lease %s is held by %s until %s", l.Name, field.Clip(l.Holder), l.ExpiresAt.Format(time.RFC3339Nano))
	default:
		if err := tx.dropExpiredLeases(); err != nil {
			return nil, err
		}
		tx.next.revision++
		l = intent.Lease{Name: asked.Name, Holder: asked.Holder, Token: tx.next.revision, GrantedAt: tx.next.at}
	}
	l.Duration, l.ExpiresAt = asked.Duration, normalizeTime(tx.next.at.Add(duration))
	tx.leases().Set(l.Name, l)
	return &l, nil
}

// release ends a lease. Without a token it ends the lease whoever holds it.
func (tx *txn) release(asked *intent.Lease) error {
	if _, ok := open(tx.next.leases).Get(asked.Name); !ok {
		return intent.Errorf(intent.NotFound, "nobody holds the lease %s", asked.Name)
	}
	if asked.Token != 0 {
		if err := tx.next.checkLease(asked); err != nil {
			return err
		}
	}
	tx.leases().Delete(asked.Name)
	return nil
}

// dropExpiredLeases removes expired leases when the maximum is reached.
func (tx *txn) dropExpiredLeases() error {
	if open(tx.next.leases).Len() < maxLeases {
		return nil
	}
	for l := range tx.base.Leases() {
		if !tx.next.at.Before(l.ExpiresAt) {
			tx.leases().Delete(l.Name)
		}
	}
	if open(tx.next.leases).Len() < maxLeases {
		return nil
	}
	return intent.Errorf(intent.Conflict, "there are %d leases already, which is the limit: release some", maxLeases)
}
