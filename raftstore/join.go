package raftstore

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

const (
	membershipInterval = time.Second            // between two attempts that need an operator or a newer release
	joinRetryPause     = 100 * time.Millisecond // between two checks of this node's entry among the members
	statusTimeout      = time.Second            // for the status of other nodes
	lookupTimeout      = time.Second            // for the addresses of their names
)

// memberChange asks the leader to add a node to the members, to change its entry, or to
// remove it.
type memberChange struct {
	ID      raft.ServerID      `json:"id"`
	Remove  bool               `json:"remove"`  // the other fields don't count then
	Address raft.ServerAddress `json:"address"` // where it answers now
	Voter   bool               `json:"voter"`   // it has caught up and wants to vote
	Member  bool               `json:"member"`  // it was a member before
	Format  intent.Format      `json:"format"`  // the newest that it can read
	Replace bool               `json:"replace"` // it replaces the member that has its address
}

// maintainMembership keeps this node's entry among the members correct until ctx is
// done. A new node joins, and asks for a vote once it has caught up. A node whose
// address changed reports the new one. A node that was removed finds out and fails.
func (s *Store) maintainMembership(ctx context.Context) {
	for {
		var err error
		if !s.isRegistered() {
			err = s.requestJoin(ctx)
		}
		pause := joinRetryPause
		refused := errors.As(err, new(*intent.Error)) // until an operator acts
		if refused {
			s.setNotReady(fmt.Errorf("the store refuses this node: %w", err))
			pause = membershipInterval
		} else if err != nil && !s.hasJoined() {
			s.setNotReady(fmt.Errorf("%w: %s", errNotJoined, firstLine(err))) // the other lines are for the log
		}
		switch {
		case errors.Is(err, transport.ErrRemoved), errors.Is(err, transport.ErrReleaseTooOld), errors.Is(err, transport.ErrDuplicateNode):
			s.fail(err)
			return
		case err == nil || ctx.Err() != nil || !s.limiter.Allow(messageKey(err)):
		case s.hasJoined():
			s.log.Warn("the leader has not updated this node's entry among the members yet", "error", err.Error())
		case refused:
			s.log.Warn("the store refuses this node", "reason", err.Error())
		default:
			s.log.Info("this node has not joined a store yet", "reason", err.Error())
		}
		if !s.sleep(ctx, pause) {
			return
		}
	}
}

// isRegistered reports whether the members include this node with its current
// address and vote. It is false while no leader is known.
func (s *Store) isRegistered() bool {
	if leader, _ := s.raft.LeaderWithID(); leader == "" {
		return false
	}
	for _, m := range s.raftMembers() {
		if m.ID == s.transport.NodeID {
			return m.Address == s.transport.Address && (m.Suffrage == raft.Voter || !s.wantsVote())
		}
	}
	return false
}

func (s *Store) wantsVote() bool { return !s.config.ReadReplica && s.Ready() == nil }

// requestJoin sends a memberChange for this node to the leader. A new node first
// finds the store that it is to join.
func (s *Store) requestJoin(ctx context.Context) error {
	request := memberChange{
		ID: s.transport.NodeID, Address: s.transport.Address, Voter: s.wantsVote(),
		Member: s.isMember.Load(), Format: s.config.newestFormat, Replace: s.config.Replace,
	}
	if _, id := s.raft.LeaderWithID(); id == request.ID {
		return s.changeMember(ctx, request)
	}
	inviter := s.inviter.Load()
	nodes, unreachable := s.findNodes(ctx)
	if !s.hasJoined() {
		if err := s.findStore(ctx, nodes, unreachable, inviter); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if n.Leader != "" && n.Store == s.transport.StoreID() {
			return s.transport.Call(ctx, http.MethodPost, n.Leader, "/members", nil, request, nil)
		}
	}
	return errors.Join(append([]error{errNoLeader}, unreachable...)...)
}

// findNodes asks all other nodes that may know this node's store for their status: the
// members that this node knows, the node that invited it, and all those that Config.Join
// leads to. unreachable says why others can't be asked.
func (s *Store) findNodes(ctx context.Context) (nodes map[raft.ServerID]nodeStatus, unreachable []error) {
	addresses, lookupErrors := s.resolveJoin(ctx)
	for _, m := range s.raftMembers() {
		addresses = append(addresses, m.Address)
	}
	if inviter := s.inviter.Load(); inviter != nil {
		addresses = append(addresses, *inviter)
	}
	nodes, unreachable = s.queryNodes(ctx, addresses)
	delete(nodes, s.transport.NodeID)
	return nodes, append(lookupErrors, unreachable...)
}

// resolveJoin returns the addresses that Config.Join leads to, and an error for each name
// that leads nowhere. The lookups run in parallel, because the one for a node that is away
// may hang. This node's own name needs none.
func (s *Store) resolveJoin(ctx context.Context) (addresses []raft.ServerAddress, errs []error) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	var mu sync.Mutex // guards the results
	var lookups sync.WaitGroup
	for _, name := range s.config.Join {
		if name == s.Address() {
			continue
		}
		lookups.Go(func() {
			found, err := s.transport.Resolve(ctx, name)
			mu.Lock()
			defer mu.Unlock()
			addresses = append(addresses, found...)
			if err != nil {
				errs = append(errs, err)
			}
		})
	}
	lookups.Wait()
	return addresses, errs
}

// changeMember carries out a memberChange. This node must be the leader.
func (s *Store) changeMember(ctx context.Context, c memberChange) error {
	unlock, err := s.lockMembership(ctx) // two removals may be harmless one by one, but not together
	if err != nil {
		return err
	}
	defer unlock()
	if c.Remove {
		return s.removeMember(ctx, c.ID)
	}
	return s.addMember(ctx, c)
}

// addMember adds a node to the members, or changes its address or vote.
func (s *Store) addMember(ctx context.Context, c memberChange) error {
	_, address := transport.ParseAddress(c.Address)
	var current, holder raft.Server // the node's own entry, and that of another member with its address
	for _, m := range s.raftMembers() {
		switch {
		case m.ID == c.ID:
			current = m
		case addressOf(m) == address:
			holder = m
		}
	}
	if current.ID != "" { // members may have each other's addresses for a moment, after they changed them
		holder = raft.Server{}
	}
	switch format := s.Set().Format(); {
	case c.Format < format:
		return fmt.Errorf("%w: the store has format %d, and this node's release reads formats up to %d", transport.ErrReleaseTooOld, format, c.Format)
	case current.ID == "" && c.Member:
		return transport.ErrRemoved
	case current.Address == c.Address && (current.Suffrage == raft.Voter || !c.Voter):
		return nil
	case s.isRunningElsewhere(ctx, current, c):
		return transport.ErrDuplicateNode
	case holder.ID != "" && !c.Replace:
		return intent.Errorf(intent.Conflict, "member %s has the address %s: if it is only away, start the new node at another address; "+
			"if its disk is lost, start the new node with --replace, or remove the member first", holder.ID, addressOf(holder))
	}
	if c.ID != s.transport.NodeID {
		if err := s.Ready(); err != nil {
			return fmt.Errorf("%w: the leader is not ready: %w", intent.ErrUnavailable, err)
		}
		s.transport.RememberAddress(c.Address)
		if _, err := s.queryStatus(ctx, c.Address); err != nil { // else an address that leads nowhere could replace a member
			return fmt.Errorf("%w: the leader can't reach node %s at the address it gave, %s: %w", intent.ErrUnavailable, c.ID, address, err)
		}
	}
	if holder.ID != "" {
		s.log.Warn("member is removed: a new node replaces it", "node", string(holder.ID), "replacement", string(c.ID), "addr", address)
		if err := waitForChange(s.raft.RemoveServer(holder.ID, 0, membershipTimeout)); err != nil {
			return err
		}
	}
	votes := c.Voter || current.Suffrage == raft.Voter && current.ID != ""
	s.log.Info("member is added or updated", "node", string(c.ID), "addr", address, "votes", votes, "new", current.ID == "")
	if votes {
		return waitForChange(s.raft.AddVoter(c.ID, c.Address, 0, membershipTimeout))
	}
	return waitForChange(s.raft.AddNonvoter(c.ID, c.Address, 0, membershipTimeout))
}

// isRunningElsewhere reports whether a member still answers at its old address while
// a node with its id reports a new one. Two such nodes would both vote.
func (s *Store) isRunningElsewhere(ctx context.Context, current raft.Server, c memberChange) bool {
	if current.ID == "" || current.Address == c.Address {
		return false
	}
	if c.ID == s.transport.NodeID {
		return c.Address != s.transport.Address
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	s.transport.ForgetAddress(current.Address) // ask at the old address, not where the node was last seen
	n, err := s.queryStatus(ctx, current.Address)
	return err == nil && n.Address == current.Address
}

// messageKey reduces an error to what the log limiter compares: its first line without
// digits. Ports and times don't make a new message, nor does the order of the lines.
func messageKey(err error) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return -1
		}
		return r
	}, firstLine(err))
}

func firstLine(err error) string {
	first, _, _ := strings.Cut(err.Error(), "\n")
	return first
}
