package server

import (
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// sentStateTTL is how long a sentState is kept after its client's last stream ends.
const sentStateTTL = 10 * time.Minute

// nodeKey identifies a client by the xDS node ID that it claims. A client that claims a false ID only briefly
// receives some resources that its own cluster had before.
type nodeKey struct {
	cluster intent.Path
	node    string
}

// sentState records which resources a client may still use, so that they can be retained when it reconnects,
// and which routes it has, so that new routes can be delayed. A client may reconnect before the server detects
// that its previous stream has ended, so streams update the state continuously rather than when they end.
type sentState struct {
	mu     sync.Mutex
	record sentRecord
	owner  *stream // the only stream that may update record; nil after that stream has ended

	streams   int       // guarded by the server's mu
	lastEnded time.Time // guarded by the server's mu
}

// sentRecord is the content of a sentState. Each stream works on its own copy, and loads and stores the record
// as a whole. A mix of two records could contain a host without its DestinationRule.
type sentRecord struct {
	resources [len(resource.Types)]*snapshot.ResourceSet
	snapshot  *snapshot.Snapshot // the last snapshot whose routes were sent
}

// claim makes a stream the owner, and returns the current record. A stream calls it for its first request. It
// calls it again for each ACK, because the server may read the first request of an abandoned stream after the
// first request of its replacement.
func (s *sentState) claim(owner *stream) sentRecord {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.owner = owner
	return s.record
}

// disown undoes claim, so that the state does not keep an ended stream in memory.
func (s *sentState) disown(ended *stream) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.owner == ended {
		s.owner = nil
	}
}

// acquireSentState returns a client's sentState for use by a stream, which must call releaseSentState when it
// ends. At most Config.MaxStreams states are kept. Beyond that limit, a client's state is discarded when its
// stream ends.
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

// releaseSentState undoes acquireSentState, if the ended stream has called it.
func (s *Server) releaseSentState(ended *stream) {
	state := ended.sentState
	if state == nil {
		return
	}
	state.disown(ended)
	s.mu.Lock()
	defer s.mu.Unlock()
	state.streams--
	state.lastEnded = time.Now()
}

// expireSentStates deletes the states that are too old, and those of deleted
// clusters. The caller holds mu.
func (s *Server) expireSentStates(now time.Time) {
	st := s.config.Store.State()
	for key, state := range s.sentStates {
		if state.streams == 0 && (now.Sub(state.lastEnded) > sentStateTTL || st.Get(key.cluster) == nil) {
			delete(s.sentStates, key)
		}
	}
}

// resume determines, before the first response, which routes the client may still have from an earlier stream.
// A starting istiod is indistinguishable from a reconnecting istiod, so both are treated the same.
//
// For a client that this process has not served before, the previous snapshot is only a guess. In that case
// only the destinations of its routes are retained, because a policy or a Gateway that the client has already
// removed must not reappear.
func (s *stream) resume(snap *snapshot.Snapshot) {
	if s.hasResumed || s.sentState == nil {
		return
	}
	s.hasResumed = true
	guess := s.server.config.PreviousSnapshot
	s.previous = s.sentRecord.snapshot
	if s.previous != nil || guess == nil {
		return
	}
	previous := guess(snap)
	if previous == nil || previous.XDSResources(resource.VirtualService) == snap.XDSResources(resource.VirtualService) {
		return
	}
	s.previous = previous
	for _, id := range []resource.TypeID{resource.Sidecar, resource.DestinationRule, resource.ServiceEntry} {
		if s.sentRecord.resources[id] != nil {
			continue
		}
		s.sentRecord.resources[id] = previous.XDSResources(id) // for later subscriptions
		if sub := s.subscriptionTo(id); sub != nil {
			sub.usedByRoutes = previous.XDSResources(id)
		}
	}
}

// saveRoutes records a snapshot in the sentRecord if the client was sent its routes.
func (s *stream) saveRoutes(snap *snapshot.Snapshot) {
	if routes := s.subscriptionTo(resource.VirtualService); routes != nil && routes.sent == snap.XDSResources(resource.VirtualService) {
		s.previous = nil
		s.sentRecord.snapshot = snap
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

// saveInUse copies the resources of a type that are in use to the sentRecord.
func (s *stream) saveInUse(sub *subscription) {
	s.sentRecord.resources[sub.resourceType.ID] = sub.inUse.all()
}

// storeSentRecord makes the stream's sentRecord available to the client's next stream, unless the client has
// already moved to another stream. This stream does not know what the other stream has sent.
func (s *stream) storeSentRecord() {
	state := s.sentState
	if state == nil {
		return
	}
	state.mu.Lock()
	defer state.mu.Unlock()
	if state.owner == s {
		state.record = s.sentRecord
	}
}
