package network

import (
	"net"
	"net/netip"
)

// ParseHost returns the host part of addr, which has the form host:port. Unlike [net.SplitHostPort], it rejects
// an invalid port.
func ParseHost(addr string) (string, error) {
	host, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	return host, err
}

// IsLocalHost reports whether host is localhost or a loopback address, so that connections to it never leave
// the machine.
func IsLocalHost(host string) bool {
	addr, err := netip.ParseAddr(host)
	return host == "localhost" || (err == nil && addr.IsLoopback())
}
