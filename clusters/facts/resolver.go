package facts

import (
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	lookupInterval = 30 * time.Second
	lookupTimeout  = 2 * time.Second
)

// resolver caches the addresses of the gateways' DNS names.
type resolver map[string]lookup

type lookup struct {
	addresses []string
	at        time.Time
}

// addHosts adds each of the comma-separated hosts to the Service's addresses if the host resolves to one of
// those addresses.
func (r resolver) addHosts(ctx context.Context, s *intent.ServiceFacts, hosts string, now time.Time) {
	own := slices.Clone(s.NodeAddresses)
	for _, address := range s.Addresses {
		own = append(own, r.resolve(ctx, address, now)...)
	}
	for host := range strings.SplitSeq(hosts, ",") {
		switch addresses := r.resolve(ctx, host, now); {
		case len(addresses) == 0 || len(own) == 0:
			s.UnresolvedHosts = append(s.UnresolvedHosts, host)
		case intersects(own, addresses):
			s.Addresses = distinct(append(s.Addresses, host))
		}
	}
}

// resolve returns the result of the last successful lookup. An IP address resolves to itself.
func (r resolver) resolve(ctx context.Context, host string, now time.Time) []string {
	last := r[host]
	if now.Sub(last.at) < lookupInterval {
		return last.addresses
	}

	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	addresses, err := net.DefaultResolver.LookupHost(ctx, host)
	if err != nil {
		addresses = last.addresses
	}
	r[host] = lookup{addresses, now}
	return addresses
}
