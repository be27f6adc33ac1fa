package agent

import (
	"sync"
	"time"
)

// hubClock compares the local clock, which can be off by months on an edge computing device, with the hub's
// clock.
type hubClock struct {
	local func() time.Time

	mu   sync.Mutex // guards skew
	skew time.Duration
}

// set records the time that a node has just reported.
func (c *hubClock) set(hub time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	// Update the skew only in whole minutes, so that it does not change in every report.
	if skew := c.local().Sub(hub); (skew - c.skew).Abs() >= time.Minute {
		c.skew = skew.Round(time.Minute)
	}
}

// skewSeconds returns how far the local clock is ahead of the hub's.
func (c *hubClock) skewSeconds() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return int64(c.skew / time.Second)
}

// now returns the best estimate of the time on the hub's clock.
func (c *hubClock) now() time.Time {
	return c.local().Add(-time.Duration(c.skewSeconds()) * time.Second)
}
