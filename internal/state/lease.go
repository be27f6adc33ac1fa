package state

import (
	"iter"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// Lease returns a lease by name, even if it has expired.
//
//go:noinline // see tree.go
func (s *State) Lease(name string) (intent.Lease, bool) {
	track(s.reads, leaseSpace, name)
	return get(s.leases, name)
}

// LeaseCount returns the number of leases, including expired ones.
//
//go:noinline // see tree.go
func (s *State) LeaseCount() int { return open(s.leases).Len() }

// Leases yields all leases, ordered by name.
//
//go:noinline // see tree.go
func (s *State) Leases() iter.Seq[intent.Lease] {
	return func(yield func(intent.Lease) bool) {
		open(s.leases).Scan(func(_ string, l intent.Lease) bool { return yield(l) })
	}
}

// CheckLease rejects a write that depends on a lease that has since been released or acquired by someone else.
// It ignores expiry: a token is valid until the lease is acquired again or released.
func (s *State) CheckLease(l *intent.Lease) error {
	if l == nil {
		return nil
	}
	switch now, ok := s.Lease(l.Name); {
	case !ok:
		return intent.Errorf(intent.Precondition, "lease %s is not held: acquire it first", field.Clip(l.Name))
	case now.Token != l.Token:
		return intent.Errorf(intent.Precondition, "lease %s was granted to %s at revision %s: token %s is no longer valid",
			l.Name, field.Clip(now.Holder), now.Token, l.Token)
	}
	return nil
}

// A LeaseChange acquires, renews or releases a lease. [State.Apply] evaluates it, because the result depends on the
// leader's clock.
type LeaseChange struct {
	intent.Lease          // with a token, the change applies only to the lease that has this token
	IsRelease    bool     `json:"release,omitempty"`
	Expired      []string `json:"expired,omitempty"` // other leases to delete, unless they have been renewed
}

// ChangeLease adds a lease change to the outcome. Only a new grant creates a revision, which becomes the
// lease's token.
func (tx *Txn) ChangeLease(c LeaseChange) {
	tx.outcome.Lease = &c
	isGrant := !c.IsRelease && c.Token == 0
	if isGrant {
		tx.outcome.Revision = tx.next.revision
	}
	if isGrant || c.IsRelease { // a renewal keeps the token valid
		track(tx.writes, leaseSpace, c.Name)
	}
	for _, name := range c.Expired {
		track(tx.writes, leaseSpace, name)
	}
}

// applyLease applies a change, which may be nil, and returns the granted or renewed lease.
func (tx *Txn) applyLease(c *LeaseChange) (*intent.Lease, error) {
	if c == nil {
		return nil, nil
	}
	for _, name := range c.Expired {
		if l, _ := tx.next.Lease(name); !tx.next.at.Before(l.ExpiresAt) {
			writable(tx, &tx.next.leases).Delete(name)
		}
	}
	if c.IsRelease {
		return nil, tx.release(&c.Lease)
	}
	return tx.acquire(&c.Lease)
}

// acquire grants a lease or, with a token, renews it.
func (tx *Txn) acquire(asked *intent.Lease) (*intent.Lease, error) {
	duration, err := time.ParseDuration(asked.Duration)
	if err != nil || duration <= 0 {
		return nil, intent.Errorf(intent.Malformed, "%q is not a duration", field.Clip(asked.Duration))
	}
	l, ok := open(tx.next.leases).Get(asked.Name)
	switch {
	case asked.Token != 0:
		if err := tx.next.CheckLease(asked); err != nil {
			return nil, err
		}
		if asked.Holder != l.Holder {
			return nil, intent.Errorf(intent.Conflict, "lease %s is held by %s: only the holder can renew it", l.Name, field.Clip(l.Holder))
		}
	case ok && tx.next.at.Before(l.ExpiresAt):
		return nil, intent.Errorf(intent.Conflict, "lease %s is held by %s until %s", l.Name, field.Clip(l.Holder),
			l.ExpiresAt.Format(time.RFC3339Nano))
	default:
		l = intent.Lease{Name: asked.Name, Holder: asked.Holder, Token: tx.next.revision, GrantedAt: tx.next.at}
	}
	l.Duration = asked.Duration
	l.ExpiresAt = NormalizeTime(tx.next.at.Add(duration))
	writable(tx, &tx.next.leases).Set(l.Name, l)
	return &l, nil
}

// release ends a lease. If asked has no token, it ends the lease regardless of who holds it.
func (tx *Txn) release(asked *intent.Lease) error {
	if _, ok := open(tx.next.leases).Get(asked.Name); !ok {
		return intent.Errorf(intent.NotFound, "lease %s is not held", asked.Name)
	}
	if asked.Token != 0 {
		if err := tx.next.CheckLease(asked); err != nil {
			return err
		}
	}
	writable(tx, &tx.next.leases).Delete(asked.Name)
	return nil
}
