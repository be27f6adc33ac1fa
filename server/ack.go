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
		return status.Errorf(codes.InvalidArgument, "a type URL must be at most %d bytes", maxTypeURLLength)
	}
	i := slices.IndexFunc(s.subscriptions, func(sub *subscription) bool { return sub.typeURL == r.typeURL })
	if i < 0 {
		return s.subscribe(r)
	}
	sub := s.subscriptions[i]
	switch {
	case sub.nonce == "":
		// The client repeated its request before it received the first response.
	case r.nonce == "":
		// The client requested the type again. In the delta protocol, this subscribes to or unsubscribes from
		// names, which has no effect because the client always receives all resources.
		if !s.protocol.waitsForACK {
			sub.sent = nil
		}
	case r.nonce != sub.nonce:
		s.countACK(sub, "stale") // the request answers an older response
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
	sub.awaitingACK = false
	sub.rejected = false
	sub.lastAcked = sub.sent
	sub.initialVersions = nil
	s.sentState.claim(s)
	s.countACK(sub, "ack")
	sub.traced.recordAnswer(sub.typeName(), sub.nonce, "")
	sub.traced = nil
	if sub.resourceType != nil {
		s.connection.Acknowledged(sub.typeName(), sub.nonce)
	}
}

// handleNACK records that the client rejected the last response. sub.sent still holds the rejected resources,
// so pushType sends nothing until the resources change.
func (s *stream) handleNACK(sub *subscription, r request) {
	sub.awaitingACK = false
	sub.rejected = true
	s.countACK(sub, "nack")
	if sub.resourceType == nil || sub.rejectedNonce == sub.nonce {
		return
	}
	sub.rejectedNonce = sub.nonce
	message := r.errorDetail.GetMessage()
	sub.traced.recordAnswer(sub.typeName(), sub.nonce, cmp.Or(truncate(message), "the client rejected the response"))
	sub.traced = nil
	s.connection.Rejected(sub.typeName(), sub.nonce, message)
	s.logger.Warn("the cluster rejected a configuration", "type", sub.typeURL, "version", sub.nonce, "error", truncate(message))
}

// confirmSnapshot records that the client has exactly snap, once the client has acknowledged all of the
// snapshot's objects and retains no removed objects.
func (s *stream) confirmSnapshot(snap *snapshot.Snapshot) {
	if snap.Revision == s.acknowledgedRevision || !s.nodeKnown || s.awaitsSubscriptions(orderEnd) {
		return
	}
	for _, t := range resource.XDSTypes {
		wanted := snap.XDSResources(t.ID)
		sub := s.subscriptionTo(t.ID)
		lacksSubscription := sub == nil && wanted.Len() > 0
		isBehind := sub != nil && (!sub.isAcked() || sub.sent != wanted)
		if lacksSubscription || isBehind {
			return
		}
	}
	s.acknowledgedRevision = snap.Revision
	s.connection.Confirmed(snap.Summary().XDSHash(), snap.Revision)
}

// isAcked reports whether the client has acknowledged the last response.
func (s *subscription) isAcked() bool { return !s.awaitingACK && !s.rejected }

func (s *stream) countACK(sub *subscription, result string) {
	s.server.metrics.acks.WithLabelValues(sub.typeName(), result).Inc()
}
