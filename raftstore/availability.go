package raftstore

import (
	"context"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// leaderProbeInterval is how often this node checks that it can reach the leader.
const leaderProbeInterval = time.Second

// Available returns nil if callers should use this node. Otherwise it returns the reason to use another node:
// this node is not ready, or can't accept writes. An election is too brief to make a node unavailable.
func (s *Store) Available() error {
	if err := s.Ready(); err != nil {
		return err
	}
	if s.IsLeader() { // a node with a full disk remains the leader only if no other member has free space
		return nil
	}
	if s.logs.Reserve.IsFull() {
		return intent.ErrDiskFull
	}
	return s.checkLeaderContact(leaderTimeout)
}

// checkLeaderContact returns an error if this node is not the leader, and has not reached a leader within limit.
func (s *Store) checkLeaderContact(limit time.Duration) error {
	if last := *s.leaderContact.Load(); time.Since(last) > limit && !s.IsLeader() {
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

// canReachLeader reports whether this node is the leader or receives a response from the leader. Raft
// heartbeats show only that the leader can reach this node, but writes travel in the other direction.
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

// cutOffAfter is how long a node may fail to reach the leader before it is cut off. It is much longer than an
// election, and short enough for a starting istiod to reach another node before it exits, after 20 seconds.
const cutOffAfter = 10 * time.Second

// CutOff returns an error if this node has not reached a leader for cutOffAfter, and nil otherwise. A node that is
// not ready yet can be cut off too. The error includes the time of the last contact.
func (s *Store) CutOff() error { return s.checkLeaderContact(cutOffAfter) }

// degradedAfter is how long a node waits for a leader before it serves its local state to agents.
const degradedAfter = 30 * time.Second

// Degraded returns an error if this node is ready but has had no leader for degradedAfter, and nil otherwise.
// The other members may have continued without this node. The error includes the time of the last contact.
func (s *Store) Degraded() error {
	if _, leader := s.raft.LeaderWithID(); leader != "" || s.Ready() != nil {
		return nil //nolint:nilerr // A node that is not ready serves nothing that could be old.
	}
	if since := s.raft.LastContact(); time.Since(since) > degradedAfter {
		return fmt.Errorf("no leader since %s: this node does not accept writes, and its data may be stale",
			since.UTC().Format(time.RFC3339))
	}
	return nil
}
