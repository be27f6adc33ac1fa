package server

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot"
)

// stream serves one client. One goroutine receives requests. A second goroutine executes run, owns all fields,
// and sends responses. There is no queue: when something changes, the stream compares the resources that it
// last sent with the desired resources.
type stream struct {
	*session
	server *Server
	send   sendFunc

	sentRevision   intent.Revision // the revision of the newest snapshot that was sent
	subscriptions  []*subscription // in the order in which they are sent
	snapshotsReady <-chan struct{} // wakes the stream while snapshots are not ready; else nil

	subscribeDeadline    time.Time // until this time, first responses wait for more subscriptions; zero if they don't wait
	removal              removalWindow
	warmUp               warmUp
	acknowledgedRevision intent.Revision    // the revision of the last snapshot that the client acknowledged in full
	sentState            *sentState         // nil before the first request
	sentRecord           sentRecord         // this stream's copy of the record in sentState
	hasResumed           bool               // see resume
	previous             *snapshot.Snapshot // the snapshot whose routes the client may have until this stream sends its first routes; nil if unknown
	pushAgain            bool               // a response may be ready to send, but no event would trigger it
	wakeUpTimer          *time.Timer        // nil before its first use
}

// serveClient serves an istiod, or any other client that needs its resources in dependency order.
func (s *Server) serveClient(session *session, send sendFunc, requests <-chan request, watch *snapshot.Watch) error {
	st := &stream{session: session, server: s, send: send}
	defer s.releaseSentState(st)
	return st.run(requests, watch)
}

// run serves the stream until it ends.
func (s *stream) run(requests <-chan request, watch *snapshot.Watch) error {
	for {
		published := false
		select {
		case <-s.endSignal:
			return s.endReason
		case r, ok := <-requests:
			if !ok {
				return nil
			}
			if err := s.handleRequest(r); err != nil {
				return err
			}
		case <-watch.C:
			// push compares all types. That is cheap, because equal resource sets
			// are the same pointer.
			watch.Take()
			published = true
		case <-s.snapshotsReady:
		case <-s.wakeUp():
		}
		if err := s.push(published); err != nil {
			return err
		}
	}
}

// identifyNode records the xDS node that the client claims to be. Only a stream's first request carries the
// node.
func (s *stream) identifyNode(r request) {
	node := r.node.GetId()
	s.sentState = s.server.acquireSentState(nodeKey{s.cluster, truncate(node)})
	s.sentRecord = s.sentState.claim(s)
	s.subscribeDeadline = time.Now().Add(s.server.config.SubscribeTimeout)
	s.identify(node, r.node.GetMetadata().GetFields()["ISTIO_REVISION"].GetStringValue())
}

// wakeUpAt schedules a push at the given time, even without a change or a request.
func (s *stream) wakeUpAt(at time.Time) {
	if s.wakeUpTimer == nil {
		s.wakeUpTimer = time.NewTimer(time.Until(at))
	} else {
		s.wakeUpTimer.Reset(time.Until(at))
	}
}

// wakeUp returns the channel of the timer, or nil when it was never set.
func (s *stream) wakeUp() <-chan time.Time {
	if s.wakeUpTimer == nil {
		return nil
	}
	return s.wakeUpTimer.C
}
