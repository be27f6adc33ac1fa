package raftstore

import (
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// IsLeader reports whether this node believes that it is the leader.
func (s *Store) IsLeader() bool { return s.raft.State() == raft.Leader }

// startElection makes Raft start an election immediately. A store's only member has no leader to wait for.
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
	s.reconfigure(r, func(c *raft.ReloadableConfig) {
		c.HeartbeatTimeout = timeout
		c.ElectionTimeout = timeout
	})
}

// reconfigure changes some of raft's settings.
func (s *Store) reconfigure(r *raft.Raft, change func(*raft.ReloadableConfig)) {
	s.reconfiguring.Lock()
	defer s.reconfiguring.Unlock()
	config := r.ReloadableConfig()
	change(&config)
	if err := r.ReloadConfig(config); err != nil {
		s.log.Error("failed to change Raft's settings", "error", err)
	}
}

// transferLeadership transfers leadership to another member if this node is the leader. Otherwise the other
// members would take a while to notice that the leader is gone.
func (s *Store) transferLeadership() {
	if s.Ready() != nil || !s.IsLeader() || s.isOnlyMember() {
		return
	}
	if err := s.raft.LeadershipTransfer().Error(); err != nil {
		s.log.Warn("failed to transfer leadership to another member", "error", err)
	}
}
