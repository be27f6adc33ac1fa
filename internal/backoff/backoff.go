package backoff

import (
	"context"
	"time"

	"github.com/cenkalti/backoff/v5"
)

// Backoff is a series of pauses that double up to a limit. Each pause is randomized by up to
// half of its length, so that clients that failed together do not retry together. A Backoff is
// not safe for concurrent use.
type Backoff struct{ pauses backoff.ExponentialBackOff }

// New returns a series that starts with first and grows to limit. Both are means: a pause can be
// one and a half times the limit.
func New(first, limit time.Duration) *Backoff {
	return &Backoff{backoff.ExponentialBackOff{InitialInterval: first, MaxInterval: limit, Multiplier: 2, RandomizationFactor: 0.5}}
}

// Next returns the next pause.
func (b *Backoff) Next() time.Duration { return b.pauses.NextBackOff() }

// Wait sleeps for the next pause. It returns false if ctx ends first.
func (b *Backoff) Wait(ctx context.Context) bool { return Sleep(ctx, b.Next()) }

// Reset starts the series again.
func (b *Backoff) Reset() { b.pauses.Reset() }

// Sleep returns true after the pause, or false as soon as ctx ends.
func Sleep(ctx context.Context, pause time.Duration) bool {
	select {
	case <-time.After(pause):
		return true
	case <-ctx.Done():
		return false
	}
}
