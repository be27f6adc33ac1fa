package raftstore

import (
	"cmp"
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/timeline"
)

// otherStoresInterval is the time between two searches for other stores.
const otherStoresInterval = 10 * time.Second

// watchOtherStores reports other stores at the addresses that should lead to this one,
// until ctx is done. A node that is not ready reports them too: it may be an old member
// that has come back. If one of them has replaced this store, it fences this one.
func (s *Store) watchOtherStores(ctx context.Context) {
	for {
		others, successor := s.findOtherStores(ctx)
		s.metrics.otherStores.Set(float64(len(others)))
		for id, address := range others {
			if s.limiter.Allow("other store " + id) {
				s.log.Error("another store answers: keep one store, and start the nodes of the other with --join and empty data directories",
					"store", s.transport.StoreID(), "other", id, "addr", address)
			}
		}
		pause := otherStoresInterval
		if successor != nil && s.Set().CheckFence() == nil && s.proposeInternal(ctx, state.Command{Kind: state.Fence, Successor: successor}) != nil {
			pause = leaderProbeInterval // the old members have no leader yet
		}
		if !s.sleep(ctx, pause) {
			return
		}
	}
}

// findOtherStores returns the ids of the other stores that answer at the addresses of
// Config.Join and of the members, each with one of these addresses. It also returns the
// timeline of one that has replaced this store, or nil.
func (s *Store) findOtherStores(ctx context.Context) (others map[string]string, successor *timeline.Timeline) {
	if !s.hasJoined() {
		return nil, nil
	}
	addresses, _ := s.resolveJoin(ctx) // a node that is away is reported as unreachable
	for _, m := range s.raftMembers() {
		if m.ID != s.transport.NodeID {
			addresses = append(addresses, raft.ServerAddress(addressOf(m))) // without an id, so that any node there answers
		}
	}
	others = map[string]string{}
	for _, address := range addresses {
		query, cancel := context.WithTimeout(ctx, statusTimeout)
		n, err := s.queryStatus(query, address)
		cancel()
		if err == nil && n.Joined && n.Store != "" && n.Store != s.transport.StoreID() {
			others[n.Store] = string(address)
			// Before the log is applied, the store's id is the best guess. The command checks it again.
			if n.Timeline.Replaces(cmp.Or(s.Set().Timeline().ID, s.transport.StoreID())) {
				successor = &n.Timeline
			}
		}
	}
	return others, successor
}
