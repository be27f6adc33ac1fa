package server

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/intent"
)

// These are the reasons why a client without a credential is not served. The log has them, and the
// client may only get errNoCredential: see concealReason.
var (
	errNotAllowed   = status.Error(codes.Unauthenticated, "the client has no credential, and the cluster's record lacks allowUnauthenticated: connect istiod to an agent, or have an admin set that field")
	errBesideAgent  = status.Error(codes.Unauthenticated, "the client has no credential, and the cluster has an agent: connect istiod to the agent")
	errNoCredential = status.Error(codes.Unauthenticated, "no cluster is served under this name without a credential: the node's log has the reason")
	errDisplaced    = status.Error(codes.ResourceExhausted, "this node has reached its limit of streams, and prefers clients with credentials: try another one")
)

// checkUnauthenticated returns why a cluster is not served to a client without a credential, or nil.
// Anybody can be such a client, and its answers would count beside those of the cluster's agent.
func (s *Server) checkUnauthenticated(cluster intent.Path) error {
	st := s.config.Store.State()
	switch record := st.Get(cluster); {
	case record == nil:
		return errUnknownCluster
	case st.HasJoinedAgent(cluster):
		return errBesideAgent
	case s.config.RequireCredentials && !record.ClusterSpec().AllowUnauthenticated:
		return errNotAllowed
	}
	return nil
}

// concealReason returns the status for a stream that was not admitted. It does not tell a
// stranger which clusters exist. Neither does the time: the stream waits for each of these reasons.
// An agent without a credential is refused before its cluster is looked up.
func (s *Server) concealReason(c client, reason error) error {
	code := status.Code(reason)
	if s.config.RequireCredentials && !c.hasCredential() && !c.isAgent && (code == codes.NotFound || code == codes.Unauthenticated) {
		return errNoCredential
	}
	return reason
}

// displaceUnauthenticated ends one stream without a credential, and reports whether there was
// any. The caller holds mu.
func (s *Server) displaceUnauthenticated() bool {
	for session := range s.unauthenticated {
		s.metrics.refused.WithLabelValues("streams").Inc()
		s.endStream(session, errDisplaced)
		return true
	}
	return false
}
