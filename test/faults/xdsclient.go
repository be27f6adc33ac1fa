package faults

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	mcp "istio.io/api/mcp/v1alpha1"

	"github.com/meshwright/meshwright/internal/testing/wait"
)

// XDSClient is an xDS client that acts like the istiod of cluster edge/shop-1. When its connection ends, it connects
// to the next node. It checks that no write is missing, and that it never receives an older version.
type XDSClient struct {
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu        sync.Mutex     // guards the fields below
	numbers   map[string]int // by ServiceEntry name
	responses int
	streams   int
	wrong     []error
}

// XDSClient starts an [XDSClient] whose first connection is to the given node.
func (s *Store) XDSClient(t testing.TB, node int) *XDSClient {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	x := &XDSClient{cancel: cancel, numbers: map[string]int{}}
	nodes := slices.Clone(s.Nodes)
	x.running.Go(func() {
		for ; ctx.Err() == nil; node++ {
			x.receive(ctx, nodes[node%len(nodes)].XDSAddr(2))
		}
	})
	t.Cleanup(func() { cancel(); x.running.Wait() })
	return x
}

// receive receives a node's responses until the stream ends.
func (x *XDSClient) receive(ctx context.Context, addr string) {
	conn, err := grpc.NewClient("passthrough:///"+addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		x.complain("%w", err)
		return
	}
	defer conn.Close()
	stream, err := discovery.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(ctx)
	if err != nil {
		time.Sleep(20 * time.Millisecond) // the node is down; back off
		return
	}
	request := &discovery.DiscoveryRequest{Node: &core.Node{Id: "istiod-0.istio-system"}, TypeUrl: "networking.istio.io/v1/ServiceEntry"}
	first := true
	for {
		if err := stream.Send(request); err != nil {
			return
		}
		response, err := stream.Recv()
		if err != nil {
			return
		}
		x.check(addr, response, first)
		first = false
		request.VersionInfo, request.ResponseNonce = response.VersionInfo, response.Nonce
	}
}

// check compares a state-of-the-world response with the previous response.
func (x *XDSClient) check(addr string, response *discovery.DiscoveryResponse, first bool) {
	now := map[string]int{}
	for _, packed := range response.Resources {
		var r mcp.Resource
		if err := packed.UnmarshalTo(&r); err != nil {
			x.complain("%s sends an object that can't be decoded: %w", addr, err)
			return
		}
		now[r.Metadata.Name], _ = strconv.Atoi(r.Metadata.Labels[numberLabel]) // the example fleet's objects have no number
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.responses++
	if first {
		x.streams++
	}
	for name, number := range x.numbers {
		if got, ok := now[name]; !ok || got < number {
			x.wrong = append(x.wrong, fmt.Errorf("%s sent %s with number %d (missing: %t) after number %d", addr, name, got, !ok, number))
		}
	}
	x.numbers = now
}

func (x *XDSClient) complain(format string, args ...any) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.wrong = append(x.wrong, fmt.Errorf(format, args...))
}

// Stop waits until x has received everything that the stopped load l wrote. It fails the test if x ever
// received an older version.
func (x *XDSClient) Stop(t testing.TB, l *Load) {
	t.Helper()
	wait.Within(t, time.Minute, "the xDS client to have everything that was written", func() error {
		x.mu.Lock()
		defer x.mu.Unlock()
		for _, c := range l.clients {
			if got := x.numbers["default/"+entryName(c.number)]; got < c.at {
				return fmt.Errorf("it has %s with number %d, the store has %d", entryName(c.number), got, c.at)
			}
		}
		return nil
	})
	x.cancel()
	x.running.Wait()
	t.Logf("an xDS client got %d responses on %d streams, and found %d faults in them", x.responses, x.streams, len(x.wrong))
	for _, err := range x.wrong {
		t.Error(err)
	}
}
