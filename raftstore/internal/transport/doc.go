// Package transport connects a store's nodes. It provides mutual TLS, requests over HTTP/2, and the streams
// over which Raft replicates its log.
package transport
