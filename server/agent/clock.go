package agent

import (
	"sync"
	"time"
)

// hubClock is the hub's time, as the agent estimates it. The clock of an edge can be months off, so
// the agent takes only durations from it.
type hubClock struct {
	local func() time.Time

	mu     sync.Mutex // guards the rest
	hub    time.Time  // zero until a hub has answered
	readAt time.Time  // monotonic
	skew   time.Duration
}

// set records the time that a hub has just told.
func (c *hubClock) set(hub time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hub, c.readAt = hub, time.Now()
	// The skew changes by whole minutes only, so that it is no news in each report.
	if skew := c.local().Sub(hub); (skew - c.skew).Abs() >= time.Minute {
		c.skew = skew.Round(time.Minute)
	}
}

// now returns the hub's time, or the local time until a hub has answered.
func (c *hubClock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.hub.IsZero() {
		return c.local()
	}
	return c.hub.Add(time.Since(c.readAt))
}

// skewSeconds returns how far the local clock is ahead of the hub's.
func (c *hubClock) skewSeconds() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return int64(c.skew / time.Second)
}
