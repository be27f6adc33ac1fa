package meshwright

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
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

// XDSClient simulates a cluster's istiod. Unlike a real istiod, it can reject a response.
type XDSClient struct {
	Authority string   // the :authority by which the nodes identify the cluster
	Addrs     []string // node addresses, which are tried in turn
	// ReservedPort makes the XDSClient reject any response that contains a service with this port.
	ReservedPort uint32
	// IsStuck makes the XDSClient stay connected without answering responses.
	IsStuck atomic.Bool

	// Disconnect closes the connection. It is set by Connect.
	Disconnect func()

	mu       sync.Mutex // guards versions
	versions map[string]string
}

// Connect keeps c connected until the test ends or Disconnect is called.
func (c *XDSClient) Connect(t testing.TB) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			_ = c.receive(ctx, c.Addrs[i%len(c.Addrs)]) // errors are expected, because tests kill nodes
			select {
			case <-ctx.Done():
			case <-time.After(100 * time.Millisecond):
			}
		}
	})
	c.Disconnect = func() { cancel(); running.Wait() }
	t.Cleanup(c.Disconnect)
}

// Versions returns the hash of the accepted resources of each type.
func (c *XDSClient) Versions() map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.versions)
}

func (c *XDSClient) receive(ctx context.Context, addr string) error {
	conn, err := grpc.NewClient("passthrough:///"+addr, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithAuthority(c.Authority))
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
		if response, err = stream.Recv(); err == nil && !c.IsStuck.Load() {
			err = stream.Send(c.answer(response))
		}
	}
	return err
}

// answer returns the ACK or the NACK of a response.
func (c *XDSClient) answer(response *discovery.DiscoveryResponse) *discovery.DiscoveryRequest {
	request := &discovery.DiscoveryRequest{TypeUrl: response.TypeUrl, VersionInfo: response.VersionInfo, ResponseNonce: response.Nonce}
	for _, packed := range response.Resources {
		var r mcp.Resource
		var service networking.ServiceEntry
		if packed.UnmarshalTo(&r) != nil || r.Body.UnmarshalTo(&service) != nil {
			continue // not a ServiceEntry
		}
		if slices.ContainsFunc(service.Ports, func(p *networking.ServicePort) bool { return p.Number == c.ReservedPort }) {
			request.ErrorDetail = &status.Status{Message: fmt.Sprintf("ServiceEntry %s: port %d is reserved on this cluster", r.Metadata.Name, c.ReservedPort)}
			return request
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.versions == nil {
		c.versions = map[string]string{}
	}
	c.versions[response.TypeUrl] = response.VersionInfo
	return request
}
