// Package contexts stores a user's contexts in a file. A context holds a hub's URL and the credentials for that
// hub.
//
// Readers take no lock, because a writer replaces the whole file atomically. Writers hold a lock from their
// read to their write. Tokens are refreshed under that lock, because an OIDC provider that rotates refresh
// tokens accepts each token once, and may revoke the session if a token is reused.
package contexts
