package raftstore

import (
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// IsLeader reports whether this node is the leader, as far as it knows.
func (s *Store) IsLeader() bool { return s.raft.State() == raft.Leader }

// startElection makes raft start an election at once. The only member of a store has
// no leader to wait for.
func (s *Store) startElection() error {
	now := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
	if err := s.raftTransport.TimeoutNow(s.transport.NodeID, s.transport.Address, now, new(raft.TimeoutNowResponse)); err != nil {
		return fmt.Errorf("start an election: %w", err)
	}
	return nil
}

// setCampaigning sets whether raft may start an election.
func (s *Store) setCampaigning(allowed bool) {
	r := s.runningRaft.Load()
	if r == nil {
		return
	}
	timeout := 24 * time.Hour
	if allowed {
		timeout = s.config.ElectionTimeout
	}
	config := r.ReloadableConfig()
	config.HeartbeatTimeout, config.ElectionTimeout = timeout, timeout
	if err := r.ReloadConfig(config); err != nil {
		s.log.Error("raft's election timeout could not be set", "timeout", timeout, "error", err)
	}
}

// transferLeadership lets another member lead if this one does. Without it, the others
// would notice only after a while that the leader is gone.
func (s *Store) transferLeadership() {
	if s.Ready() != nil || !s.IsLeader() || s.isOnlyMember() {
		return
	}
	if err := s.raft.LeadershipTransfer().Error(); err != nil {
		s.log.Warn("no other member takes over leadership", "error", err)
	}
}
