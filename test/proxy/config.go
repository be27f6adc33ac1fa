package proxy

import (
	"maps"
	"net"
	"slices"
	"strconv"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
)

// Config is the configuration that an istiod served to a proxy. Each map is keyed by resource name.
type Config struct {
	Clusters  map[string]*clusterv3.Cluster
	Endpoints map[string]*endpointv3.ClusterLoadAssignment // for EDS clusters
	Listeners map[string]*listenerv3.Listener
	Routes    map[string]*routev3.RouteConfiguration
}

// NewConfig returns an empty configuration.
func NewConfig() *Config {
	return &Config{
		Clusters:  map[string]*clusterv3.Cluster{},
		Endpoints: map[string]*endpointv3.ClusterLoadAssignment{},
		Listeners: map[string]*listenerv3.Listener{},
		Routes:    map[string]*routev3.RouteConfiguration{},
	}
}

// Cluster returns the name that istiod gives an outbound cluster. The subset may be
// empty.
func Cluster(port int, subset, host string) string {
	return "outbound|" + strconv.Itoa(port) + "|" + subset + "|" + host
}

// EndpointAddrs returns the sorted host:port of a cluster's endpoints, from the cluster
// itself or from EDS.
func (c *Config) EndpointAddrs(cluster string) []string {
	assignment := c.Endpoints[cluster]
	if assignment == nil {
		assignment = c.Clusters[cluster].GetLoadAssignment()
	}
	var addrs []string
	for _, locality := range assignment.GetEndpoints() {
		for _, e := range locality.GetLbEndpoints() {
			sa := e.GetEndpoint().GetAddress().GetSocketAddress()
			addrs = append(addrs, net.JoinHostPort(sa.GetAddress(), strconv.Itoa(int(sa.GetPortValue()))))
		}
	}
	slices.Sort(addrs)
	return addrs
}

// FilterChainServerNames returns the sorted server names that the listeners on a port
// match. A gateway accepts only these.
func (c *Config) FilterChainServerNames(port int) []string {
	names := map[string]bool{}
	for _, l := range c.Listeners {
		if int(l.GetAddress().GetSocketAddress().GetPortValue()) != port {
			continue
		}
		for _, chain := range l.GetFilterChains() {
			for _, name := range chain.GetFilterChainMatch().GetServerNames() {
				names[name] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// edsNames returns the names under which EDS clusters request their endpoints.
func (c *Config) edsNames() []string {
	var names []string
	for _, cluster := range c.Clusters {
		if cluster.GetType() != clusterv3.Cluster_EDS {
			continue
		}
		name := cluster.GetEdsClusterConfig().GetServiceName()
		if name == "" {
			name = cluster.GetName()
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// rdsNames returns the names of the route configurations that listeners refer to.
func (c *Config) rdsNames() []string {
	names := map[string]bool{}
	for _, l := range c.Listeners {
		chains := append(slices.Clone(l.GetFilterChains()), l.GetDefaultFilterChain())
		for _, chain := range chains {
			for _, filter := range chain.GetFilters() {
				var hcm hcmv3.HttpConnectionManager
				if filter.GetTypedConfig().UnmarshalTo(&hcm) == nil && hcm.GetRds() != nil {
					names[hcm.GetRds().GetRouteConfigName()] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}
