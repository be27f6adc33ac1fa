// Package enrollment gives agents their certificates: the first one for a join token, and
// each later one for a certificate that is still valid.
//
// A token is used up in the replicated log, so that it is good for one agent whichever hubs
// are asked. Certificates are not stored. A time in the agent record of their
// cluster revokes them, see [access.Identity.IsRevoked].
//
// An agent with a shared token, or with a credential of its cluster that is no longer good, gets
// a join request in the store, which an admin approves or denies. Strangers cause no write.
package enrollment
