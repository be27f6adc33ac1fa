package raftstore

import (
	"context"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/raftstore/archive"
)

// view is the state that readers see. It is immutable, except that changed is closed once
// the next view is published.
type view struct {
	state   *state.State
	recent  recentChanges
	changed chan struct{}
}

// fsm adapts [state.State] to raft: it decodes an entry, applies it, and publishes the
// result. raft calls its methods from one goroutine at a time.
type fsm struct {
	closing         context.Context // when done, aborts writing a snapshot
	newestFormat    intent.Format   // the newest format that this node can read
	maxTransactions int             // the limit for view.recent
	metrics         *metrics
	results         *applyResults
	fail            func(error)     // stops the node
	applyErr        error           // if set, why the FSM has stopped applying entries
	restoreErr      error           // the error from the last Restore
	ready           <-chan struct{} // closed once the store is ready
	view            atomic.Pointer[view]
	digestRequest   atomic.Pointer[digestRequest] // the latest unanswered request
	growth          logGrowth
}

func newFSM(closing context.Context, c Config, m *metrics, fail func(error)) *fsm {
	f := &fsm{
		closing: closing, newestFormat: c.newestFormat, maxTransactions: c.RecentTransactions,
		metrics: m, results: newApplyResults(), fail: fail,
	}
	f.growth.minThreshold = c.minLogGrowth
	f.growth.isDue = make(chan struct{}, 1)
	f.view.Store(&view{state: state.Initial(), changed: make(chan struct{})})
	return f
}

// publish replaces the view and wakes the readers that wait for a change.
func (f *fsm) publish(st *state.State, recent recentChanges) {
	old := f.view.Swap(&view{state: st, recent: recent, changed: make(chan struct{})})
	close(old.changed)
	f.metrics.revision.Set(float64(st.Revision()))
}

// Apply applies one entry.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch applies entries in order and publishes a single view. An entry's result is the result of its last
// proposal.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	current := f.view.Load()
	st := current.state
	recent := current.recent
	results := make([]any, len(logs))
	type applied struct {
		id     proposalID
		result applyResult
	}
	var proposals []applied // in all entries
	for i, l := range logs {
		if l.Type != raft.LogCommand { // Raft handles membership changes itself
			continue
		}
		f.growth.add(len(l.Data))
		entry, err := readLogEntry(l)
		if err != nil {
			results[i] = f.stop(l, err)
			continue
		}
		for _, p := range entry {
			next, result := f.apply(st, l, p)
			if next.Revision() != st.Revision() { // status reports and receipts change nothing that clients watch
				tx := state.Transaction{
					Revision:    result.result.Revision,
					Changes:     result.result.Changes,
					Documents:   result.result.Documents,
					TraceParent: result.traceParent,
				}
				recent = recent.append(tx, f.maxTransactions, maxRecentChanges)
			}
			st = next
			results[i] = result
			proposals = append(proposals, applied{p.id, result})
		}
	}
	if st != current.state {
		f.publish(st, recent)
	}
	for _, p := range proposals {
		f.results.deliver(p.id, p.result)
	}
	return results
}

// apply applies one proposal in a log entry to a State.
func (f *fsm) apply(st *state.State, l *raft.Log, p proposal) (*state.State, applyResult) {
	if f.applyErr != nil {
		return st, applyResult{err: f.applyErr}
	}
	if p.id.term != l.Term {
		return st, applyResult{term: l.Term, err: errTermEnded}
	}
	outcome, err := state.DecodeOutcome(p.outcome, f.newestFormat)
	if err != nil {
		return st, f.stop(l, err)
	}
	traceParent, endSpan := f.startApplySpan(outcome)
	next, result, err := st.Apply(outcome, l.AppendedAt)
	endSpan(result.Revision)
	if err != nil && !isRejection(err) {
		return st, f.stop(l, err)
	}
	if outcome.RequestsDigest {
		f.digestRequest.Store(&digestRequest{l.Index, next})
	}
	return next, applyResult{result, l.Term, err, traceParent}
}

// stop stops the FSM permanently, because this release can't read a log entry. If the entry were skipped, this
// node would differ from the others.
func (f *fsm) stop(l *raft.Log, err error) applyResult {
	if f.applyErr == nil {
		f.applyErr = fmt.Errorf("apply log entry %d: %w", l.Index, err)
		f.fail(f.applyErr)
	}
	return applyResult{err: f.applyErr}
}

// Snapshot captures the current State, which only copies a pointer. It fails if the FSM has stopped, because
// Raft would assume that the snapshot includes entries that were never applied.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	if f.applyErr != nil {
		return nil, f.applyErr
	}
	return &fsmSnapshot{size: &f.growth.snapshotSize, state: f.view.Load().state, closing: f.closing, metrics: f.metrics}, nil
}

// Restore reads and verifies a whole snapshot before it publishes the State. It resets the recent changes,
// because a snapshot contains no transactions.
func (f *fsm) Restore(r io.ReadCloser) error {
	st, err := archive.ReadState(r, f.newestFormat)
	if err != nil {
		f.restoreErr = err
		return err
	}
	f.restoreErr = nil
	f.publish(st, recentChanges{before: st.Revision()})
	f.results.failAll()
	return nil
}
