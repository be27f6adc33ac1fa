package meshwright

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	mcp "istio.io/api/mcp/v1alpha1"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// Edge simulates the istiod of a cluster. Unlike a real one, it can refuse a response.
type Edge struct {
	Authority string   // by which the nodes know the cluster
	Addrs     []string // of the nodes; it tries one after the other
	// ReservedPort makes the edge refuse services with this port.
	ReservedPort uint32

	// Disconnect ends the connection. Connect sets it.
	Disconnect func()

	mu       sync.Mutex // guards versions
	versions map[string]string
}

// Connect keeps the edge connected until the test ends, or until Disconnect is called.
func (e *Edge) Connect(t testing.TB) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			_ = e.receive(ctx, e.Addrs[i%len(e.Addrs)]) // tests kill nodes
			select {
			case <-ctx.Done():
			case <-time.After(100 * time.Millisecond):
			}
		}
	})
	e.Disconnect = func() { cancel(); running.Wait() }
	t.Cleanup(e.Disconnect)
}

// Versions returns the hash of the accepted resources of each type.
func (e *Edge) Versions() map[string]string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return maps.Clone(e.versions)
}

func (e *Edge) receive(ctx context.Context, addr string) error {
	conn, err := grpc.NewClient("passthrough:///"+addr, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithAuthority(e.Authority))
	if err != nil {
		return err
	}
	defer conn.Close()
	stream, err := discovery.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(ctx)
	for _, typ := range resource.XDSTypes {
		if err == nil {
			err = stream.Send(&discovery.DiscoveryRequest{Node: &core.Node{Id: "istiod-0.istio-system"}, TypeUrl: typ.APIVersion() + "/" + typ.Kind})
		}
	}
	for err == nil {
		var response *discovery.DiscoveryResponse
		if response, err = stream.Recv(); err == nil {
			err = stream.Send(e.answer(response))
		}
	}
	return err
}

// answer returns the ACK or the NACK of a response.
func (e *Edge) answer(response *discovery.DiscoveryResponse) *discovery.DiscoveryRequest {
	request := &discovery.DiscoveryRequest{TypeUrl: response.TypeUrl, VersionInfo: response.VersionInfo, ResponseNonce: response.Nonce}
	for _, packed := range response.Resources {
		var r mcp.Resource
		var service networking.ServiceEntry
		if packed.UnmarshalTo(&r) != nil || r.Body.UnmarshalTo(&service) != nil {
			continue // it is another kind
		}
		if slices.ContainsFunc(service.Ports, func(p *networking.ServicePort) bool { return p.Number == e.ReservedPort }) {
			request.ErrorDetail = &status.Status{Message: fmt.Sprintf("ServiceEntry %s: port %d is reserved on this cluster", r.Metadata.Name, e.ReservedPort)}
			return request
		}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.versions == nil {
		e.versions = map[string]string{}
	}
	e.versions[response.TypeUrl] = response.VersionInfo
	return request
}
