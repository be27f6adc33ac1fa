package server

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/intent"
)

// These are the reasons why an unauthenticated client is not served. The node logs the specific reason, but may
// send the client the generic errNoCredential instead: see concealReason.
var (
	errNotAllowed = status.Error(codes.Unauthenticated,
		"the client has no credential, and the cluster record does not set allowUnauthenticated: connect istiod to an agent, or have an admin set allowUnauthenticated")
	errBesideAgent = status.Error(codes.Unauthenticated,
		"the client has no credential, and the cluster has an agent: connect istiod to the agent")
	errNoCredential = status.Error(codes.Unauthenticated,
		"this node does not serve unauthenticated clients at the host name that the client dialed: see the node's log for the reason")
	errDisplaced = status.Error(codes.ResourceExhausted,
		"this node has reached its stream limit, and gives priority to clients with credentials: try another node")
)

// checkUnauthenticated returns an error if cluster must not be served to an unauthenticated client. Anyone can
// connect as such a client, and the hub would count that client's acknowledgments together with the acknowledgments
// of the cluster's agent.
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

// concealReason returns the gRPC status for a stream that was not admitted. It hides which clusters exist from
// unauthenticated clients. The response time reveals nothing either, because the server waits in the same way
// before it refuses a stream for any of the concealed reasons. Errors for agents are not concealed, because an
// agent without a credential is refused before its cluster is looked up.
func (s *Server) concealReason(c client, reason error) error {
	code := status.Code(reason)
	lacksCredential := s.config.RequireCredentials && !c.hasCredential() && !c.isAgent
	revealsCluster := code == codes.NotFound || code == codes.Unauthenticated
	if lacksCredential && revealsCluster {
		return errNoCredential
	}
	return reason
}

// displaceUnauthenticated ends one unauthenticated stream, and reports whether there was one to end. The caller
// must hold mu.
func (s *Server) displaceUnauthenticated() bool {
	for session := range s.unauthenticated {
		s.metrics.refused.WithLabelValues("streams").Inc()
		s.endStream(session, errDisplaced)
		return true
	}
	return false
}
