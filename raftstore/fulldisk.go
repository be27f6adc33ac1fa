package raftstore

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// freeSpaceInterval is how often a node looks whether its disk is full, or has room again.
const freeSpaceInterval = 200 * time.Millisecond

// handleFullDisk lets another member lead while this node's disk is full, if one has
// room.
func (s *Store) handleFullDisk(ctx context.Context) {
	wasFull := false
	for s.sleep(ctx, freeSpaceInterval) {
		if !s.logs.Reserve.IsFull() {
			continue
		}
		if !wasFull {
			wasFull = true
			s.log.Error("disk is full: this node takes no writes until there is room", "dir", s.config.Dir, "needed_bytes", logstore.RoomNeeded)
		}
		regained, err := s.logs.Reserve.Regain()
		if err != nil {
			s.log.Error("the free disk space can't be read", "error", err)
		}
		if regained {
			wasFull = false
			s.setCampaigning(true)
			s.log.Info("disk has room again: this node takes writes")
			continue
		}
		isLeader := s.IsLeader()
		if isLeader || s.Ready() == nil { // a store that starts may have no other member to lead it
			s.setCampaigning(isLeader) // the timeout of elections is also that of a leader's heartbeats
		}
		if isLeader {
			s.transferToMemberWithRoom(ctx)
		}
	}
}

// transferToMemberWithRoom transfers leadership to a member whose disk is not full. If
// there is none this node goes on, because each election takes up room everywhere.
func (s *Store) transferToMemberWithRoom(ctx context.Context) {
	members, statuses := s.queryStatuses(ctx)
	for _, m := range members {
		if status, ok := statuses[m.ID]; !ok || status.DiskFull || m.Suffrage != raft.Voter {
			continue
		}
		if err := s.raft.LeadershipTransferToServer(m.ID, m.Address).Error(); err == nil {
			s.log.Info("leadership was transferred, because the disk is full", "node", string(m.ID))
			return
		}
	}
}
