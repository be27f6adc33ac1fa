// Package xdstest has xDS clients of both protocols. A client fails the test at an error.
package xdstest

import (
	"context"
	"testing"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	rpcstatus "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/structpb"
	mcp "istio.io/api/mcp/v1alpha1"

	"github.com/meshwright/meshwright/internal/testing/grpctest"
)

// Dial returns a client of the server at an address, until the test ends. It uses plaintext
// unless an option says otherwise.
func Dial(t testing.TB, addr string, options ...grpc.DialOption) discovery.AggregatedDiscoveryServiceClient {
	t.Helper()
	return discovery.NewAggregatedDiscoveryServiceClient(grpctest.Dial(t, addr, options...))
}

// Istiod is a client of the state-of-the-world protocol that behaves like a stock istiod.
type Istiod struct {
	*Stream[discovery.DiscoveryRequest, discovery.DiscoveryResponse]
}

// NewIstiod opens a stream, which ends with ctx.
func NewIstiod(ctx context.Context, t testing.TB, client discovery.AggregatedDiscoveryServiceClient) *Istiod {
	t.Helper()
	return &Istiod{open(ctx, t, client.StreamAggregatedResources)}
}

// Ask subscribes to types as istiod does: with its node, and a nonce that means nothing.
func (i *Istiod) Ask(typeURLs ...string) {
	i.t.Helper()
	for _, url := range typeURLs {
		i.Send(&discovery.DiscoveryRequest{
			TypeUrl: url, ResponseNonce: "2026-08-27 12:05:20.123 +0000 UTC",
			Node: &core.Node{
				Id:       "sidecar~10.0.0.1~istiod-0.istio-system~istio-system.svc.cluster.local",
				Metadata: &structpb.Struct{Fields: map[string]*structpb.Value{"ISTIO_REVISION": structpb.NewStringValue("canary")}},
			},
		})
	}
}

// Ack acknowledges a response.
func (i *Istiod) Ack(r *discovery.DiscoveryResponse) {
	i.t.Helper()
	i.Send(&discovery.DiscoveryRequest{TypeUrl: r.TypeUrl, VersionInfo: r.VersionInfo, ResponseNonce: r.Nonce})
}

// Names returns the resources of a response by namespace/name.
func Names(t testing.TB, r *discovery.DiscoveryResponse) []string {
	t.Helper()
	names := []string{}
	for _, entry := range r.Resources {
		var m mcp.Resource
		if err := entry.UnmarshalTo(&m); err != nil {
			t.Fatal(err)
		}
		names = append(names, m.Metadata.Name)
	}
	return names
}

// Delta is a client of the delta protocol.
type Delta struct {
	*Stream[discovery.DeltaDiscoveryRequest, discovery.DeltaDiscoveryResponse]
}

// NewDelta opens a stream, which ends with ctx.
func NewDelta(ctx context.Context, t testing.TB, client discovery.AggregatedDiscoveryServiceClient, options ...grpc.CallOption) *Delta {
	t.Helper()
	return &Delta{open(ctx, t, client.DeltaAggregatedResources, options...)}
}

// Ask subscribes to a type. have holds the versions of the client's resources, by name.
func (d *Delta) Ask(typeURL string, have map[string]string) {
	d.t.Helper()
	d.Send(&discovery.DeltaDiscoveryRequest{
		TypeUrl: typeURL, InitialResourceVersions: have, ResourceNamesSubscribe: []string{"*"}, Node: &core.Node{Id: "agent"},
	})
}

// Ack acknowledges a response.
func (d *Delta) Ack(r *discovery.DeltaDiscoveryResponse) {
	d.t.Helper()
	d.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: r.TypeUrl, ResponseNonce: r.Nonce})
}

// Nack refuses a response.
func (d *Delta) Nack(r *discovery.DeltaDiscoveryResponse) {
	d.t.Helper()
	d.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: r.TypeUrl, ResponseNonce: r.Nonce, ErrorDetail: &rpcstatus.Status{Code: 3, Message: "no"}})
}
