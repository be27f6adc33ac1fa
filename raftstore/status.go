package raftstore

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
)

// nodeStatus is the status that a node reports to other nodes.
type nodeStatus struct {
	ID                raft.ServerID      `json:"id"`
	Address           raft.ServerAddress `json:"address"`
	Store             string             `json:"store"`      // the store that the node belongs to, or has promised to join
	Joined            bool               `json:"joined"`     // the node has part of that store's log
	Leader            raft.ServerAddress `json:"leader"`     // "" if no leader is known
	NotReady          string             `json:"notReady"`   // why the node is not ready; "" if it is ready
	Revision          intent.Revision    `json:"revision"`   // the last applied revision
	LastIndex         uint64             `json:"lastIndex"`  // the index of the last log entry
	Format            intent.Format      `json:"format"`     // the newest format that the node can read
	Time              time.Time          `json:"time"`       // the time on the node's clock
	DiskFull          bool               `json:"diskFull"`   // if true, the node does not accept writes
	LastBackup        int64              `json:"lastBackup"` // the newest backup that the node knows of, in Unix time
	Digest            *stateDigest       `json:"digest,omitempty"`
	WaitsForBootstrap bool               `json:"waitsForBootstrap"` // the node does not bootstrap a store itself
	Replace           bool               `json:"replace"`           // the node may replace the member that has its address

	KeyID       string          `json:"keyId"`             // the key that encrypts the node's disk; "" if there is none
	RequiresKey bool            `json:"requiresKey"`       // the node knows that all members have a key
	Refused     []intent.Member `json:"refused,omitempty"` // the nodes that this node has recently refused

	at time.Time // when the node was queried, by this node's monotonic clock
}

func (s *Store) status() nodeStatus {
	leader, _ := s.raft.LeaderWithID()
	status := nodeStatus{
		ID: s.transport.NodeID, Address: s.transport.Address, Store: s.transport.StoreID(), Joined: s.hasJoined(), Leader: leader,
		Revision: s.State().Revision(), LastIndex: s.raft.LastIndex(), Format: s.config.newestFormat, Time: s.clock.localTime(time.Now()),
		DiskFull: s.logs.Reserve.IsFull(), WaitsForBootstrap: s.waitsForBootstrap(), Replace: s.config.Replace, Digest: s.digest.Load(),
		KeyID: s.keys.CurrentKeyID(), RequiresKey: s.IsEncrypted(), Refused: s.refusedNodes(), LastBackup: s.lastBackup.seconds.Load(),
	}
	if err := s.Available(); err != nil {
		status.NotReady = err.Error()
	}
	return status
}

// queryStatus asks another node for its status.
func (s *Store) queryStatus(ctx context.Context, address raft.ServerAddress) (status nodeStatus, err error) {
	start := time.Now()
	err = s.transport.Call(ctx, http.MethodGet, address, "/status", nil, nil, &status)
	status.at = start.Add(time.Since(start) / 2)
	return status, err
}

// queryStatuses returns all members, and the statuses of the members that respond, including this node.
func (s *Store) queryStatuses(ctx context.Context) ([]raft.Server, map[raft.ServerID]nodeStatus) {
	members := s.raftMembers()
	var addresses []raft.ServerAddress
	for _, m := range members {
		addresses = append(addresses, m.Address)
	}
	statuses, _ := s.queryNodes(ctx, addresses)
	statuses[s.transport.NodeID] = s.status()
	return members, statuses
}

// queryNodes queries the status of the nodes at addresses in parallel, skipping this node. unreachable has an
// error for each address that did not respond.
func (s *Store) queryNodes(
	ctx context.Context,
	addresses []raft.ServerAddress,
) (statuses map[raft.ServerID]nodeStatus, unreachable []error) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	statuses = map[raft.ServerID]nodeStatus{}
	var mu sync.Mutex // guards the results
	var queries sync.WaitGroup
	for _, address := range addresses {
		if address == s.transport.Address {
			continue
		}
		queries.Go(func() {
			status, err := s.queryStatus(ctx, address)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				unreachable = append(unreachable, err)
				return
			}
			s.transport.RememberAddress(status.Address)
			statuses[status.ID] = status
		})
	}
	queries.Wait()
	return statuses, unreachable
}

// countUnreachable returns how many members have no status.
func countUnreachable(members []raft.Server, statuses map[raft.ServerID]nodeStatus) (n int) {
	for _, m := range members {
		if _, ok := statuses[m.ID]; !ok {
			n++
		}
	}
	return n
}
