package raftstore

import (
	"context"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// barrierQueue queues the callers that are waiting for a barrier. Each caller sends the channel on which it
// wants the result.
type barrierQueue chan chan<- error

// serve calls commit once for all callers that are currently waiting, so that they share one log entry. Callers
// that arrive later wait for the next entry.
func (q barrierQueue) serve(ctx context.Context, commit func(context.Context) error) {
	for {
		var waiting []chan<- error
		select {
		case caller := <-q:
			waiting = append(waiting, caller)
		case <-ctx.Done():
			return
		}
		for isEmpty := false; !isEmpty; {
			select {
			case caller := <-q:
				waiting = append(waiting, caller)
			default:
				isEmpty = true
			}
		}
		err := commit(ctx)
		for _, caller := range waiting {
			caller <- err
		}
	}
}

// barrierEntry is a no-op log entry. Once this node has applied it, the node has also applied everything that
// was committed earlier. The raft library's own Barrier works only on the leader.
var barrierEntry = func() []byte {
	entry, err := (&state.Outcome{}).Encode(state.OldestFormat)
	if err != nil {
		panic(err) // a constant
	}
	return entry
}()

// commitBarrier puts a barrierEntry into the log and waits until it is applied here.
func (s *Store) commitBarrier(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	deadline := time.Now().Add(leaderTimeout)
	for {
		_, err := s.submitOnce(ctx, barrierEntry, false)
		if err == nil || !s.waitToRetry(ctx, deadline) {
			return err
		}
	}
}

// Barrier returns once this node has applied everything that was committed when it
// was called. A read of State after it is linearizable. The error is
// [intent.ErrUnavailable]; a barrier may always be repeated.
func (s *Store) Barrier(ctx context.Context) error {
	err := s.Ready()
	if err == nil {
		err = ctx.Err() // otherwise select below might choose a result over a canceled context
	}
	queue := s.barriers
	result := make(chan error, 1)
	for err == nil {
		select {
		case queue <- result:
			queue = nil
		case err = <-result:
			if err == nil {
				return nil
			}
		case <-ctx.Done():
			err = ctx.Err()
		case <-s.running.Done():
			err = s.Ready()
		}
	}
	return fmt.Errorf("barrier: %w: %w", intent.ErrUnavailable, err)
}
