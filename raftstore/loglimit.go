package raftstore

import (
	"context"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// logGrowth measures the log in bytes, because raft only counts its entries. A step is as large as a snapshot, so that
// snapshots at most double what is written.
type logGrowth struct {
	minStep      int64 // in bytes
	snapshotSize atomic.Int64
	isDue        chan struct{} // receives a value after each step
	bytes        int64         // since the last step; only the FSM uses it
}

func (g *logGrowth) add(bytes int) {
	g.bytes += int64(bytes)
	if g.bytes >= max(g.minStep, g.snapshotSize.Load()) {
		g.bytes = 0
		select {
		case g.isDue <- struct{}{}:
		default:
		}
	}
}

// limitLog takes a snapshot after each step of the log's growth, and keeps only the last two steps. They usually reach back
// to the older snapshot, and let a follower catch up that was away briefly.
func (s *Store) limitLog(ctx context.Context) {
	var older, newer uint64 // the last entries of the previous two steps
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.fsm.growth.isDue:
		}
		usual := s.raft.ReloadableConfig().TrailingLogs
		last := s.raft.LastIndex()
		s.reconfigure(s.raft, func(c *raft.ReloadableConfig) { c.TrailingLogs = min(usual, last-min(older, last)) })
		// If the snapshot fails, as during a membership change, raft logs the error, and the next step trims the log.
		if s.raft.Snapshot().Error() == nil {
			older, newer = newer, last
		}
		s.reconfigure(s.raft, func(c *raft.ReloadableConfig) { c.TrailingLogs = usual })
	}
}
