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
	// maxClockError is how far the leader's clock may drift before the store uses the other members' time
	// instead. A comparison is accurate to half a round trip, which is less than this.
	maxClockError = time.Second
	// clockInterval is how often the members' clocks are compared.
	clockInterval = 10 * time.Second
)

// storeClock sets the timestamp of the log entries that this node appends as the leader. All members derive the
// times of objects and leases from that timestamp, which never moves backward. A leader whose clock is an hour
// ahead would therefore freeze the store's time for an hour, and no lease would expire. To prevent this, each
// member compares its clock with the other members' clocks, and a leader whose clock is wrong uses the median.
type storeClock struct {
	raft.LogStore
	isLeader func() bool
	offset   time.Duration // for tests: the skew of this node's clock

	median   atomic.Pointer[clockReading]
	mu       sync.Mutex                     // guards readings
	readings map[raft.ServerID]clockReading // the latest reading of each other member's clock
}

// clockReading is the time that a clock showed at a given instant of this node's monotonic clock, so it stays
// valid when this node's wall clock is changed.
type clockReading struct {
	time time.Time
	at   time.Time
}

func (r clockReading) timeAt(at time.Time) time.Time { return r.time.Add(at.Sub(r.at)) }

// localTime returns this node's wall-clock time at the instant at.
func (c *storeClock) localTime(at time.Time) time.Time { return at.Add(c.offset).Round(0) }

// timeAt is like localTime, but returns the members' median time if this node's clock is wrong.
func (c *storeClock) timeAt(at time.Time) time.Time {
	if median := c.median.Load(); median != nil && c.localTime(at).Sub(median.timeAt(at)).Abs() > maxClockError {
		return median.timeAt(at)
	}
	return c.localTime(at)
}

// Now returns the time to use when deciding a write. It is correct as long as a majority of the members' clocks
// are correct.
func (s *Store) Now() time.Time { return s.clock.timeAt(time.Now()) }

// StoreLogs stores logs, correcting their timestamps if this node is the leader. The raft library has already
// set the timestamps, and it replicates and applies the entries as they are stored.
func (c *storeClock) StoreLogs(logs []*raft.Log) error {
	if c.isLeader() {
		for _, l := range logs {
			l.AppendedAt = c.timeAt(l.AppendedAt)
		}
	}
	return c.LogStore.StoreLogs(logs)
}

// updateMedian computes the median of all members' clocks, and returns how far this node's clock is ahead of
// it. With an even number of clocks, any time between the two middle values is a median, and updateMedian picks
// the time closest to this node's. With two members, where it is impossible to tell whose clock is wrong, the
// leader therefore uses its own clock.
func (c *storeClock) updateMedian(at time.Time) (offset time.Duration) {
	own := c.localTime(at)
	clocks := []time.Time{own}
	for _, r := range c.readings {
		clocks = append(clocks, r.timeAt(at))
	}
	slices.SortFunc(clocks, time.Time.Compare)
	median := own
	lower := clocks[(len(clocks)-1)/2]
	upper := clocks[len(clocks)/2]
	if median.Before(lower) {
		median = lower
	} else if median.After(upper) {
		median = upper
	}
	c.median.Store(&clockReading{median, at})
	return own.Sub(median)
}

// watchClocks compares this node's clock with the other members' clocks until ctx is done, so that the node has
// the correct time before it becomes the leader.
func (s *Store) watchClocks(ctx context.Context) {
	s.compareClocks(ctx)
	for s.sleep(ctx, clockInterval) {
		s.compareClocks(ctx)
	}
}

// compareClocks queries the other members for their time. It keeps the last reading for members that don't
// respond. The same poll updates the number of unreachable members and the time of the newest backup.
func (s *Store) compareClocks(ctx context.Context) {
	members, statuses := s.queryStatuses(ctx)
	s.metrics.unreachable.Set(float64(countUnreachable(members, statuses)))
	for _, status := range statuses {
		s.recordBackup(time.Unix(status.LastBackup, 0))
	}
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
		s.log.Warn("this node's clock is wrong: while it is the leader, the store uses the other members' time", "ahead", offset.String())
	}
}
