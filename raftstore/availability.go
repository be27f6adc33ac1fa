package raftstore

import (
	"context"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// leaderProbeInterval is the time between two checks that this node reaches the leader.
const leaderProbeInterval = time.Second

// Available returns nil while callers should use this node. Otherwise it says why they
// should use another one: this node is not ready, or can't take writes. An election is
// too short to make a node unavailable.
func (s *Store) Available() error {
	if err := s.Ready(); err != nil {
		return err
	}
	if s.IsLeader() { // with a full disk, it leads only while no member has room
		return nil
	}
	if s.logs.Reserve.IsFull() {
		return intent.ErrDiskFull
	}
	if last := *s.leaderContact.Load(); time.Since(last) > leaderTimeout {
		return fmt.Errorf("no contact with a leader since %s", last.UTC().Format(time.RFC3339))
	}
	return nil
}

// watchLeader records when this node reaches the leader, until ctx is done.
func (s *Store) watchLeader(ctx context.Context) {
	for s.sleep(ctx, leaderProbeInterval) {
		if s.canReachLeader(ctx) {
			s.recordLeaderContact()
		}
	}
}

// canReachLeader reports whether this node leads, or gets an answer from the leader. raft's
// heartbeats show only that the leader reaches this node, and writes go the other way.
func (s *Store) canReachLeader(ctx context.Context) bool {
	address, id := s.raft.LeaderWithID()
	if id == "" || id == s.transport.NodeID {
		return id != ""
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	_, err := s.queryStatus(ctx, address)
	return err == nil
}

func (s *Store) recordLeaderContact() { s.leaderContact.Store(new(time.Now())) }

// degradedAfter is how long a node waits for a leader before it serves its local state.
const degradedAfter = 30 * time.Second

// Degraded returns nil unless this node is ready but has found no leader for a while.
// The error says since when: other members may have gone on without this one.
func (s *Store) Degraded() error {
	if _, leader := s.raft.LeaderWithID(); leader != "" || s.Ready() != nil {
		return nil //nolint:nilerr // A node that is not ready serves nothing that could be old.
	}
	if since := s.raft.LastContact(); time.Since(since) > degradedAfter {
		return fmt.Errorf("no leader since %s: this node takes no writes, and its data may be stale", since.UTC().Format(time.RFC3339))
	}
	return nil
}
