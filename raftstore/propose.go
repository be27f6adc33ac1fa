package raftstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// Update decides a write and commits it. See [state.Writer.Update].
func (s *Store) Update(ctx context.Context, priority state.Priority, decide state.DecideFunc) (state.Result, error) {
	return s.writer.Update(ctx, priority, decide)
}

// Propose appends o to the log and returns its result once this node has applied it. From then on, State
// reflects the result.
//
// The error is one of the following: an error from [state.State.Apply]; [intent.ErrUnavailable], if the outcome
// was not applied and may be retried; or [intent.ErrUnknownOutcome], if the outcome may have been applied, so
// the caller should read before retrying.
func (s *Store) Propose(ctx context.Context, o *state.Outcome) (state.Result, error) {
	ctx, span := startSpan(ctx, "propose")
	defer span.End()
	o.TraceParent = traceParent(span)
	start := time.Now()
	result, err := s.propose(ctx, o)
	s.metrics.propose.Observe(time.Since(start).Seconds())
	label := outcomeLabel(err)
	s.metrics.proposals.WithLabelValues(label).Inc()
	if span.IsRecording() {
		span.SetAttributes(
			attribute.Int("meshwright.objects", len(o.Objects)),
			attribute.String("meshwright.outcome", label),
			attribute.Int64("meshwright.revision", int64(result.Revision)),
		)
		if err != nil && !isRejection(err) {
			span.SetStatus(codes.Error, err.Error())
		}
	}
	return result, err
}

func (s *Store) propose(ctx context.Context, o *state.Outcome) (state.Result, error) {
	if err := s.Ready(); err != nil {
		return state.Result{}, fmt.Errorf("propose: %w: %w", intent.ErrUnavailable, err)
	}
	if s.logs.Reserve.IsFull() {
		return state.Result{}, fmt.Errorf("propose: %w: %w", intent.ErrUnavailable, intent.ErrDiskFull)
	}
	entry, err := o.Encode(s.State().Format())
	if err != nil {
		return state.Result{}, fmt.Errorf("propose: %w", err)
	}
	if len(entry) > MaxEntryBytes {
		return s.submitInChunks(ctx, entry, o.TraceParent)
	}
	return s.submit(ctx, entry, proposeTimeout)
}

// chunkBytes is the size of each chunk of a large outcome. It is small so that other writes can be interleaved
// with the chunks.
const chunkBytes = MaxEntryBytes / 4

// submitInChunks is like submit for an entry of any size. Nothing changes before the last chunk.
func (s *Store) submitInChunks(ctx context.Context, entry []byte, traceParent string) (state.Result, error) {
	chunk := state.Chunk{ID: newID()}
	for ; len(entry) > chunkBytes; chunk.Number++ {
		chunk.Data = entry[:chunkBytes]
		entry = entry[chunkBytes:]
		if _, err := s.submitOutcome(ctx, &state.Outcome{Chunk: &chunk}); err != nil {
			//nolint:errorlint // The outcome of the write is known, even if that of the chunk is not.
			return state.Result{}, fmt.Errorf("%w: %v", intent.ErrUnavailable, err)
		}
	}
	chunk.Data = entry
	chunk.IsLast = true
	return s.submitOutcome(ctx, &state.Outcome{Chunk: &chunk, TraceParent: traceParent})
}

// submitOutcome encodes and submits a small outcome, even before the store is ready.
func (s *Store) submitOutcome(ctx context.Context, o *state.Outcome) (state.Result, error) {
	entry, err := o.Encode(s.State().Format())
	if err != nil {
		return state.Result{}, err
	}
	timeout := proposeTimeout
	if o.Chunk != nil && o.Chunk.IsLast { // this entry applies the content of all chunks
		timeout += time.Duration(o.Chunk.Number) * timeoutPerChunk
	}
	return s.submit(ctx, entry, timeout)
}

// timeoutPerChunk is the time that a slow node may need to apply the objects of one chunk.
const timeoutPerChunk = 250 * time.Millisecond

// leaderTimeout is how long a proposal waits for a leader. An election takes less.
const leaderTimeout = 5 * time.Second

// submit appends an entry to the log through the current leader, and waits until this node has applied it. If
// the entry definitely did not enter the log, submit retries for up to leaderTimeout, so that callers don't
// notice a change of leader.
func (s *Store) submit(ctx context.Context, entry []byte, timeout time.Duration) (state.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout) // unless ctx ends earlier
	defer cancel()
	if err := ctx.Err(); err != nil {
		return state.Result{}, fmt.Errorf("propose: %w: %w", intent.ErrUnavailable, err)
	}
	deadline := time.Now().Add(leaderTimeout)
	for {
		result, err := s.submitOnce(ctx, entry, true)
		if err == nil {
			return result.result, result.err
		}
		if !s.canRetry(err) || !s.waitToRetry(ctx, deadline) {
			return result.result, fmt.Errorf("propose: %w", err)
		}
	}
}

// canRetry reports whether another attempt is harmless and may succeed.
func (s *Store) canRetry(err error) bool {
	if !errors.Is(err, intent.ErrUnavailable) || errors.Is(err, raft.ErrEnqueueTimeout) {
		return false
	}
	return !errors.Is(err, intent.ErrDiskFull) || !s.isOnlyMember()
}

// waitToRetry waits before another attempt. It returns false when the deadline has
// passed, or the store or ctx has ended.
func (s *Store) waitToRetry(ctx context.Context, deadline time.Time) bool {
	return time.Now().Before(deadline) && s.sleep(ctx, retryPause)
}

// submitOnce makes a single attempt to send an entry to the leader. The error is [intent.ErrUnavailable] if the
// entry did not enter the log and never will, and [intent.ErrUnknownOutcome] otherwise. If the leader does not
// report the outcome and resolve is true, submitOnce calls resolveOutcome to determine it.
func (s *Store) submitOnce(ctx context.Context, entry []byte, resolve bool) (applyResult, error) {
	if !s.beginProposal() {
		return applyResult{}, fmt.Errorf("%w: %w", intent.ErrUnavailable, ErrClosed)
	}
	id, results := s.fsm.results.register(s.raft.CurrentTerm())
	defer s.fsm.results.unregister(id)
	sent := s.sendToLeader(ctx, id, entry)
	for {
		select {
		case result := <-results:
			return result.check()
		case err := <-sent:
			if errors.Is(err, intent.ErrUnknownOutcome) && resolve {
				return s.resolveOutcome(ctx, id.term, results, err)
			}
			if err != nil {
				return applyResult{}, err
			}
			sent = nil // the leader has applied the entry, and this node will soon
		case <-time.After(retryPause):
			if _, leader := s.raft.LeaderWithID(); leader == "" || s.raft.CurrentTerm() == id.term {
				continue
			}
			// The old leader has the entry, and may not respond for a long time.
			err := fmt.Errorf("%w: the leader has changed", intent.ErrUnknownOutcome)
			if resolve {
				return s.resolveOutcome(ctx, id.term, results, err)
			}
			return applyResult{}, err
		case <-ctx.Done():
			return applyResult{}, fmt.Errorf("%w: %w", intent.ErrUnknownOutcome, ctx.Err())
		case <-s.failed:
			return applyResult{}, fmt.Errorf("%w: %w", intent.ErrUnknownOutcome, s.Ready())
		}
	}
}

// resolveOutcome determines whether an entry was applied when its leader did not report the result. The entry
// is either applied before any entry from a later term, or never. cause is the reason why the outcome is
// unknown so far.
func (s *Store) resolveOutcome(ctx context.Context, term uint64, results <-chan applyResult, cause error) (applyResult, error) {
	for s.raft.CurrentTerm() == term { // the same leader may still append the entry
		select {
		case result := <-results:
			return result.check()
		case <-time.After(retryPause):
		case <-ctx.Done():
			return applyResult{}, fmt.Errorf("%w: %w", cause, ctx.Err())
		case <-s.failed:
			return applyResult{}, fmt.Errorf("%w: %w", cause, s.Ready())
		}
	}
	err := s.commitBarrier(ctx)
	select {
	case result := <-results:
		return result.check()
	default:
	}
	if err != nil {
		return applyResult{}, fmt.Errorf("%w: %v", cause, err) //nolint:errorlint // The class of err is the barrier's, and not the write's.
	}
	return applyResult{}, fmt.Errorf("%w: %w", intent.ErrUnavailable, errTermEnded)
}

// sendToLeader passes an entry to the leader, which may be this node. The returned channel receives nil once
// the leader has applied the entry. sendToLeader releases the in-flight count that beginProposal acquired.
func (s *Store) sendToLeader(ctx context.Context, id proposalID, entry []byte) <-chan error {
	defer s.inflight.Done()
	sent := make(chan error, 1)
	switch address, leader := s.raft.LeaderWithID(); leader {
	case "":
		sent <- fmt.Errorf("%w: %w", intent.ErrUnavailable, errNoLeader)
	case s.transport.NodeID:
		return s.groupCommit.append(ctx, proposal{id, entry})
	default:
		s.inflight.Go(func() { sent <- s.forwardToLeader(ctx, address, id, entry) })
	}
	return sent
}

// notifyCommitted tells the other members that an entry appended by this node is committed.
func (s *Store) notifyCommitted(entry raft.ApplyFuture) {
	s.commitNotifier.Notify(transport.LogPosition{Index: entry.Index(), Term: entry.Response().(applyResult).term}, s.raftMembers())
}

// beginProposal counts a proposal as in flight, so that Close waits for it. It returns
// false when the store is closing.
func (s *Store) beginProposal() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running.Err() != nil {
		return false
	}
	s.inflight.Add(1)
	return true
}
