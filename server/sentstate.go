package server

import (
	"sync/atomic"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// sentStateTTL is how long a sentState is kept after its client's last stream.
const sentStateTTL = 10 * time.Minute

// nodeKey identifies a client by the node id that it claims. A client that lies gets,
// for a moment, some resources that its cluster had before.
type nodeKey struct {
	cluster intent.Path
	node    string
}

// sentState remembers which resources a client may still use, so that they can be
// kept when it reconnects. A client may reconnect before its last stream is seen to
// end. Streams therefore write the state continuously, not at their end.
type sentState struct {
	resources [len(resource.Types)]atomic.Pointer[snapshot.ResourceSet]

	streams   int       // guarded by the server's mu
	lastEnded time.Time // guarded by the server's mu
}

// acquireSentState returns a client's state for the use of a stream, which must
// call releaseSentState when it ends. At most Config.MaxStreams states are kept; a
// client beyond that gets a state that is forgotten with its stream.
func (s *Server) acquireSentState(key nodeKey) *sentState {
	s.mu.Lock()
	defer s.mu.Unlock()
	state := s.sentStates[key]
	if state == nil {
		state = &sentState{}
		if key.node != "" && len(s.sentStates) < s.config.MaxStreams {
			s.sentStates[key] = state
		}
	}
	state.streams++
	return state
}

// releaseSentState undoes acquireSentState. The state may be nil.
func (s *Server) releaseSentState(state *sentState) {
	if state == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	state.streams--
	state.lastEnded = time.Now()
}

// expireSentStates deletes the states that are too old, and those of deleted
// clusters. The caller holds mu.
func (s *Server) expireSentStates(now time.Time) {
	set := s.config.Store.Set()
	for key, state := range s.sentStates {
		if state.streams == 0 && (now.Sub(state.lastEnded) > sentStateTTL || set.Get(key.cluster) == nil) {
			delete(s.sentStates, key)
		}
	}
}

// setUsedByRoutes changes which resources of a type the client's routes refer to.
func (s *stream) setUsedByRoutes(sub *subscription, set *snapshot.ResourceSet) {
	if sub.usedByRoutes == set {
		return
	}
	sub.usedByRoutes = set
	s.saveInUse(sub)
}

// saveInUse copies the resources of a type that are in use to the sentState.
func (s *stream) saveInUse(sub *subscription) {
	if s.sentState != nil {
		s.sentState.resources[sub.resourceType.ID].Store(sub.inUse.all())
	}
}
