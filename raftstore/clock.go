package raftstore

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// maxClockError is how far the leader's clock may be off before the store uses the
	// other members' time. A comparison is exact to half a round trip, which is less.
	maxClockError = time.Second
	// clockInterval is the time between two comparisons.
	clockInterval = 10 * time.Second
)

// storeClock sets the time in the log entries that this node appends as the leader. All
// members take the times of objects and leases from there. That time never runs
// backwards: a leader whose clock is an hour ahead would hold it ahead for an hour, and
// no lease would end. So each member compares its clock with those of the others, and a
// leader whose clock is wrong uses the median of all.
type storeClock struct {
	raft.LogStore
	isLeader func() bool
	offset   time.Duration // in tests: how far this node's clock is wrong

	median   atomic.Pointer[clockReading]
	mu       sync.Mutex                     // guards readings
	readings map[raft.ServerID]clockReading // the last ones of the other members
}

// clockReading is the time that a clock showed at a moment of this node's monotonic
// clock. So it stays right when this node's own time is changed.
type clockReading struct {
	time time.Time
	at   time.Time
}

func (r clockReading) timeAt(at time.Time) time.Time { return r.time.Add(at.Sub(r.at)) }

// localTime returns the time of this node's clock at a moment.
func (c *storeClock) localTime(at time.Time) time.Time { return at.Add(c.offset).Round(0) }

// timeAt is like localTime, but returns the members' median time if this node's clock is wrong.
func (c *storeClock) timeAt(at time.Time) time.Time {
	if median := c.median.Load(); median != nil && c.localTime(at).Sub(median.timeAt(at)).Abs() > maxClockError {
		return median.timeAt(at)
	}
	return c.localTime(at)
}

// Now returns the time at which to decide a write. It is correct as long as the clocks of most members are.
func (s *Store) Now() time.Time { return s.clock.timeAt(time.Now()) }

// StoreLogs stores entries. raft has set their time when this node is the leader, and
// replicates and applies them as they are stored.
func (c *storeClock) StoreLogs(logs []*raft.Log) error {
	if c.isLeader() {
		for _, l := range logs {
			l.AppendedAt = c.timeAt(l.AppendedAt)
		}
	}
	return c.LogStore.StoreLogs(logs)
}

// updateMedian determines the median of all members' clocks, and returns how far this
// node's clock is ahead of it. Of an even number of clocks two are in the middle, and
// any time between them will do: it takes the one nearest to this node's own time. So
// with two members, which can't tell whose clock is wrong, the leader's own clock counts.
func (c *storeClock) updateMedian(at time.Time) (offset time.Duration) {
	own := c.localTime(at)
	clocks := []time.Time{own}
	for _, r := range c.readings {
		clocks = append(clocks, r.timeAt(at))
	}
	slices.SortFunc(clocks, time.Time.Compare)
	median, lower, upper := own, clocks[(len(clocks)-1)/2], clocks[len(clocks)/2]
	if median.Before(lower) {
		median = lower
	} else if median.After(upper) {
		median = upper
	}
	c.median.Store(&clockReading{median, at})
	return own.Sub(median)
}

// watchClocks compares this node's clock with those of the other members until ctx is
// done, so that a node knows the time before it becomes leader.
func (s *Store) watchClocks(ctx context.Context) {
	s.compareClocks(ctx)
	for s.sleep(ctx, clockInterval) {
		s.compareClocks(ctx)
	}
}

// compareClocks asks the other members for their time. It keeps the last reading of
// members that don't answer.
func (s *Store) compareClocks(ctx context.Context) {
	members, statuses := s.queryStatuses(ctx)
	s.metrics.unreachable.Set(float64(countUnreachable(members, statuses)))
	s.clock.mu.Lock()
	defer s.clock.mu.Unlock()
	readings := map[raft.ServerID]clockReading{}
	for _, m := range members {
		if status, ok := statuses[m.ID]; ok {
			readings[m.ID] = clockReading{status.Time, status.at}
		} else if last, ok := s.clock.readings[m.ID]; ok {
			readings[m.ID] = last
		}
	}
	delete(readings, s.transport.NodeID)
	s.clock.readings = readings
	offset := s.clock.updateMedian(time.Now())
	s.metrics.clockOffset.Set(offset.Seconds())
	if offset.Abs() > maxClockError && s.limiter.Allow("clock") {
		s.log.Warn("this node's clock is wrong: while it leads, the store uses the other members' time", "ahead", offset.String())
	}
}
