package raftstore

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// recentChanges holds the newest transactions, one per revision. It is an immutable value. A value and the
// values derived from it by append share one backing array, so appending is as cheap as for a slice; a reader
// never looks beyond its own length. Only one goroutine at a time may append, and only to the newest value.
type recentChanges struct {
	before       intent.Revision // the revision before the first transaction
	transactions []state.Transaction
	changeCount  int // in all transactions
	bytes        int // see [state.Transaction.Size]
	droppedBytes int // the size of the dropped transactions that the backing array may still hold
}

// append returns r with tx added. It drops the oldest transactions beyond maxTransactions, maxChanges and
// maxRecentBytes, but always keeps the newest, however large. If there is a gap in the revisions, it starts
// over, so clients at an earlier revision must do a full comparison.
func (r recentChanges) append(tx state.Transaction, maxTransactions, maxChanges int) recentChanges {
	if tx.Revision != r.before+intent.Revision(len(r.transactions))+1 {
		return recentChanges{before: tx.Revision}
	}
	r.transactions = append(r.transactions, tx)
	r.changeCount += len(tx.Changes)
	r.bytes += tx.Size()

	isOverLimit := func() bool {
		return len(r.transactions) > maxTransactions || r.changeCount > maxChanges || r.bytes > maxRecentBytes
	}
	for len(r.transactions) > 1 && isOverLimit() {
		r.before = r.transactions[0].Revision
		r.changeCount -= len(r.transactions[0].Changes)
		size := r.transactions[0].Size()
		r.bytes -= size
		r.droppedBytes += size
		r.transactions = r.transactions[1:]
	}
	if r.droppedBytes > maxRecentBytes { // the head of the array is freed only when it is copied
		r.transactions = slices.Clone(r.transactions)
		r.droppedBytes = 0
	}
	return r
}

// since returns the transactions after a revision, oldest first. It returns false for
// a revision that is too old, or in the future.
func (r recentChanges) since(rev intent.Revision) ([]state.Transaction, bool) {
	if rev < r.before || rev > r.before+intent.Revision(len(r.transactions)) {
		return nil, false
	}
	return r.transactions[rev-r.before : len(r.transactions) : len(r.transactions)], true
}
