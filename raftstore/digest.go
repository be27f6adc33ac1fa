package raftstore

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/state"
)

// Members compare digests of their state, like etcd's periodic corruption check. The leader appends an entry
// that requests a digest, each member hashes its state at that entry, and then reports the result in its status.
const (
	digestInterval     = 10 * time.Minute
	digestPollInterval = 10 * time.Second
)

// A digestRequest is the state at a log entry that has requested a digest.
type digestRequest struct {
	index uint64
	state *state.State
}

// A stateDigest is the [state.State.Digest] at a log entry.
type stateDigest struct {
	Index uint64 `json:"index"`
	Hash  string `json:"hash"`
}

// watchDigests compares the members' digests until ctx is done. While this node is the leader, it also requests
// new digests.
func (s *Store) watchDigests(ctx context.Context) {
	var requestedAt time.Time
	differs := map[raft.ServerID]bool{}
	for s.sleep(ctx, digestPollInterval) {
		isDue := s.IsLeader() && !s.isOnlyMember() && time.Since(requestedAt) >= digestInterval
		if isDue && s.requestDigest(ctx) == nil {
			requestedAt = time.Now()
		}
		s.computeDigest(ctx)
		s.compareDigests(ctx, differs)
	}
}

func (s *Store) requestDigest(ctx context.Context) error {
	_, err := s.propose(ctx, &state.Outcome{RequestsDigest: true})
	return err
}

// computeDigest computes the digest for the latest request, if there is a new request.
func (s *Store) computeDigest(ctx context.Context) {
	request := s.fsm.digestRequest.Swap(nil)
	if request == nil {
		return
	}
	hash, err := request.state.Digest(ctx)
	if err == nil {
		s.digest.Store(&stateDigest{request.index, hash})
	} else if ctx.Err() == nil {
		s.log.Error("failed to compute the state digest for comparison with other members", "error", err)
	}
}

// compareDigests updates differs, which contains the members whose last comparable digest differed from this node's.
func (s *Store) compareDigests(ctx context.Context, differs map[raft.ServerID]bool) {
	own := s.digest.Load()
	if own == nil {
		return
	}
	members, statuses := s.queryStatuses(ctx)
	count := 0
	for _, m := range members {
		if theirs := statuses[m.ID].Digest; theirs != nil && theirs.Index == own.Index {
			differs[m.ID] = theirs.Hash != own.Hash
		}
		if !differs[m.ID] {
			continue
		}
		count++
		if s.limiter.Allow("diverged " + string(m.ID)) {
			s.log.Error("a member's state differs from this node's state: see `meshwright help tasks/troubleshooting#members-have-diverged`",
				"member", string(m.ID))
		}
	}
	s.metrics.diverged.Set(float64(count))
}
