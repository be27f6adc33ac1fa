// Package grpctest provides gRPC servers and connections that are closed when the test ends.
package grpctest

import (
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/meshwright/meshwright/internal/testing/process"
)

// Serve starts server on a loopback port and returns its address.
func Serve(t testing.TB, server *grpc.Server) (addr string) {
	t.Helper()
	listener := process.Listen(t)
	go func() { _ = server.Serve(listener) }() // Serve returns when the server stops.
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

// Dial returns a connection to an address. It uses plaintext unless an option says otherwise.
func Dial(t testing.TB, addr string, options ...grpc.DialOption) *grpc.ClientConn {
	t.Helper()
	options = append([]grpc.DialOption{grpc.WithTransportCredentials(insecure.NewCredentials())}, options...)
	conn, err := grpc.NewClient("passthrough:///"+addr, options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}
