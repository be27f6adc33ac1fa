// Package jwks fetches the public keys at each service's jwksUri, so that clusters receive the keys with their
// configuration and can validate tokens without connecting to the issuer.
//
// All nodes must serve the same objects, so only the leader fetches keys. It writes the result to the store as
// one [intent.KindKeySet] object per URI, and only if the keys or the failure reason have changed. Package
// snapshot/plan reads both from the store.
//
// Any editor can specify a URI, so the HTTP client in client.go restricts where requests can go, and its errors
// reveal nothing about the response except the status code.
package jwks
