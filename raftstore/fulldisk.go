package raftstore

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// freeSpaceInterval is how often a node checks whether its disk is full or has free space again.
const freeSpaceInterval = 200 * time.Millisecond

// handleFullDisk hands leadership to another member while this node's disk is full, if any member has free
// space.
func (s *Store) handleFullDisk(ctx context.Context) {
	wasFull := false
	for s.sleep(ctx, freeSpaceInterval) {
		if !s.logs.Reserve.IsFull() {
			continue
		}
		if !wasFull {
			wasFull = true
			s.log.Error("disk is full: this node does not accept writes until space is freed",
				"dir", s.config.Dir, "needed_bytes", logstore.RoomNeeded)
		}
		regained, err := s.logs.Reserve.Regain()
		if err != nil {
			s.log.Error("failed to read the free disk space", "error", err)
		}
		if regained {
			wasFull = false
			s.setCampaigning(true)
			s.log.Info("disk has free space again: this node accepts writes")
			continue
		}
		isLeader := s.IsLeader()
		if isLeader || s.Ready() == nil { // a store that is starting may have no other member to lead it
			s.setCampaigning(isLeader) // the election timeout also controls a leader's heartbeats
		}
		if isLeader {
			s.transferToMemberWithRoom(ctx)
		}
	}
}

// transferToMemberWithRoom transfers leadership to a member whose disk is not full. If there is none, this node
// remains the leader, because each election uses disk space on every member.
func (s *Store) transferToMemberWithRoom(ctx context.Context) {
	members, statuses := s.queryStatuses(ctx)
	for _, m := range members {
		if status, ok := statuses[m.ID]; !ok || status.DiskFull || m.Suffrage != raft.Voter {
			continue
		}
		if err := s.raft.LeadershipTransferToServer(m.ID, m.Address).Error(); err == nil {
			s.log.Info("transferred leadership because the disk is full", "node", string(m.ID))
			return
		}
	}
}
