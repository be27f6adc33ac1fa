package server

import (
	"cmp"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// handleRequest handles a request: a new subscription, an ACK or a NACK.
// It sends nothing. The push that follows each request does.
func (s *stream) handleRequest(r request) error {
	if !s.nodeKnown {
		s.identifyNode(r)
	}
	if len(r.typeURL) > maxTypeURLLength {
		return status.Errorf(codes.InvalidArgument, "a type URL has at most %d bytes", maxTypeURLLength)
	}
	i := slices.IndexFunc(s.subscriptions, func(sub *subscription) bool { return sub.typeURL == r.typeURL })
	if i < 0 {
		return s.subscribe(r)
	}
	sub := s.subscriptions[i]
	switch {
	case sub.nonce == "":
		// The client asks again before it got its first response.
	case r.nonce == "":
		// The client asks for the type again. In the delta protocol it subscribes
		// to names, or unsubscribes; that changes nothing, since it gets all anyway.
		if !s.protocol.waitsForACK {
			sub.sent = nil
		}
	case r.nonce != sub.nonce:
		s.countACK(sub, "stale") // it answers an older response
	case r.errorDetail != nil:
		s.handleNACK(sub, r)
	default:
		s.handleACK(sub)
	}
	return nil
}

// handleACK records that the client has the last response. A stock istiod
// acknowledges every response, whether or not it can use the resources.
func (s *stream) handleACK(sub *subscription) {
	sub.awaitingACK, sub.rejected = false, false
	sub.lastAcked, sub.initialVersions = sub.sent, nil
	s.countACK(sub, "ack")
	sub.recordAnswer("")
	if sub.resourceType != nil {
		s.connection.Acknowledged(sub.typeName(), sub.nonce)
	}
}

// handleNACK records that the client refused the last response. sub.sent still holds
// the refused resources, so pushType sends nothing until the resources change.
func (s *stream) handleNACK(sub *subscription, r request) {
	sub.awaitingACK, sub.rejected = false, true
	s.countACK(sub, "nack")
	if sub.resourceType == nil || sub.rejectedNonce == sub.nonce {
		return
	}
	sub.rejectedNonce = sub.nonce
	message := r.errorDetail.GetMessage()
	sub.recordAnswer(cmp.Or(truncate(message), "the client refused the response"))
	s.connection.Rejected(sub.typeName(), sub.nonce, message)
	s.logger.Warn("the edge refused a configuration", "type", sub.typeURL, "version", sub.nonce, "message", truncate(message))
}

// confirmSnapshot records the moment at which the client has exactly a snapshot: it has acknowledged
// all of its objects, and keeps none that were removed.
func (s *stream) confirmSnapshot(snap *snapshot.Snapshot) {
	if snap.Revision == s.confirmedRevision || !s.nodeKnown || s.awaitsSubscriptions(orderEnd) {
		return
	}
	for _, t := range resource.XDSTypes {
		wanted, sub := snap.XDSResources(t.ID), s.subscriptionTo(t.ID)
		if sub == nil && wanted.Len() > 0 || sub != nil && (!sub.isAcked() || sub.sent != wanted) {
			return
		}
	}
	s.confirmedRevision = snap.Revision
	s.connection.Confirmed(snap.Summary().XDSHash(), snap.Revision)
}

// isAcked reports whether the client has acknowledged the last response.
func (s *subscription) isAcked() bool { return !s.awaitingACK && !s.rejected }

func (s *stream) countACK(sub *subscription, result string) {
	s.server.metrics.acks.WithLabelValues(sub.typeName(), result).Inc()
}
