package raftstore

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// New nodes bootstrap a store together, and must never make a second one. A new node
// can't tell a store that does not exist from one that is down. Therefore Config.Join
// lists every node that may have the store, and a node bootstraps only when each of them
// answers, has no store, and promises to join. A node has one promise at a time and keeps
// it on its disk. The store gets the id of the node that bootstrapped it.

// hasJoined reports whether this node has a part of a store's log.
func (s *Store) hasJoined() bool { return s.isMember.Load() || s.raft.LastIndex() > 0 }

// waitsForBootstrap reports whether this node leaves it to others to bootstrap.
func (s *Store) waitsForBootstrap() bool {
	return s.config.BootstrapExpect == 0 || s.config.ReadReplica
}

// findStore finds the store that a new node is to join, given the status of other
// nodes, or bootstraps one with them. inviter is who had this node's promise before they
// were asked.
func (s *Store) findStore(ctx context.Context, nodes map[raft.ServerID]nodeStatus, unreachable []error, inviter *raft.ServerAddress) error {
	promised, mustWait := s.transport.StoreID(), len(unreachable) > 0
	var candidates []nodeStatus // that may bootstrap
	for _, n := range nodes {
		switch {
		case n.Joined && n.Store == promised:
			return nil
		case n.Joined && n.Store != "": // the store that this node has promised to join was never made
			return s.promiseToJoin(n)
		case n.ID == raft.ServerID(promised):
			mustWait = n.Store == promised // else that node has given up its bootstrap
		}
		if !n.WaitsForBootstrap {
			candidates = append(candidates, n)
		}
	}
	var err error
	switch {
	case promised != "" && mustWait:
		err = fmt.Errorf("store %s, which this node has promised to join, is not there yet", promised)
	case promised != "":
		return s.withdrawPromise(inviter)
	case s.waitsForBootstrap():
		err = errors.New("none of the nodes that --join names has a store")
	case mustWait || len(candidates)+1 < s.config.BootstrapExpect:
		err = fmt.Errorf("only %d of the %d nodes that --join names answer, and the others may have a store", len(candidates)+1, s.config.BootstrapExpect)
	default:
		return s.bootstrapWith(ctx, candidates)
	}
	return errors.Join(append([]error{err}, unreachable...)...)
}

// bootstrapWith asks the other candidates to promise that they join this node, and
// makes it the first member of a new store. Only the node with the lowest id does so.
func (s *Store) bootstrapWith(ctx context.Context, candidates []nodeStatus) error {
	self := string(s.transport.NodeID)
	for _, n := range candidates {
		if n.ID < s.transport.NodeID {
			return fmt.Errorf("node %s, which has the lowest id, has not bootstrapped the store yet", n.ID)
		}
	}
	s.promiseMutex.Lock()
	isFree := s.transport.StoreID() == ""
	if isFree {
		s.transport.SetStoreID(self) // a promise to itself, in memory alone
	}
	s.promiseMutex.Unlock()
	if !isFree {
		return nil // another node got this one's promise meanwhile
	}
	invitation := nodeStatus{ID: s.transport.NodeID, Address: s.transport.Address, Store: self}
	var errs []error
	for _, n := range candidates {
		errs = append(errs, s.transport.Call(ctx, http.MethodPost, n.Address, "/promises", nil, invitation, nil))
	}
	s.promiseMutex.Lock()
	defer s.promiseMutex.Unlock()
	if s.transport.StoreID() != self {
		return nil // this node has promised to join another one meanwhile
	}
	if err := errors.Join(errs...); err != nil {
		s.transport.SetStoreID("")
		return errors.Join(errors.New("not all nodes that --join names have promised to join a new store"), err)
	}
	s.log.Info("store is bootstrapped", "store", self, "nodes", len(candidates)+1)
	return s.bootstrap()
}

// promiseToJoin promises that this node joins the store of another one, which exists
// or is about to be bootstrapped. When two nodes bootstrap, the lower id wins.
func (s *Store) promiseToJoin(other nodeStatus) error {
	s.promiseMutex.Lock()
	defer s.promiseMutex.Unlock()
	current, self := s.transport.StoreID(), string(s.transport.NodeID)
	switch {
	case current == other.Store:
	case !s.hasJoined() && (current == "" || other.Joined || current == self && other.Store < self):
		if err := s.logs.Set([]byte(logstore.PromisedStoreIDKey), []byte(other.Store)); err != nil {
			return err
		}
		s.transport.SetStoreID(other.Store)
		s.log.Info("this node is going to join a store", "store", other.Store)
	default:
		return intent.Errorf(intent.Conflict, "node %s belongs to store %s: to let it join another one, start it with an empty data directory", self, current)
	}
	_, address := transport.ParseAddress(other.Address)
	inviter := raft.ServerAddress(address) // without an id: any node there will do
	s.inviter.Store(&inviter)
	return nil
}

// withdrawPromise drops this node's promise, unless it was given again since the inviter
// was read.
func (s *Store) withdrawPromise(inviter *raft.ServerAddress) error {
	s.promiseMutex.Lock()
	defer s.promiseMutex.Unlock()
	if s.inviter.Load() != inviter { // each promise has a pointer of its own
		return nil
	}
	s.log.Info("the store that this node was going to join was not bootstrapped", "store", s.transport.StoreID())
	if err := s.logs.Set([]byte(logstore.PromisedStoreIDKey), nil); err != nil {
		return err
	}
	s.transport.SetStoreID("")
	return nil
}

// becomeMember notes on the disk that this node is a member of its store.
func (s *Store) becomeMember(store string) error {
	if s.isMember.Load() {
		return nil
	}
	if err := s.logs.Set([]byte(logstore.StoreIDKey), []byte(store)); err != nil {
		return err
	}
	s.transport.SetStoreID(store)
	s.isMember.Store(true)
	return nil
}

// bootstrap makes this node the only member of a new store.
func (s *Store) bootstrap() error {
	if err := s.logs.SetUint64([]byte(logstore.TermKey), 0); err != nil { // see hasState
		return err
	}
	self := raft.Server{Suffrage: raft.Voter, ID: s.transport.NodeID, Address: s.transport.Address}
	if err := s.raft.BootstrapCluster(raft.Configuration{Servers: []raft.Server{self}}).Error(); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	return s.startElection()
}
