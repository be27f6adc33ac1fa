package state

import (
	"iter"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// SharedToken returns the shared token with an ID, or nil.
func (s *State) SharedToken(id string) *intent.SharedTokenSpec {
	if o := s.Get(intent.SharedTokenPath(id)); o != nil {
		return o.SharedTokenSpec()
	}
	return nil
}

// JoinRequest returns the join request at a path, or nil if there is none or it has lapsed.
func (s *State) JoinRequest(p intent.Path, now time.Time) *intent.JoinRequestSpec {
	if o := s.Get(p); o != nil && !s.HasLapsed(o, now) {
		return o.JoinRequestSpec()
	}
	return nil
}

// JoinRequests yields the join requests of a collection that have not lapsed.
func (s *State) JoinRequests(collection intent.Path, now time.Time) iter.Seq2[*intent.Object, *intent.JoinRequestSpec] {
	return func(yield func(*intent.Object, *intent.JoinRequestSpec) bool) {
		for o := range s.List(intent.KindJoinRequest, collection) {
			if !s.HasLapsed(o, now) && !yield(o, o.JoinRequestSpec()) {
				return
			}
		}
	}
}

// HasLapsed reports whether a join request has expired or its shared token was revoked. Lapsed requests are
// deleted when later requests arrive.
func (s *State) HasLapsed(request *intent.Object, now time.Time) bool {
	spec := request.JoinRequestSpec()
	return !now.Before(spec.ExpiresAt) || (spec.SharedToken != "" && s.SharedToken(spec.SharedToken) == nil)
}
