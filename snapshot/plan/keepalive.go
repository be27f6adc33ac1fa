package plan

import (
	"cmp"
	"time"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// A Keepalive configures how proxies probe a silent connection.
type Keepalive struct {
	Time, Interval time.Duration
	Probes         int
}

// defaultKeepalive keeps a connection in the state tables of NAT gateways and load balancers. Its 30 s timeout
// is long enough to survive a short outage or a server that pauses reading.
var defaultKeepalive = Keepalive{Time: 15 * time.Second, Interval: 5 * time.Second, Probes: 3}

// Timeout returns how long a connection may be unresponsive before it is closed.
func (k *Keepalive) Timeout() time.Duration { return k.Time + time.Duration(k.Probes)*k.Interval }

// newKeepalive returns the keepalive settings for connections to endpoints, or nil for no keepalive.
// Connections within the cluster use keepalive only if the intent specifies it.
func newKeepalive(stated *v1.TCPKeepalive, endpoints []Endpoint) *Keepalive {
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
