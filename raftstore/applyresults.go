package raftstore

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// applyResult is the FSM's response to an entry.
type applyResult struct {
	result state.Result
	term   uint64 // the entry's term
	err    error  // a rejection, or why there is no result

	traceParent string // see [state.Transaction]
}

// These errors explain why an entry has no result.
var (
	errSnapshotInstalled = errors.New("this node installed a snapshot in the meantime")
	errTermEnded         = errors.New("another leader was elected first")
)

// check returns r, and an error if the entry has no result. A rejection by the FSM counts as a result.
func (r applyResult) check() (applyResult, error) {
	switch {
	case r.err == nil || isRejection(r.err):
		return r, nil
	case errors.Is(r.err, errTermEnded):
		return r, fmt.Errorf("%w: %w", intent.ErrUnavailable, r.err)
	}
	return r, fmt.Errorf("%w: %w", intent.ErrUnknownOutcome, r.err)
}

// applyResults delivers the FSM's result to the local caller that proposed the entry, even if another node was
// the leader. State already reflects the result when it is delivered.
type applyResults struct {
	nodePrefix [8]byte // random, regenerated at each start

	mu         sync.Mutex // guards the rest
	lastNumber uint64
	waiting    map[proposalID]chan<- applyResult
}

func newApplyResults() *applyResults {
	r := &applyResults{waiting: map[proposalID]chan<- applyResult{}}
	rand.Read(r.nodePrefix[:]) // never fails
	return r
}

// register returns the id for a new entry and the channel for its result. The caller
// must unregister the id.
func (r *applyResults) register(term uint64) (proposalID, <-chan applyResult) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastNumber++
	p := proposalID{term: term}
	binary.BigEndian.PutUint64(p.id[copy(p.id[:], r.nodePrefix[:]):], r.lastNumber)
	result := make(chan applyResult, 1)
	r.waiting[p] = result
	return p, result
}

func (r *applyResults) unregister(p proposalID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.waiting, p)
}

// deliver sends an entry's result to its caller, if the caller is on this node.
func (r *applyResults) deliver(p proposalID, result applyResult) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if caller, ok := r.waiting[p]; ok {
		caller <- result
		delete(r.waiting, p) // an entry is applied once
	}
}

// failAll fails all waiting callers after a snapshot is installed, because the snapshot may include their
// entries, which this node will then never apply individually.
func (r *applyResults) failAll() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for p, caller := range r.waiting {
		caller <- applyResult{err: errSnapshotInstalled}
		delete(r.waiting, p)
	}
}
