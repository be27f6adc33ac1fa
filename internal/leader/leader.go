// Package leader runs jobs that may run only on the store's leader.
package leader

import (
	"context"
	"time"

	"github.com/meshwright/meshwright/internal/backoff"
)

// Store is the replicated store.
type Store interface {
	// IsLeader reports whether this node believes that it is the leader.
	IsLeader() bool
	// Barrier waits until this node has applied all committed entries.
	Barrier(context.Context) error
}

// checkInterval is the time between leadership checks.
const checkInterval = 250 * time.Millisecond

// Run calls job each time this node becomes the leader, and cancels the job's context when the node loses
// leadership. It returns nil when ctx is done, or the job's error if the job fails.
//
// A former leader's job may briefly overlap with the new leader's, so a job's writes must be conditional or
// idempotent.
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

// runTerm runs job once, and returns when the job fails or leadership is lost.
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
