package server

import "time"

// successorTimeout is how long a node remembers that an agent reported its store as replaced. An agent that
// can't reach any other store repeats the report at least once a minute.
const successorTimeout = 10 * time.Minute

// successorNotice records that an agent has seen a store that replaces a timeline. The notice only triggers a
// warning, because the agent may be left over from a restore drill, or may have been stolen.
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

// recordSuccessor records that the session's agent has seen a successor of replacedTimeline.
func (s *Server) recordSuccessor(session *session, replacedTimeline string) {
	s.successor.Store(&successorNotice{replacedTimeline: replacedTimeline, receivedAt: time.Now()})
	if s.logLimiter.Allow("successor " + string(session.cluster)) {
		session.logger.Error("an agent reports that this store was replaced: stop these nodes, or stop the agent if it is from a restore drill")
	}
}
