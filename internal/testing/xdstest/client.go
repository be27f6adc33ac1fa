// Package xdstest provides test clients for state-of-the-world and delta xDS. The clients fail the test on any
// error.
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

// Dial returns a client for the xDS server at addr. The connection is closed when the test ends, and uses
// plaintext unless an option overrides that.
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

// Ask subscribes to typeURLs the way istiod does: each request includes the node and a meaningless nonce.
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

// Names returns the names of the resources in r, as namespace/name.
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

// Ask subscribes to typeURL. have maps the names of the resources that the client already holds to their
// versions.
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

// Nack rejects a response.
func (d *Delta) Nack(r *discovery.DeltaDiscoveryResponse) {
	d.t.Helper()
	d.Send(&discovery.DeltaDiscoveryRequest{
		TypeUrl:       r.TypeUrl,
		ResponseNonce: r.Nonce,
		ErrorDetail:   &rpcstatus.Status{Code: 3, Message: "no"},
	})
}
