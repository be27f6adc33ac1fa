package access

import (
	"net"
	"net/netip"
)

// ParseHost returns the host of a host:port. Unlike [net.SplitHostPort], it refuses a port that
// does not exist.
func ParseHost(addr string) (string, error) {
	host, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	return host, err
}

// IsLocalHost reports whether a host is this machine, so that connections to it
// use no network.
func IsLocalHost(host string) bool {
	addr, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && addr.IsLoopback()
}
