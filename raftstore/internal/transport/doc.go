// Package transport connects the nodes of a store: mutual TLS, requests over
// HTTP/2, and the streams by which raft replicates its log.
package transport
