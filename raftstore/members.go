package raftstore

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// membershipTimeout bounds one change of the members.
const membershipTimeout = 10 * time.Second

// nodeStatus is what a node tells other nodes about itself.
type nodeStatus struct {
	ID                raft.ServerID      `json:"id"`
	Address           raft.ServerAddress `json:"address"`
	Store             string             `json:"store"`             // that it belongs to, or has promised to join
	Joined            bool               `json:"joined"`            // it has a part of that store's log
	Leader            raft.ServerAddress `json:"leader"`            // "" when it knows none
	NotReady          string             `json:"notReady"`          // why it is not ready; "" when it is
	Revision          intent.Revision    `json:"revision"`          // that it has applied
	LastIndex         uint64             `json:"lastIndex"`         // of its log
	Format            intent.Format      `json:"format"`            // the newest that it can read
	Time              time.Time          `json:"time"`              // its clock's
	DiskFull          bool               `json:"diskFull"`          // so it takes no writes
	WaitsForBootstrap bool               `json:"waitsForBootstrap"` // it does not bootstrap a store itself
	Replace           bool               `json:"replace"`           // it may replace the member that has its address

	at time.Time // when it was asked, by this node's monotonic clock
}

func (s *Store) status() nodeStatus {
	leader, _ := s.raft.LeaderWithID()
	status := nodeStatus{
		ID: s.transport.NodeID, Address: s.transport.Address, Store: s.transport.StoreID(), Joined: s.hasJoined(), Leader: leader,
		Revision: s.Set().Revision(), LastIndex: s.raft.LastIndex(), Format: s.config.newestFormat, Time: s.clock.localTime(time.Now()),
		DiskFull: s.logs.Reserve.IsFull(), WaitsForBootstrap: s.waitsForBootstrap(), Replace: s.config.Replace,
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

// queryStatuses returns all members, and the status of those that answer, this one included.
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

// queryNodes asks the nodes at some addresses for their status, in parallel, but not this
// node itself. unreachable has an error for each address where none answers.
func (s *Store) queryNodes(ctx context.Context, addresses []raft.ServerAddress) (statuses map[raft.ServerID]nodeStatus, unreachable []error) {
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

// handleRequests sets what this node does for others. DESIGN.md lists the requests.
func (s *Store) handleRequests() {
	t := s.transport
	t.Handle("GET /status", transport.HandleJSON(func(context.Context, struct{}) (any, error) { return s.status(), nil }))
	t.Handle("POST /promises", transport.HandleJSON(func(_ context.Context, other nodeStatus) (any, error) { return nil, s.promiseToJoin(other) }))
	t.HandleMembers("POST /members", transport.HandleJSON(func(ctx context.Context, c memberChange) (any, error) { return nil, s.changeMember(ctx, c) }))
	t.HandleMembers("POST /removed", transport.HandleJSON(func(context.Context, struct{}) (any, error) { return nil, s.handleRemoval() }))
	t.HandleMembers("POST /proposals", s.handleProposal)
}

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

// countUnreachable returns how many members have no status.
func countUnreachable(members []raft.Server, statuses map[raft.ServerID]nodeStatus) (n int) {
	for _, m := range members {
		if _, ok := statuses[m.ID]; !ok {
			n++
		}
	}
	return n
}

// IsLeader reports whether this node is the leader, as far as it knows.
func (s *Store) IsLeader() bool { return s.raft.State() == raft.Leader }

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
