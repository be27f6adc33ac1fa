// Package network parses addresses, and lets tests replace TCP with an in-memory network, so that servers can run
// under the fake clock of testing/synctest.
package network

import (
	"context"
	"net"
)

// Network opens connections.
type Network struct {
	Listen func(addr string) (net.Listener, error)
	Dial   func(ctx context.Context, addr string) (net.Conn, error)
	Lookup func(ctx context.Context, host string) ([]string, error)
}

// TCP is the production network. It resolves the host name on each dial.
var TCP = Network{
	Listen: func(addr string) (net.Listener, error) { return net.Listen("tcp", addr) },
	Dial: func(ctx context.Context, addr string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", addr)
	},
	Lookup: net.DefaultResolver.LookupHost,
}

// OrTCP returns n, or TCP if n is nil.
func (n *Network) OrTCP() Network {
	if n == nil {
		return TCP
	}
	return *n
}
