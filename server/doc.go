// Package server is the xDS server. It sends each cluster's configuration to its istiods
// by the state-of-the-world protocol, and to other clients also as deltas.
//
// A client opens a stream and subscribes to types. It gets a response for a type
// at once, and again whenever resources of that type change.
//
//	server.go          the Server: start, shutdown, and its streams
//	listener.go        addresses and the limit of connections
//	authentication.go  the identity in a client's certificate
//	client.go          the cluster that a client belongs to
//	unauthenticated.go the clusters that a client without a credential may get
//	call.go            whether the request of a unary call is read
//	requestsize.go     limits on the content of requests
//	admission.go       whether and when a new stream is served
//	session.go         the state that streams of istiods and agents share
//	stream.go          the stream of an istiod
//	subscription.go    a client asks for a type
//	ack.go             a client acknowledges or refuses a response (ACK, NACK)
//	push.go            a stream sends changes
//	order.go           the order in which types are sent
//	removal.go         removed resources that a client may still use
//	sentstate.go       the resources and routes that a client was sent, in case it reconnects
//	agentstream.go     the stream of an agent
//	protocol.go        the two protocols on the wire
//
// DESIGN.md explains the behavior of a stock istiod and its consequences.
package server
