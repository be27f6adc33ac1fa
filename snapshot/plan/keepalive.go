package plan

import (
	"cmp"
	"time"

	"github.com/meshwright/meshwright/api/intent/routing"
)

// A Keepalive says how proxies probe a connection on which they hear nothing.
type Keepalive struct {
	Time, Interval time.Duration
	Probes         int
}

// defaultKeepalive keeps a connection in the tables of NAT gateways and load balancers. Its timeout of 30 s
// outlasts a short outage, and a server that pauses reading.
var defaultKeepalive = Keepalive{Time: 15 * time.Second, Interval: 5 * time.Second, Probes: 3}

// Timeout returns the time of silence after which a connection is closed.
func (k *Keepalive) Timeout() time.Duration { return k.Time + time.Duration(k.Probes)*k.Interval }

// newKeepalive returns the keepalive of connections to some endpoints, or nil for none. Those
// that stay inside the cluster have one only if the intent states it.
func newKeepalive(stated *routing.TCPKeepalive, endpoints []Endpoint) *Keepalive {
	if stated == nil && !hasRemoteEndpoint(endpoints) {
		return nil
	}
	k := defaultKeepalive
	if stated != nil {
		if d, err := time.ParseDuration(stated.Time); err == nil {
			k.Time = d
		}
		if d, err := time.ParseDuration(stated.Interval); err == nil {
			k.Interval = d
		}
		k.Probes = cmp.Or(stated.Probes, k.Probes)
	}
	return &k
}
