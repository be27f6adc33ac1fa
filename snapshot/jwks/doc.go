// Package jwks fetches the public keys at the jwksUri of inbound intents, so that clusters get
// them with their configuration and check tokens without a link to the issuer.
//
// Nodes must all serve the same objects. So only the leader fetches, and writes the outcome to
// the store, as an object of kind [intent.KindKeySet] for each URI. It writes only if the keys or
// the failure have changed. Package snapshot/plan reads both from there.
//
// Any editor can name a URI, so the client in client.go limits where requests go, and its errors
// have nothing of the response but the status code.
package jwks
