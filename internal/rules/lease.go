package rules

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// maxLeases limits the number of leases in a store. It allows a few per cluster in a large fleet. Expired
// leases count toward the limit, and are removed only when it is reached.
const maxLeases = 20_000

// changeLease applies an Acquire or Release command. The state machine compares the token and the expiry.
func (tx *txn) changeLease(c Command) error {
	if c.Lease == nil || field.CheckName(c.Lease.Name) != "" {
		return intent.Errorf(intent.Malformed, "a lease requires a valid name")
	}
	change := state.LeaseChange{Lease: *c.Lease, IsRelease: c.Kind == Release}
	if isGrant := c.Kind == Acquire && c.Lease.Token == 0; isGrant && tx.base.LeaseCount() >= maxLeases {
		for l := range tx.base.Leases() {
			if !tx.at.Before(l.ExpiresAt) {
				change.Expired = append(change.Expired, l.Name)
			}
		}
		if len(change.Expired) == 0 {
			return intent.Errorf(intent.Conflict, "the limit of %d leases has been reached: release unused leases", maxLeases)
		}
	}
	tx.ChangeLease(change)
	return nil
}
