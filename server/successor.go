package server

import "time"

// successorTimeout is how long a node remembers that an agent has refused its store as replaced.
// An agent that reaches no other store repeats its rejection at least once a minute.
const successorTimeout = 10 * time.Minute

// successorNotice records that an agent has seen a store that replaces a timeline. The notice is
// only a reason to warn: the agent may be left over from a restore drill, or it may be stolen.
type successorNotice struct {
	replacedTimeline string
	receivedAt       time.Time
}

// HasSuccessor reports whether an agent has recently told this node that a restored or recovered
// store has replaced the node's store.
func (s *Server) HasSuccessor() bool {
	notice := s.successor.Load()
	if notice == nil || time.Since(notice.receivedAt) >= successorTimeout {
		return false
	}
	return notice.replacedTimeline == s.config.Store.State().Timeline().ID
}

// recordSuccessor records that the agent of a session has seen a successor of a timeline.
func (s *Server) recordSuccessor(session *session, replacedTimeline string) {
	s.successor.Store(&successorNotice{replacedTimeline: replacedTimeline, receivedAt: time.Now()})
	if s.logLimiter.Allow("successor " + string(session.cluster)) {
		session.logger.Error("an agent reports that this store was replaced: stop these nodes, or stop the agent if it is from a restore drill")
	}
}
