package raftstore

import (
	"context"
	"time"

	"github.com/hashicorp/raft"
)

// otherStoresInterval is the time between two searches for other stores.
const otherStoresInterval = 10 * time.Second

// watchOtherStores reports other stores at the addresses that should lead to this one,
// until ctx is done. A node that is not ready reports them too: it may be an old member
// that has come back.
func (s *Store) watchOtherStores(ctx context.Context) {
	for {
		others := s.findOtherStores(ctx)
		s.metrics.otherStores.Set(float64(len(others)))
		for id, address := range others {
			if s.limiter.Allow("other store " + id) {
				s.log.Error("another store answers: keep one store, and start the nodes of the other with --join and empty data directories",
					"store", s.transport.StoreID(), "other", id, "addr", address)
			}
		}
		if !s.sleep(ctx, otherStoresInterval) {
			return
		}
	}
}

// findOtherStores returns the ids of the other stores that answer at the addresses of
// Config.Join and of the members, each with one of these addresses.
func (s *Store) findOtherStores(ctx context.Context) map[string]string {
	if !s.hasJoined() {
		return nil
	}
	addresses, _ := s.resolveJoin(ctx) // a node that is away is reported as unreachable
	for _, m := range s.raftMembers() {
		if m.ID != s.transport.NodeID {
			addresses = append(addresses, raft.ServerAddress(addressOf(m))) // without an id, so that any node there answers
		}
	}
	others := map[string]string{}
	for _, address := range addresses {
		query, cancel := context.WithTimeout(ctx, statusTimeout)
		n, err := s.queryStatus(query, address)
		cancel()
		if err == nil && n.Joined && n.Store != "" && n.Store != s.transport.StoreID() {
			others[n.Store] = string(address)
		}
	}
	return others
}
