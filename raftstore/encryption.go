package raftstore

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// IsEncrypted reports whether all members encrypt their data. From then on, no node without a key receives any
// of the store's data.
func (s *Store) IsEncrypted() bool { return s.transport.RequiresKey() }

// watchEncryption waits until the last member has been restarted with a key, or until ctx is done.
func (s *Store) watchEncryption(ctx context.Context) {
	for len(s.keys) > 0 && !s.IsEncrypted() && s.sleep(ctx, membershipInterval) {
		if err := s.Ready(); err != nil {
			continue // the node may not know all members yet
		}
		if err := s.recordEncryption(ctx); err != nil {
			return // the failed write has stopped the node
		}
	}
}

// recordEncryption records on disk that the store is encrypted, if all members have a key or if another member
// has already recorded it. This node must have caught up, so that it knows all members.
func (s *Store) recordEncryption(ctx context.Context) error {
	if len(s.keys) == 0 || s.IsEncrypted() {
		return nil
	}
	members, statuses := s.queryStatuses(ctx)
	mayLackKey := func(m raft.Server) bool { return statuses[m.ID].KeyID == "" }
	hasRecorded := func(m raft.Server) bool { return statuses[m.ID].RequiresKey }
	if slices.ContainsFunc(members, mayLackKey) && !slices.ContainsFunc(members, hasRecorded) {
		return nil
	}
	if err := s.logs.Set([]byte(logstore.EncryptedStoreKey), []byte{1}); err != nil {
		return err
	}
	s.transport.RequireKey()
	s.log.Info("all members encrypt their data: nodes without an encryption key are now refused")
	return nil
}

var errNoKey = intent.Errorf(intent.Conflict, "%s", transport.NoKeyReason)

// checkKey refuses a new node without an encryption key if this node, the leader, has a key. It does not wait for
// [Store.IsEncrypted], because no node without a key may join while the members are determining that all have one.
func (s *Store) checkKey(node nodeStatus) error {
	_, address := transport.ParseAddress(node.Address)
	if len(s.keys) == 0 || node.KeyID != "" {
		s.refusals.Delete(address)
		return nil
	}
	s.refusals.Store(address, refusal{at: time.Now(), node: intent.Member{
		ID:        string(node.ID),
		Address:   address,
		Role:      intent.RefusedNode,
		Reachable: true,
		NotReady:  transport.NoKeyReason,
		Format:    node.Format,
	}})
	return errNoKey
}

// A refusal records that a node without an encryption key has asked to join.
type refusal struct {
	node intent.Member
	at   time.Time
}

// refusalLifetime is how long a refused node is listed. A running node repeats its request more often.
const refusalLifetime = 10 * membershipInterval

// refusedNodes returns the nodes that this node has recently refused, and forgets the earlier refusals.
func (s *Store) refusedNodes() (nodes []intent.Member) {
	for address, value := range s.refusals.Range {
		if r := value.(refusal); time.Since(r.at) < refusalLifetime {
			nodes = append(nodes, r.node)
		} else {
			s.refusals.CompareAndDelete(address, value)
		}
	}
	return nodes
}
