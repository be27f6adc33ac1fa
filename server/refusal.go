package server

import (
	"cmp"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/response"
)

const unknownHostReason = "an istiod has dialed this host, which belongs to no cluster: add the host to spec.configSourceHosts of its cluster"

// recordRefusal adds a refused stream to the status of the cluster that the client claims to belong to.
func (s *Server) recordRefusal(c client, err error) {
	if host := field.NormalizeAuthority(c.dialedName()); err == errUnknownCluster && !c.hasCredential() && field.CheckHostOrIP(host) == "" {
		s.config.Tracker.RecordUnknownIstiod(response.Refusal{Host: host, Address: c.address, Reason: unknownHostReason})
	}
	reason := explainRefusal(err)
	if reason == "" {
		return
	}

	dialed, _ := s.config.Resolver.Resolve(c.sni, c.authority)
	cluster := cmp.Or(c.claimedCluster, dialed)
	isVerified := false
	if c.hasCredential() {
		st := s.config.Store.State()
		cluster = c.clusterByCredential(st, dialed)
		isVerified = c.identity.HasClusterRole(st, cluster)
	}
	s.config.Tracker.RecordRefusal(cluster, response.Refusal{Reason: reason, Address: c.address, Verified: isVerified})
}

// explainRefusal tells an operator why a stream was not admitted and what to do, or returns "" if there
// is nothing to report. The result is always a constant, because err may quote the client.
func explainRefusal(err error) string {
	switch err {
	case errStopping, errUnknownCluster:
		return ""
	case errNotAllowed, errBesideAgent, errAgentUnidentified, errRevoked:
		return status.Convert(err).Message()
	case errShutOut:
		return "the cluster was quarantined or retired: an admin can undo this with `meshwright cluster release`"
	case errNotACluster:
		return "the credential does not have the cluster role for this cluster: add a role binding"
	case errClusterFull:
		return "the cluster had reached its stream limit: check that no other cluster uses its name or credential"
	case errNodeFull:
		return "the node had reached its stream limit: raise --max-streams, or add nodes"
	case errNodeBehind:
		return "the node was not up to date: check its /readyz"
	}

	switch status.Code(err) {
	case codes.Unauthenticated:
		return "the certificate or token is expired or invalid: renew it, or start the agent with a new join token"
	case codes.Unavailable:
		return "the token could not be verified: check that the node can reach the token's issuer"
	case codes.FailedPrecondition:
		return "the agent and the hub have no protocol version in common: upgrade the older one"
	default:
		return ""
	}
}
