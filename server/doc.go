// Package server implements the xDS server. It sends each cluster's configuration to the cluster's istiods
// using the state-of-the-world protocol. Other clients can also use the delta protocol.
//
// A client opens a stream and subscribes to types. It receives a response for each type immediately, and again
// whenever resources of that type change.
//
//	server.go          the Server: startup, shutdown, and its streams
//	listener.go        listen addresses and the connection limit
//	socket.go          a listener that can release its address temporarily
//	cutoff.go          sends istiods to other nodes while this node is cut off
//	authentication.go  the identity in a client's certificate
//	client.go          the cluster that a client belongs to
//	unauthenticated.go which clusters an unauthenticated client may access
//	call.go            admission of unary calls
//	requestsize.go     limits on the content of requests
//	admission.go       whether and when a new stream is served
//	session.go         the state common to istiod and agent streams
//	stream.go          an istiod's stream
//	subscription.go    a client's subscription to a type
//	ack.go             ACKs and NACKs
//	push.go            sending changes on a stream
//	order.go           the order in which types are sent
//	removal.go         removed resources that a client may still use
//	sentstate.go       the resources and routes that a client was sent, in case it reconnects
//	agentstream.go     an agent's stream
//	protocol.go        the two wire protocols
//
// DESIGN.md explains how an unmodified istiod behaves, and how that affects the design.
package server
