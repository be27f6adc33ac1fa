package raftstore

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// New nodes bootstrap a store together, and must never create a second store. A new node can't distinguish a
// store that does not exist from a store that is down. Config.Join therefore lists every node that may have the
// store, and a node bootstraps only when each of those nodes responds, has no store, and promises to join. A
// node holds one promise at a time and persists it on disk. The store's ID is the ID of the node that
// bootstrapped it.

// hasJoined reports whether this node has received any part of a store's log.
func (s *Store) hasJoined() bool { return s.isMember.Load() || s.raft.LastIndex() > 0 }

// waitsForBootstrap reports whether this node leaves bootstrapping to other nodes.
func (s *Store) waitsForBootstrap() bool {
	return s.config.BootstrapExpect == 0 || s.config.ReadReplica
}

// findStore finds the store that a new node should join, given the statuses of the other nodes, or bootstraps a
// store with those nodes. inviter is the node that held this node's promise before the statuses were queried.
func (s *Store) findStore(ctx context.Context, nodes map[raft.ServerID]nodeStatus, unreachable []error, inviter *raft.ServerAddress) error {
	promised := s.transport.StoreID()
	mustWait := len(unreachable) > 0
	var candidates []nodeStatus // the nodes that may bootstrap
	for _, n := range nodes {
		switch {
		case n.Joined && n.Store == promised:
			return nil
		case n.Joined && n.Store != "": // the store that this node promised to join was never created
			return s.promiseToJoin(n)
		case n.ID == raft.ServerID(promised):
			mustWait = n.Store == promised // otherwise that node has abandoned its bootstrap
		}
		if !n.WaitsForBootstrap {
			candidates = append(candidates, n)
		}
	}
	var err error
	switch {
	case promised != "" && mustWait:
		err = fmt.Errorf("store %s, which this node has promised to join, is not available yet", promised)
	case promised != "":
		return s.withdrawPromise(inviter)
	case s.waitsForBootstrap():
		err = errors.New("none of the nodes listed in --join has a store")
	case mustWait || len(candidates)+1 < s.config.BootstrapExpect:
		err = fmt.Errorf("only %d of the %d nodes listed in --join responded, and the others may already have a store",
			len(candidates)+1, s.config.BootstrapExpect)
	default:
		return s.bootstrapWith(ctx, candidates)
	}
	return errors.Join(append([]error{err}, unreachable...)...)
}

var errMixedKeys = errors.New("only some of the nodes listed in --join have an encryption key: start all of them with --encryption-key-file")

// bootstrapWith asks the other candidates to promise to join this node, and then makes this node the first
// member of a new store. Only the node with the lowest ID bootstraps.
func (s *Store) bootstrapWith(ctx context.Context, candidates []nodeStatus) error {
	if slices.ContainsFunc(candidates, func(n nodeStatus) bool { return (n.KeyID == "") != (len(s.keys) == 0) }) {
		return errMixedKeys
	}
	self := string(s.transport.NodeID)
	for _, n := range candidates {
		if n.ID < s.transport.NodeID {
			return fmt.Errorf("node %s, which has the lowest id, has not bootstrapped the store yet", n.ID)
		}
	}
	s.promiseMutex.Lock()
	isFree := s.transport.StoreID() == ""
	if isFree {
		s.transport.SetStoreID(self) // a promise to itself, kept only in memory
	}
	s.promiseMutex.Unlock()
	if !isFree {
		return nil // this node promised to join another node in the meantime
	}
	invitation := nodeStatus{ID: s.transport.NodeID, Address: s.transport.Address, Store: self}
	var errs []error
	for _, n := range candidates {
		errs = append(errs, s.transport.Call(ctx, http.MethodPost, n.Address, "/promises", nil, invitation, nil))
	}
	s.promiseMutex.Lock()
	defer s.promiseMutex.Unlock()
	if s.transport.StoreID() != self {
		return nil // this node promised to join another node in the meantime
	}
	if err := errors.Join(errs...); err != nil {
		s.transport.SetStoreID("")
		return errors.Join(errors.New("not all nodes listed in --join have promised to join a new store"), err)
	}
	s.log.Info("bootstrapped the store", "store", self, "nodes", len(candidates)+1)
	return s.bootstrap()
}

// promiseToJoin promises that this node will join other's store, which exists or is about to be bootstrapped.
// If two nodes try to bootstrap, the lower ID wins.
func (s *Store) promiseToJoin(other nodeStatus) error {
	s.promiseMutex.Lock()
	defer s.promiseMutex.Unlock()
	current := s.transport.StoreID()
	self := string(s.transport.NodeID)
	losesRace := current == self && other.Store < self
	mayPromise := current == "" || other.Joined || losesRace

	switch {
	case current == other.Store:
	case !s.hasJoined() && mayPromise:
		if err := s.logs.Set([]byte(logstore.PromisedStoreIDKey), []byte(other.Store)); err != nil {
			return err
		}
		s.transport.SetStoreID(other.Store)
		s.log.Info("this node will join a store", "store", other.Store)
	default:
		return intent.Errorf(intent.Conflict,
			"node %s belongs to store %s: to join a different store, start the node with an empty data directory",
			self, current)
	}

	_, address := transport.ParseAddress(other.Address)
	inviter := raft.ServerAddress(address) // no node ID, so any node at this address is accepted
	s.inviter.Store(&inviter)
	return nil
}

// withdrawPromise drops this node's promise, unless the promise was renewed after inviter was read.
func (s *Store) withdrawPromise(inviter *raft.ServerAddress) error {
	s.promiseMutex.Lock()
	defer s.promiseMutex.Unlock()
	if s.inviter.Load() != inviter { // each promise stores a new pointer
		return nil
	}
	s.log.Info("the store that this node was going to join was not bootstrapped", "store", s.transport.StoreID())
	if err := s.logs.Set([]byte(logstore.PromisedStoreIDKey), nil); err != nil {
		return err
	}
	s.transport.SetStoreID("")
	return nil
}

// becomeMember records on disk that this node is a member of store.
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
