package transport

import (
	"context"
	"fmt"
	"net"
	"strings"

	"github.com/hashicorp/raft"
)

// FormatAddress returns a node's address as it appears in the Raft configuration: ID@HOST:PORT. If another node
// takes over the same HOST:PORT, it refuses requests for the old ID, and therefore can't vote twice.
func FormatAddress(id raft.ServerID, hostPort string) raft.ServerAddress {
	return raft.ServerAddress(string(id) + "@" + hostPort)
}

// ParseAddress is the inverse of [FormatAddress]. The id is "" when only HOST:PORT is
// known.
func ParseAddress(a raft.ServerAddress) (id raft.ServerID, hostPort string) {
	before, after, ok := strings.Cut(string(a), "@")
	if !ok {
		return "", string(a)
	}
	return raft.ServerID(before), after
}

// Resolve returns all addresses that hostPort resolves to. The certificate at each address must be valid for
// the original host name.
func (t *Transport) Resolve(ctx context.Context, hostPort string) ([]raft.ServerAddress, error) {
	host, port, err := net.SplitHostPort(hostPort)
	if err != nil {
		return nil, err
	}
	ips, err := t.network.Lookup(ctx, host)
	if err != nil {
		return nil, fmt.Errorf("look up %s: %w", hostPort, err)
	}
	var out []raft.ServerAddress
	for _, ip := range ips {
		addr := net.JoinHostPort(ip, port)
		t.serverNames.Store(addr, host)
		out = append(out, raft.ServerAddress(addr))
	}
	return out, nil
}

// RememberAddress records the address at which a node responds. It takes precedence over the address in the
// Raft configuration, so that members can find each other even after all of them have moved.
func (t *Transport) RememberAddress(a raft.ServerAddress) {
	if id, hostPort := ParseAddress(a); id != "" {
		t.lastAddresses.Store(id, hostPort)
	}
}

// ForgetAddress drops the address that [Transport.RememberAddress] noted for a node.
func (t *Transport) ForgetAddress(a raft.ServerAddress) {
	id, _ := ParseAddress(a)
	t.lastAddresses.Delete(id)
}

// Addr returns this node's address as it appears in the Raft configuration.
func (t *Transport) Addr() net.Addr { return raftAddr(t.Address) }

// raftAddr is a [raft.ServerAddress] as a [net.Addr].
type raftAddr raft.ServerAddress

func (raftAddr) Network() string  { return "tcp" }
func (a raftAddr) String() string { return string(a) }
