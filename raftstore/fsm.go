package raftstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/raftstore/archive"
)

// state is what readers see. It is immutable, except that changed is closed once the
// next state is published.
type state struct {
	set     *intent.Set
	recent  recentChanges
	changed chan struct{}
}

// fsm adapts [intent.Set] to raft: it decodes an entry, applies it, and publishes the
// result. raft calls its methods from one goroutine at a time.
type fsm struct {
	closing         context.Context // done: stop writing a snapshot
	newestFormat    intent.Format   // that this node can read
	maxTransactions int             // of state.recent
	metrics         *metrics
	results         *applyResults
	fail            func(error)     // stops the node
	applyErr        error           // why no entry is applied any more
	restoreErr      error           // of the last Restore
	ready           <-chan struct{} // closed once the store is ready
	state           atomic.Pointer[state]
}

func newFSM(closing context.Context, c Config, m *metrics, fail func(error)) *fsm {
	f := &fsm{
		closing: closing, newestFormat: c.newestFormat, maxTransactions: c.RecentTransactions,
		metrics: m, results: newApplyResults(), fail: fail,
	}
	f.state.Store(&state{set: intent.InitialSet(), changed: make(chan struct{})})
	return f
}

// publish replaces the state and wakes the readers that wait for a change.
func (f *fsm) publish(set *intent.Set, recent recentChanges) {
	old := f.state.Swap(&state{set: set, recent: recent, changed: make(chan struct{})})
	close(old.changed)
	f.metrics.revision.Set(float64(set.Revision()))
}

// Apply applies one entry.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch applies entries in order and publishes one state. The result of an entry is
// that of its last proposal.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	current := f.state.Load()
	set, recent := current.set, current.recent
	results := make([]any, len(logs))
	type applied struct {
		id     proposalID
		result applyResult
	}
	var proposals []applied // in all entries
	for i, l := range logs {
		if l.Type != raft.LogCommand { // raft handles changes of the members
			continue
		}
		entry, err := readLogEntry(l)
		if err != nil {
			results[i] = f.stop(l, err)
			continue
		}
		for _, p := range entry {
			next, result := f.apply(set, l, p)
			if next.Revision() != set.Revision() { // acknowledgments and repeated commands change nothing that clients watch
				tx := intent.Transaction{Revision: result.result.Revision, Changes: result.result.Changes, TraceParent: result.traceParent}
				recent = recent.append(tx, f.maxTransactions, maxRecentChanges)
			}
			set, results[i] = next, result
			proposals = append(proposals, applied{p.id, result})
		}
	}
	if set != current.set {
		f.publish(set, recent)
	}
	for _, p := range proposals {
		f.results.deliver(p.id, p.result)
	}
	return results
}

// apply applies one proposal in a log entry to a Set.
func (f *fsm) apply(set *intent.Set, l *raft.Log, p proposal) (*intent.Set, applyResult) {
	if f.applyErr != nil {
		return set, applyResult{err: f.applyErr}
	}
	if p.id != (proposalID{}) && p.id.term != l.Term {
		return set, applyResult{term: l.Term, err: errTermEnded}
	}
	c, err := intent.DecodeCommand(p.command, f.newestFormat)
	if err == nil {
		var next *intent.Set
		var result intent.Result
		traceParent, endSpan := f.startApplySpan(c)
		next, result, err = set.Apply(c.WithLeaderTime(l.AppendedAt))
		endSpan(result.Revision)
		if err == nil || errors.As(err, new(*intent.Error)) {
			return next, applyResult{result, l.Term, err, traceParent}
		}
	}
	return set, f.stop(l, err)
}

// stop stops the FSM for good, because this release can't read a log entry. If the entry
// were skipped, this node would differ from the others.
func (f *fsm) stop(l *raft.Log, err error) applyResult {
	if f.applyErr == nil {
		f.applyErr = fmt.Errorf("apply log entry %d: %w", l.Index, err)
		f.fail(f.applyErr)
	}
	return applyResult{err: f.applyErr}
}

// Snapshot copies a pointer. It fails when the FSM has stopped, because raft would
// take the snapshot for the state after entries that were not applied.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	if f.applyErr != nil {
		return nil, f.applyErr
	}
	return &fsmSnapshot{set: f.state.Load().set, closing: f.closing, metrics: f.metrics}, nil
}

// Restore reads and verifies a whole snapshot before it publishes the Set. The recent
// changes start anew, since a snapshot does not tell what changed.
func (f *fsm) Restore(r io.ReadCloser) error {
	set, err := archive.ReadSet(r, f.newestFormat)
	if err != nil {
		f.restoreErr = err
		return err
	}
	f.restoreErr = nil
	f.publish(set, recentChanges{before: set.Revision()})
	f.results.failAll()
	return nil
}

// fsmSnapshot is a Set that raft writes to the disk, in the background.
type fsmSnapshot struct {
	set     *intent.Set
	closing context.Context
	metrics *metrics
}

// Persist writes the Set. raft closes the sink, or cancels it on an error.
func (s *fsmSnapshot) Persist(sink raft.SnapshotSink) error {
	start := time.Now()
	n, err := archive.WriteSet(s.closing, sink, s.set)
	if err != nil {
		return err
	}
	s.metrics.snapshotBytes.Set(float64(n))
	s.metrics.snapshotSeconds.Observe(time.Since(start).Seconds())
	return nil
}

// Release has nothing to free.
func (s *fsmSnapshot) Release() {}

// recentChanges holds the newest transactions, one for each revision. It is an
// immutable value. A value and those appended to it share one array, so an append
// costs what it does for a slice; a reader never looks beyond its own length. Only
// one goroutine at a time may append, and only to the newest value.
type recentChanges struct {
	before       intent.Revision // the revision before the first transaction
	transactions []intent.Transaction
	changeCount  int // in all transactions
}

// append returns the value with one more transaction. It drops the oldest ones
// beyond maxTransactions and maxChanges, but keeps the newest one, however large.
// Where revisions leap it starts anew: clients at an earlier revision must compare
// everything.
func (r recentChanges) append(tx intent.Transaction, maxTransactions, maxChanges int) recentChanges {
	if tx.Revision != r.before+intent.Revision(len(r.transactions))+1 {
		return recentChanges{before: tx.Revision}
	}
	r.transactions = append(r.transactions, tx)
	r.changeCount += len(tx.Changes)
	for len(r.transactions) > 1 && (len(r.transactions) > maxTransactions || r.changeCount > maxChanges) {
		r.before = r.transactions[0].Revision
		r.changeCount -= len(r.transactions[0].Changes)
		r.transactions = r.transactions[1:] // the head of the array is freed when append next copies
	}
	return r
}

// since returns the transactions after a revision, oldest first. It returns false for
// a revision that is too old, or in the future.
func (r recentChanges) since(rev intent.Revision) ([]intent.Transaction, bool) {
	if rev < r.before || rev > r.before+intent.Revision(len(r.transactions)) {
		return nil, false
	}
	return r.transactions[rev-r.before : len(r.transactions) : len(r.transactions)], true
}
