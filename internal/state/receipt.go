package state

import (
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// MaxIdempotencyKeys is the number of idempotency keys that the store retains per tenant. A command that is
// resent after that many other commands is applied again.
const MaxIdempotencyKeys = 10_000

// maxKeysOfCluster is the corresponding limit for a tenant that is a cluster. It is lower because there are
// many clusters.
const maxKeysOfCluster = 100

// A Receipt records a write that had an idempotency key. It contains enough to recognize a repeated request and
// return the same response.
type Receipt struct {
	ID       string          `json:"id"`
	Tenant   intent.Path     `json:"tenant,omitempty"`
	Digest   string          `json:"digest"`            // hash of the request
	Revision intent.Revision `json:"revision"`          // set by [State.Apply]
	Effects  string          `json:"effects,omitempty"` // the first letter of each operation's effect
	Rollout  intent.Path     `json:"rollout,omitempty"` // the rollout that the write started
}

type numberedReceipt struct {
	Receipt
	seq uint64 // consecutive per tenant; not persisted, because records are stored in this order
}

func idKey(tenant intent.Path, id string) string { return string(tenant) + "\x00" + id }

func seqKey(tenant intent.Path, seq uint64) string { return idKey(tenant, fmt.Sprintf("%016x", seq)) }

// Receipt returns the receipt for a tenant's idempotency key, and whether there is one.
func (s *State) Receipt(tenant intent.Path, id string) (Receipt, bool) {
	track(s.reads, receiptSpace, idKey(tenant, id))
	r, ok := get(s.byID, idKey(tenant, id))
	return r.Receipt, ok
}

// PutReceipt adds a receipt to the outcome.
func (tx *Txn) PutReceipt(r Receipt) {
	track(tx.writes, receiptSpace, idKey(r.Tenant, r.ID))
	tx.outcome.Receipt = &r
}

func (tx *Txn) applyReceipt(r Receipt) {
	r.Revision = tx.next.revision
	writable(tx, &tx.next.byID)
	writable(tx, &tx.next.bySeq)
	tx.next.addReceipt(r)
}

// addReceipt adds a receipt, and drops the tenant's oldest receipt if the tenant is over its limit. The trees
// must be writable.
func (s *State) addReceipt(c Receipt) {
	byID := open(s.byID)
	bySeq := open(s.bySeq)
	var seq uint64
	bySeq.Descend(idKey(c.Tenant, "~"), func(key, id string) bool {
		if strings.HasPrefix(key, idKey(c.Tenant, "")) {
			last, _ := byID.Get(id)
			seq = last.seq + 1
		}
		return false
	})
	byID.Set(idKey(c.Tenant, c.ID), numberedReceipt{c, seq})
	bySeq.Set(seqKey(c.Tenant, seq), idKey(c.Tenant, c.ID))
	limit := uint64(MaxIdempotencyKeys)
	if c.Tenant.Kind() == intent.KindCluster {
		limit = maxKeysOfCluster
	}
	if seq >= limit {
		oldest, _ := bySeq.Delete(seqKey(c.Tenant, seq-limit))
		byID.Delete(oldest)
	}
}

// scanReceipts yields each tenant's receipts, oldest first.
//
//go:noinline // see tree.go
func (s *State) scanReceipts(yield func(Receipt) bool) {
	open(s.bySeq).Scan(func(_, id string) bool {
		c, _ := open(s.byID).Get(id)
		return yield(c.Receipt)
	})
}
