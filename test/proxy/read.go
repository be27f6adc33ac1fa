package proxy

import (
	"context"
	"fmt"
	"testing"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
)

const (
	clusterType  = "type.googleapis.com/envoy.config.cluster.v3.Cluster"
	endpointType = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment"
	listenerType = "type.googleapis.com/envoy.config.listener.v3.Listener"
	routeType    = "type.googleapis.com/envoy.config.route.v3.RouteConfiguration"
)

// timeout bounds one Fetch.
const timeout = 20 * time.Second

// maxMessage allows for the configuration of a large mesh in one response.
const maxMessage = 256 << 20

// Read connects to istiod as a proxy, without TLS, and returns the proxy's
// configuration. To wait for a change, call it again.
func Read(t testing.TB, istiodXDSAddr string, node Node) *Config {
	t.Helper()
	config, err := Fetch(t.Context(), istiodXDSAddr, node)
	if err != nil {
		t.Fatalf("reading the configuration of %s from %s: %v", node.ID(), istiodXDSAddr, err)
	}
	return config
}

// Fetch is like Read, but returns an error, so that a check can be repeated.
func Fetch(ctx context.Context, istiodXDSAddr string, node Node) (*Config, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s, err := connect(ctx, istiodXDSAddr, node)
	if err != nil {
		return nil, err
	}
	c := NewConfig()
	// Use Envoy's order: endpoint names come from the clusters, and route names from the listeners.
	steps := []struct {
		typeURL string
		names   func() []string // nil requests everything
		keep    func(*anypb.Any) error
	}{
		{clusterType, nil, decodeInto(c.Clusters, (*clusterv3.Cluster).GetName)},
		{endpointType, c.edsNames, decodeInto(c.Endpoints, (*endpointv3.ClusterLoadAssignment).GetClusterName)},
		{listenerType, nil, decodeInto(c.Listeners, (*listenerv3.Listener).GetName)},
		{routeType, c.rdsNames, decodeInto(c.Routes, (*routev3.RouteConfiguration).GetName)},
	}
	for _, step := range steps {
		var names []string
		if step.names != nil {
			if names = step.names(); len(names) == 0 {
				continue // istiod does not answer a request without names
			}
		}
		resources, err := s.subscribe(step.typeURL, names)
		if err != nil {
			return nil, fmt.Errorf("asking for %s: %w", step.typeURL, err)
		}
		for _, r := range resources {
			if err := step.keep(r); err != nil {
				return nil, fmt.Errorf("decoding a %s: %w", step.typeURL, err)
			}
		}
	}
	return c, nil
}

// decodeInto returns a function that decodes a resource into m under its name.
func decodeInto[M any, P interface {
	*M
	proto.Message
}](m map[string]P, name func(P) string) func(*anypb.Any) error {
	return func(a *anypb.Any) error {
		p := P(new(M))
		if err := a.UnmarshalTo(p); err != nil {
			return err
		}
		m[name(p)] = p
		return nil
	}
}

// stream is an ADS stream with one request at a time.
type stream struct {
	ads  discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesClient
	node *corev3.Node // nil once sent
}

// connect opens the stream of a proxy. The connection closes when ctx ends.
func connect(ctx context.Context, istiodXDSAddr string, node Node) (*stream, error) {
	conn, err := grpc.NewClient(istiodXDSAddr,
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessage)))
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	ads, err := discoveryv3.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(ctx)
	return &stream{ads: ads, node: node.Proto()}, err
}

// subscribe subscribes to a type, acknowledges the first response and returns its
// resources. It does not acknowledge later pushes of other types, so istiod sends each
// only once.
func (s *stream) subscribe(typeURL string, names []string) ([]*anypb.Any, error) {
	req := &discoveryv3.DiscoveryRequest{Node: s.node, TypeUrl: typeURL, ResourceNames: names}
	s.node = nil
	if err := s.ads.Send(req); err != nil {
		return nil, err
	}
	for {
		resp, err := s.ads.Recv()
		if err != nil {
			return nil, err
		}
		if resp.GetTypeUrl() != typeURL {
			continue
		}
		return resp.GetResources(), s.ads.Send(&discoveryv3.DiscoveryRequest{
			TypeUrl: typeURL, ResourceNames: names,
			VersionInfo: resp.GetVersionInfo(), ResponseNonce: resp.GetNonce(),
		})
	}
}
