// Package enrollment issues agents' certificates: the first in exchange for a join token, and each later one in
// exchange for a certificate that is still valid.
//
// Using a token is recorded in the replicated log, so that the token works for only one agent, whichever node
// receives the request. Certificates are not stored. They are revoked by a timestamp in the cluster's agent
// record; see [access.Identity.IsRevoked].
//
// If an agent presents a shared token, or a credential for its cluster that is no longer valid, the hub stores
// a join request, which an admin approves or denies. Unauthenticated clients never cause a write.
package enrollment
