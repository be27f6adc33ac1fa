package raftstore

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/raftstore/archive"
)

// fsmSnapshot is a State that raft writes to the disk, in the background.
type fsmSnapshot struct {
	state   *state.State
	closing context.Context
	metrics *metrics
	size    *atomic.Int64 // receives the size in bytes
}

// Persist writes the State. raft closes the sink, or cancels it on an error.
func (s *fsmSnapshot) Persist(sink raft.SnapshotSink) error {
	start := time.Now()
	n, err := archive.WriteState(s.closing, sink, s.state)
	if err != nil {
		return err
	}
	s.size.Store(n)
	s.metrics.snapshotBytes.Set(float64(n))
	s.metrics.snapshotSeconds.Observe(time.Since(start).Seconds())
	return nil
}

// Release has nothing to free.
func (s *fsmSnapshot) Release() {}

// snapshotAfterReplay takes a snapshot if startup had to replay a long log. Raft first checks whether a
// snapshot is due after SnapshotInterval, so a node that is killed more often than that would take longer to
// start each time.
func (s *Store) snapshotAfterReplay(ctx context.Context) {
	index := uint64(0)
	if list, err := s.snapshots.List(); err == nil && len(list) > 0 {
		index = list[0].Index
	}
	if s.raft.AppliedIndex()-index < s.config.SnapshotThreshold {
		return
	}
	for range 3 { // Raft can't take a snapshot during a membership change
		if s.raft.Snapshot().Error() == nil || !s.sleep(ctx, 500*time.Millisecond) {
			return
		}
	}
}
