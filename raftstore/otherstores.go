package raftstore

import (
	"context"
	"time"

	"github.com/hashicorp/raft"
)

// otherStoresInterval is how often the node checks for other stores.
const otherStoresInterval = 10 * time.Second

// watchOtherStores reports any other store that responds at an address that should belong to this store, until
// ctx is done. It runs even if the node is not ready, because the node may be an old member that has come back.
func (s *Store) watchOtherStores(ctx context.Context) {
	for {
		others := s.findOtherStores(ctx)
		s.metrics.otherStores.Set(float64(len(others)))
		for id, address := range others {
			if s.limiter.Allow("other store " + id) {
				s.log.Error("found another store: keep one store, and restart the other store's nodes with --join and empty data directories",
					"store", s.transport.StoreID(), "other", id, "addr", address)
			}
		}
		if !s.sleep(ctx, otherStoresInterval) {
			return
		}
	}
}

// findOtherStores returns the other stores that respond at the addresses in Config.Join or at the members'
// addresses, as a map from store ID to one such address.
func (s *Store) findOtherStores(ctx context.Context) map[string]string {
	if !s.hasJoined() {
		return nil
	}
	addresses, _ := s.resolveJoin(ctx) // a node that is down is reported separately, as unreachable
	for _, m := range s.raftMembers() {
		if m.ID != s.transport.NodeID {
			addresses = append(addresses, raft.ServerAddress(addressOf(m))) // no node ID, so that any node at the address responds
		}
	}

	others := map[string]string{}
	for _, address := range addresses {
		query, cancel := context.WithTimeout(ctx, statusTimeout)
		n, err := s.queryStatus(query, address)
		cancel()
		hasStore := err == nil && n.Joined && n.Store != ""
		if hasStore && n.Store != s.transport.StoreID() {
			others[n.Store] = string(address)
		}
	}
	return others
}
