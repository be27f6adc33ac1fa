// Package leader runs the jobs that only the leader of the store may do.
package leader

import (
	"context"
	"time"

	"github.com/meshwright/meshwright/internal/backoff"
)

// Store is the replicated store.
type Store interface {
	// IsLeader reports whether this node leads the store, as far as it knows.
	IsLeader() bool
	// Barrier waits until this node has applied all committed entries.
	Barrier(context.Context) error
}

// checkInterval is the time between two checks of the leadership.
const checkInterval = 250 * time.Millisecond

// Run calls job each time that this node becomes the leader, and cancels the job's context when
// the node loses the leadership. It returns when ctx ends, or with the job's error.
//
// A former leader may run its job for a moment after the new one has started, so the writes of a
// job must be conditional or idempotent.
func Run(ctx context.Context, store Store, job func(context.Context) error) error {
	for {
		// The barrier proves that a majority follows a leader, and that the job sees all intents.
		if store.IsLeader() && store.Barrier(ctx) == nil {
			if err := runTerm(ctx, store, job); err != nil {
				return err
			}
		}
		if !backoff.Sleep(ctx, checkInterval) {
			return nil
		}
	}
}

// runTerm runs a job once, and returns when it fails or the leadership ends.
func runTerm(ctx context.Context, store Store, job func(context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		for store.IsLeader() && backoff.Sleep(ctx, checkInterval) {
		}
	}()
	if err := job(ctx); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}
