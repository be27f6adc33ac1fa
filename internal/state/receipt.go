package state

import (
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// MaxIdempotencyKeys is how many commands with an idempotency key the store
// remembers of one tenant. If a command is sent again after that many others, it is applied
// again.
const MaxIdempotencyKeys = 10_000

// maxKeysOfCluster is the same for a tenant that is a cluster, of which there are many.
const maxKeysOfCluster = 100

// A Receipt records a write with an idempotency key. It contains enough to recognize the same request, and to
// give the same answer.
type Receipt struct {
	ID       string          `json:"id"`
	Tenant   intent.Path     `json:"tenant,omitempty"`
	Digest   string          `json:"digest"`            // of the request
	Revision intent.Revision `json:"revision"`          // set by [State.Apply]
	Effects  string          `json:"effects,omitempty"` // the first letter of the effect of each operation
	Rollout  intent.Path     `json:"rollout,omitempty"` // that the write started
}

type numberedReceipt struct {
	Receipt
	seq uint64 // counts the receipts of the tenant without gaps; not stored, because the records have this order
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

// addReceipt adds a receipt, and drops the tenant's oldest one if it has too many. The
// trees must be writable.
func (s *State) addReceipt(c Receipt) {
	byID, bySeq, seq := open(s.byID), open(s.bySeq), uint64(0)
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

// scanReceipts yields the receipts of each tenant, the oldest first.
//
//go:noinline
func (s *State) scanReceipts(yield func(Receipt) bool) {
	open(s.bySeq).Scan(func(_, id string) bool {
		c, _ := open(s.byID).Get(id)
		return yield(c.Receipt)
	})
}
