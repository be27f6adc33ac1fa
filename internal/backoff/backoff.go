package backoff

import (
	"context"
	"time"

	"github.com/cenkalti/backoff/v5"
)

// Backoff is a series of delays that double up to a limit. Each delay is jittered by up to half its length, so
// that clients that failed together do not retry together. A Backoff is not safe for concurrent use.
type Backoff struct{ pauses backoff.ExponentialBackOff }

// New returns a Backoff whose delays start at first and grow to limit. Both are averages: with jitter, a delay
// can be up to 1.5 times limit.
func New(first, limit time.Duration) *Backoff {
	return &Backoff{backoff.ExponentialBackOff{InitialInterval: first, MaxInterval: limit, Multiplier: 2, RandomizationFactor: 0.5}}
}

// Next returns the next delay.
func (b *Backoff) Next() time.Duration { return b.pauses.NextBackOff() }

// Wait sleeps for the next delay. It returns false if ctx is done first.
func (b *Backoff) Wait(ctx context.Context) bool { return Sleep(ctx, b.Next()) }

// Reset restarts the series from the first delay.
func (b *Backoff) Reset() { b.pauses.Reset() }

// Sleep waits for pause and returns true. It returns false as soon as ctx is done.
func Sleep(ctx context.Context, pause time.Duration) bool {
	select {
	case <-time.After(pause):
		return true
	case <-ctx.Done():
		return false
	}
}
