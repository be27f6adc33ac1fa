package proxy

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	httpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/upstreams/http/v3"
)

// CircuitBreakers are the circuit breakers of a cluster. A limit that nobody has set
// is 0, although istiod sends Envoy's largest number for it.
type CircuitBreakers struct {
	Connections, Pending, Requests, PerConnection uint32
	ConnectTimeout                                time.Duration
}

// OutlierDetection says when endpoints of a cluster are ejected. It has 0 for a kind
// of error that ejects none.
type OutlierDetection struct {
	Consecutive5xx, ConsecutiveGatewayErrors, MaxEjectionPercent uint32
	Interval, BaseEjectionTime                                   time.Duration
}

// Locality is a group of endpoints in one place.
type Locality struct {
	Place     string // region/zone/subzone
	Priority  uint32
	Weight    uint32
	Endpoints []string // host:port, and " x weight" where that is not 1
}

// CircuitBreakers returns the circuit breakers of a cluster.
func (c *Config) CircuitBreakers(cluster string) CircuitBreakers {
	found := c.Clusters[cluster]
	stated := func(n uint32) uint32 {
		if n == 1<<32-1 {
			return 0
		}
		return n
	}
	l := CircuitBreakers{ConnectTimeout: found.GetConnectTimeout().AsDuration()}
	for _, t := range found.GetCircuitBreakers().GetThresholds() {
		l.Connections = stated(t.GetMaxConnections().GetValue())
		l.Pending = stated(t.GetMaxPendingRequests().GetValue())
		l.Requests = stated(t.GetMaxRequests().GetValue())
	}
	for _, option := range found.GetTypedExtensionProtocolOptions() {
		var http httpv3.HttpProtocolOptions
		if option.UnmarshalTo(&http) == nil {
			l.PerConnection = http.GetCommonHttpProtocolOptions().GetMaxRequestsPerConnection().GetValue()
		}
	}
	return l
}

// OutlierDetection returns the outlier detection of a cluster, or nil.
func (c *Config) OutlierDetection(cluster string) *OutlierDetection {
	found := c.Clusters[cluster].GetOutlierDetection()
	if found == nil {
		return nil
	}
	out := &OutlierDetection{
		MaxEjectionPercent: found.GetMaxEjectionPercent().GetValue(),
		Interval:           found.GetInterval().AsDuration(), BaseEjectionTime: found.GetBaseEjectionTime().AsDuration(),
	}
	if found.GetEnforcingConsecutive_5Xx().GetValue() > 0 {
		out.Consecutive5xx = found.GetConsecutive_5Xx().GetValue()
	}
	if found.GetEnforcingConsecutiveGatewayFailure().GetValue() > 0 {
		out.ConsecutiveGatewayErrors = found.GetConsecutiveGatewayFailure().GetValue()
	}
	return out
}

// Localities returns the endpoints of a cluster by priority and place, from the
// cluster itself or from EDS.
func (c *Config) Localities(cluster string) []Locality {
	assignment := c.Endpoints[cluster]
	if assignment == nil {
		assignment = c.Clusters[cluster].GetLoadAssignment()
	}
	var out []Locality
	for _, group := range assignment.GetEndpoints() {
		at := group.GetLocality()
		l := Locality{
			Place:    strings.Trim(at.GetRegion()+"/"+at.GetZone()+"/"+at.GetSubZone(), "/"),
			Priority: group.GetPriority(), Weight: group.GetLoadBalancingWeight().GetValue(),
		}
		for _, e := range group.GetLbEndpoints() {
			l.Endpoints = append(l.Endpoints, formatEndpoint(e))
		}
		slices.Sort(l.Endpoints)
		out = append(out, l)
	}
	slices.SortFunc(out, func(a, b Locality) int {
		return cmp.Or(cmp.Compare(a.Priority, b.Priority), cmp.Compare(a.Place, b.Place))
	})
	return out
}

func formatEndpoint(e *endpointv3.LbEndpoint) string {
	sa := e.GetEndpoint().GetAddress().GetSocketAddress()
	addr := net.JoinHostPort(sa.GetAddress(), strconv.Itoa(int(sa.GetPortValue())))
	if w := e.GetLoadBalancingWeight().GetValue(); w > 1 {
		return fmt.Sprintf("%s x %d", addr, w)
	}
	return addr
}
