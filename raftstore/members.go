package raftstore

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// membershipTimeout bounds one change of the members.
const membershipTimeout = 10 * time.Second

// callLeader lets the leader, this node or another one, change a member. It waits a
// while for a leader.
func (s *Store) callLeader(ctx context.Context, c memberChange) error {
	ctx, cancel := context.WithTimeout(ctx, 2*membershipTimeout)
	defer cancel()
	deadline := time.Now().Add(leaderTimeout)
	for {
		err := fmt.Errorf("%w: %w", intent.ErrUnavailable, errNoLeader)
		switch leader, id := s.raft.LeaderWithID(); id {
		case "":
		case s.transport.NodeID:
			err = s.changeMember(ctx, c)
		default:
			err = s.transport.Call(ctx, http.MethodPost, leader, "/members", nil, c, nil)
		}
		if !errors.Is(err, intent.ErrUnavailable) || !s.waitToRetry(ctx, deadline) {
			return err
		}
	}
}

// Members lists the nodes of the store: their entries in raft's configuration,
// with the status that each one reports.
func (s *Store) Members(ctx context.Context) []intent.Member {
	servers, statuses := s.queryStatuses(ctx)
	_, leader := s.raft.LeaderWithID()
	members := make([]intent.Member, len(servers))
	for i, m := range servers {
		status, isReachable := statuses[m.ID]
		members[i] = intent.Member{
			ID: string(m.ID), Address: addressOf(m), Role: roleOf(m), Leader: m.ID == leader,
			Reachable: isReachable, NotReady: status.NotReady, Revision: status.Revision, Format: status.Format,
		}
		if last := statuses[leader].LastIndex; isReachable && status.LastIndex < last {
			members[i].Lag = last - status.LastIndex
		}
	}
	return members
}

func roleOf(m raft.Server) intent.MemberRole {
	if m.Suffrage == raft.Voter {
		return intent.Voter
	}
	return intent.ReadReplica
}

// addressOf returns a member's address as HOST:PORT.
func addressOf(m raft.Server) string {
	_, address := transport.ParseAddress(m.Address)
	return address
}

// findMember returns the member that has an id.
func (s *Store) findMember(ctx context.Context, id string) (intent.Member, error) {
	for _, m := range s.Members(ctx) {
		if m.ID == id {
			return m, nil
		}
	}
	return intent.Member{}, intent.Errorf(intent.NotFound, "no member has the id %q", id)
}

// RemoveMember removes a member from the store for good: its data directory is of no
// use any more. A leader hands leadership over first.
func (s *Store) RemoveMember(ctx context.Context, id string) error {
	return s.callLeader(ctx, memberChange{ID: raft.ServerID(id), Remove: true})
}

func (s *Store) removeMember(ctx context.Context, id raft.ServerID) error {
	members := s.Members(ctx)
	var target *intent.Member
	voters, reachable := 0, 0 // among those that remain
	for i, m := range members {
		switch {
		case m.ID == string(id):
			target = &members[i]
		case m.Role == intent.Voter:
			voters++
			if m.Reachable {
				reachable++
			}
		}
	}
	switch {
	case target == nil:
		return intent.Errorf(intent.NotFound, "no member has the id %q", id)
	case voters == 0 && target.Role == intent.Voter:
		return intent.Errorf(intent.Conflict, "it is the only member that votes: add another one first")
	case reachable <= voters/2:
		return intent.Errorf(intent.Conflict, "only %d of the %d voting members that would remain can be reached, which is no majority: bring the others back, or remove them first", reachable, voters)
	case id == s.transport.NodeID:
		if err := s.raft.LeadershipTransfer().Error(); err != nil {
			return fmt.Errorf("%w: transfer leadership: %w", intent.ErrUnavailable, err)
		}
		return fmt.Errorf("%w: leadership was transferred", intent.ErrUnavailable) // callLeader asks the next leader
	}
	s.log.Info("member is removed", "node", string(id), "addr", target.Address)
	if err := waitForChange(s.raft.RemoveServer(id, 0, membershipTimeout)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	if err := s.transport.Call(ctx, http.MethodPost, transport.FormatAddress(id, target.Address), "/removed", nil, nil, nil); err != nil {
		s.log.Info("the removed member can't be reached, and finds out when it comes back", "node", string(id), "error", err)
	}
	return nil
}

// handleRemoval stops this node after the leader removed it.
func (s *Store) handleRemoval() error {
	if err := s.becomeMember(s.transport.StoreID()); err != nil { // else a node that was new would join again after a restart
		return err
	}
	s.fail(ErrRemoved)
	return nil
}

// InviteMember lets the node at an address join the store. The node must be new, and
// have been started to join others without finding a store.
func (s *Store) InviteMember(ctx context.Context, address string) (intent.Member, error) {
	ctx, cancel := context.WithTimeout(ctx, membershipTimeout)
	defer cancel()
	to := raft.ServerAddress(address)
	invited, err := s.queryStatus(ctx, to)
	if err != nil {
		return intent.Member{}, intent.Errorf(intent.Conflict, "no node that this one can talk to answers at %s", address)
	}
	err = s.transport.Call(ctx, http.MethodPost, to, "/promises", nil, s.status(), nil)
	if err == nil {
		err = s.callLeader(ctx, memberChange{ID: invited.ID, Address: invited.Address, Format: invited.Format, Replace: invited.Replace})
	}
	if err == nil {
		err = s.Barrier(ctx) // this node knows the new member then
	}
	if err != nil {
		return intent.Member{}, err
	}
	return s.findMember(ctx, string(invited.ID))
}

// PromoteMember lets a read replica vote.
func (s *Store) PromoteMember(ctx context.Context, id string) error {
	m, err := s.findMember(ctx, id)
	switch {
	case err != nil:
		return err
	case !m.Reachable:
		return intent.Errorf(intent.Conflict, "member %s can't be reached", id)
	case m.NotReady != "":
		return intent.Errorf(intent.Conflict, "member %s is not ready: %s", id, m.NotReady)
	}
	node := raft.ServerID(id)
	return s.callLeader(ctx, memberChange{ID: node, Address: transport.FormatAddress(node, m.Address), Voter: true, Member: true, Format: m.Format})
}

// lockMembership waits until no other change of the members is under way, and keeps
// others from starting one until unlock is called.
func (s *Store) lockMembership(ctx context.Context) (unlock func(), err error) {
	select {
	case s.membershipLock <- struct{}{}:
		return func() { <-s.membershipLock }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: another change of the members is under way: %w", intent.ErrUnavailable, ctx.Err())
	}
}

// waitForChange waits until raft has changed the members.
func waitForChange(f raft.IndexFuture) error {
	if err := f.Error(); err != nil {
		return fmt.Errorf("change the members: %w: %w", classifyRaftError(err), err)
	}
	return nil
}

// raftMembers returns the members as raft on this node knows them.
func (s *Store) raftMembers() []raft.Server {
	return s.raft.GetConfiguration().Configuration().Servers // the future is never pending
}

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
	switch format := s.State().Format(); {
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

// isOnlyMember reports whether the store has no other members.
func (s *Store) isOnlyMember() bool {
	members := s.raftMembers()
	return len(members) == 1 && members[0].ID == s.transport.NodeID
}
