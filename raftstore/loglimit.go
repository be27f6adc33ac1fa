package raftstore

import (
	"context"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// logGrowth signals when the log has grown by enough bytes for a snapshot, because raft only counts entries. The threshold
// is at least the size of the last snapshot, so that snapshots at most double what is written.
type logGrowth struct {
	minThreshold int64 // in bytes
	snapshotSize atomic.Int64
	isDue        chan struct{} // receives a value whenever bytes reaches the threshold
	bytes        int64         // since the last signal; only the FSM uses it
}

func (g *logGrowth) add(bytes int) {
	g.bytes += int64(bytes)
	if g.bytes >= max(g.minThreshold, g.snapshotSize.Load()) {
		g.bytes = 0
		select {
		case g.isDue <- struct{}{}:
		default:
		}
	}
}

// limitLog takes a snapshot whenever [logGrowth] signals, and trims the log to the last two intervals between these
// snapshots. The remaining entries usually reach back to the older snapshot, and let a follower catch up that was away briefly.
func (s *Store) limitLog(ctx context.Context) {
	var older, newer uint64 // the log's last index at the previous two snapshots
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.fsm.growth.isDue:
		}

		usual := s.raft.ReloadableConfig().TrailingLogs
		last := s.raft.LastIndex()
		s.reconfigure(s.raft, func(c *raft.ReloadableConfig) { c.TrailingLogs = min(usual, last-min(older, last)) })
		// If the snapshot fails, as during a membership change, raft logs the error, and the next snapshot trims the log.
		if s.raft.Snapshot().Error() == nil {
			older, newer = newer, last
		}
		s.reconfigure(s.raft, func(c *raft.ReloadableConfig) { c.TrailingLogs = usual })
	}
}
