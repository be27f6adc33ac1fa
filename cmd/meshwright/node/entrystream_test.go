package node

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	mcp "istio.io/api/mcp/v1alpha1"
)

// entryStream is a stream on which an istiod gets ServiceEntries.
type entryStream struct {
	t      *testing.T
	stream grpc.BidiStreamingClient[discovery.DiscoveryRequest, discovery.DiscoveryResponse]
}

const entryType = "networking.istio.io/v1/ServiceEntry"

func watchEntries(t *testing.T, n *Node) *entryStream {
	t.Helper()
	conn, err := grpc.NewClient(n.XDSAddr(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(func() { cancel(); conn.Close() })
	stream, err := discovery.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Send(&discovery.DiscoveryRequest{TypeUrl: entryType}); err != nil {
		t.Fatal(err)
	}
	return &entryStream{t, stream}
}

// waitFor reads responses until one has exactly the wanted entries. Each response must
// have the entry in always.
func (e *entryStream) waitFor(always string, want ...string) {
	e.t.Helper()
	for {
		names := e.next()
		if !slices.Contains(names, always) {
			e.t.Errorf("a response has %v, but not %s", names, always)
		}
		if slices.Equal(names, want) {
			return
		}
	}
}

// next reads one response, acknowledges it, and returns the names in it.
func (e *entryStream) next() []string {
	e.t.Helper()
	answer, err := e.stream.Recv()
	if err != nil {
		e.t.Fatal(err)
	}
	var names []string
	for _, r := range answer.Resources {
		var resource mcp.Resource
		if err := r.UnmarshalTo(&resource); err != nil {
			e.t.Fatal(err)
		}
		_, name, _ := strings.Cut(resource.Metadata.Name, "/")
		names = append(names, name)
	}
	slices.Sort(names)
	if err := e.stream.Send(&discovery.DiscoveryRequest{TypeUrl: entryType, VersionInfo: answer.VersionInfo, ResponseNonce: answer.Nonce}); err != nil {
		e.t.Fatal(err)
	}
	return names
}
