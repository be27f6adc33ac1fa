package proxy

import (
	"context"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/types/known/anypb"
)

// FetchGRPC returns the configuration of a proxyless gRPC client for a host:port of the mesh.
func FetchGRPC(ctx context.Context, istiodXDSAddr, target string, node Node) (*Config, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	node.Metadata = map[string]any{"GENERATOR": "grpc"}
	s, err := connect(ctx, istiodXDSAddr, node)
	if err != nil {
		return nil, err
	}
	c := NewConfig()
	fetch := func(typeURL string, names []string, keep func(*anypb.Any) error) error {
		if len(names) == 0 {
			return nil
		}
		resources, err := s.subscribe(typeURL, names)
		for _, r := range resources {
			if err == nil {
				err = keep(r)
			}
		}
		return err
	}
	if err := fetch(listenerType, []string{target}, decodeInto(c.Listeners, (*listenerv3.Listener).GetName)); err != nil {
		return nil, err
	}
	var routes []string
	for _, l := range c.Listeners {
		var hcm hcmv3.HttpConnectionManager
		if err := l.GetApiListener().GetApiListener().UnmarshalTo(&hcm); err != nil {
			return nil, err
		}
		routes = append(routes, hcm.GetRds().GetRouteConfigName())
	}
	if err := fetch(routeType, routes, decodeInto(c.Routes, (*routev3.RouteConfiguration).GetName)); err != nil {
		return nil, err
	}
	clusters := map[string]bool{}
	for _, config := range c.Routes {
		for _, host := range config.GetVirtualHosts() {
			for _, r := range host.GetRoutes() {
				if name := r.GetRoute().GetCluster(); name != "" {
					clusters[name] = true
				}
				for _, to := range r.GetRoute().GetWeightedClusters().GetClusters() {
					clusters[to.GetName()] = true
				}
			}
		}
	}
	names := slices.Sorted(maps.Keys(clusters))
	if err := fetch(clusterType, names, decodeInto(c.Clusters, (*clusterv3.Cluster).GetName)); err != nil {
		return nil, err
	}
	return c, fetch(endpointType, names, decodeInto(c.Endpoints, (*endpointv3.ClusterLoadAssignment).GetClusterName))
}
