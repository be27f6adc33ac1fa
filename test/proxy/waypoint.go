package proxy

import (
	"cmp"
	"fmt"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
)

// ThroughWaypoint returns the clusters to which a waypoint sends a call to
// a service, or none if it refuses the call. The call has the port of the service.
func (c *Config) ThroughWaypoint(host string, call Call) ([]string, error) {
	name := fmt.Sprintf("inbound-vip|%d|%s|%s", call.Port, map[bool]string{true: "http", false: "tcp"}[call.isHTTP()], host)
	for _, chain := range c.Listeners["main_internal"].GetFilterChains() {
		if chain.GetName() != name {
			continue
		}
		if ok, err := allows(chain, call); !ok {
			return nil, err
		}
		if !call.isHTTP() {
			return c.clustersOf(chain), nil
		}
		hcm, err := decode[hcmv3.HttpConnectionManager](chain.Filters[len(chain.Filters)-1].GetTypedConfig())
		if err != nil {
			return nil, err
		}
		inline := Config{Routes: map[string]*routev3.RouteConfiguration{name: hcm.GetRouteConfig()}}
		return inline.RouteClusters("*", call)
	}
	return nil, fmt.Errorf("there is no filter chain %s", name)
}

// RouteClusters returns the clusters to which a request to a domain goes.
func (c *Config) RouteClusters(domain string, call Call) (out []string, err error) {
	route, err := c.MatchRoute(domain, call)
	if route == nil {
		return nil, cmp.Or(err, fmt.Errorf("%s has no route for %s", domain, call.Path))
	}
	for _, weighted := range route.GetRoute().GetWeightedClusters().GetClusters() {
		out = append(out, weighted.GetName())
	}
	if out == nil {
		out = []string{route.GetRoute().GetCluster()}
	}
	return out, err
}

// Target is an endpoint of a cluster.
type Target struct {
	Addr    string // host:port
	IsHBONE bool
}

// Targets returns where the calls of a cluster go, even through a tunnel.
func (c *Config) Targets(cluster string) (out []Target) {
	for _, group := range cmp.Or(c.Endpoints[cluster], c.Clusters[cluster].GetLoadAssignment()).GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			socket := e.GetEndpoint().GetAddress().GetSocketAddress()
			target := Target{Addr: fmt.Sprint(socket.GetAddress(), ":", socket.GetPortValue())}
			if socket == nil {
				target = Target{e.GetMetadata().GetFilterMetadata()["envoy.filters.listener.original_dst"].GetFields()["local"].GetStringValue(), true}
			}
			out = append(out, target)
		}
	}
	return out
}
