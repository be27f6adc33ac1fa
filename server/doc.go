// Package server is the xDS server. It sends each cluster's configuration to its istiods
// by the state-of-the-world protocol, and to other clients also as deltas.
//
// A client opens a stream and subscribes to types. It gets a response for a type
// at once, and again whenever resources of that type change.
//
//	server.go        the Server: start, shutdown, and its streams
//	listener.go      addresses and the limit of connections
//	admission.go     which cluster a new stream belongs to, and whether it is served
//	session.go       what all streams have in common
//	stream.go        the life of one stream
//	subscription.go  a client asks for a type
//	ack.go           a client acknowledges or refuses a response (ACK, NACK)
//	push.go          a stream sends what has changed
//	order.go         the order in which types are sent
//	removal.go       removed resources that a client may still use
//	sentstate.go     what a client was sent, in case it reconnects
//	relaystream.go   the life of the stream of a relay
//	protocol.go      the two protocols on the wire
//
// DESIGN.md explains how a stock istiod behaves and what follows from it.
package server
