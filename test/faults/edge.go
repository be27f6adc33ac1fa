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

// Edge connects to nodes like the istiod of cluster edge/shop-1. When a connection
// ends, it connects to the next node. It checks that no write is missing, and that it
// never gets an older version.
type Edge struct {
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu        sync.Mutex     // guards the rest
	numbers   map[string]int // by entry
	responses int
	streams   int
	wrong     []error
}

// Edge starts an edge that connects to a node first.
func (s *Store) Edge(t testing.TB, node int) *Edge {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	e := &Edge{cancel: cancel, numbers: map[string]int{}}
	nodes := slices.Clone(s.Nodes)
	e.running.Go(func() {
		for ; ctx.Err() == nil; node++ {
			e.receive(ctx, nodes[node%len(nodes)].XDSAddr(2))
		}
	})
	t.Cleanup(func() { cancel(); e.running.Wait() })
	return e
}

// receive receives a node's responses until the stream ends.
func (e *Edge) receive(ctx context.Context, addr string) {
	conn, err := grpc.NewClient("passthrough:///"+addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		e.complain("%w", err)
		return
	}
	defer conn.Close()
	stream, err := discovery.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(ctx)
	if err != nil {
		time.Sleep(20 * time.Millisecond) // the node does not run: don't try all the time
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
		e.check(addr, response, first)
		first = false
		request.VersionInfo, request.ResponseNonce = response.VersionInfo, response.Nonce
	}
}

// check compares a response, which has all objects, with the one before.
func (e *Edge) check(addr string, response *discovery.DiscoveryResponse, first bool) {
	now := map[string]int{}
	for _, packed := range response.Resources {
		var r mcp.Resource
		if err := packed.UnmarshalTo(&r); err != nil {
			e.complain("%s sends an object that can't be decoded: %w", addr, err)
			return
		}
		now[r.Metadata.Name], _ = strconv.Atoi(r.Metadata.Labels[numberLabel]) // the objects of the example have no number
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.responses++
	if first {
		e.streams++
	}
	for name, number := range e.numbers {
		if got, ok := now[name]; !ok || got < number {
			e.wrong = append(e.wrong, fmt.Errorf("%s sent %s with number %d (missing: %t) after number %d", addr, name, got, !ok, number))
		}
	}
	e.numbers = now
}

func (e *Edge) complain(format string, args ...any) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.wrong = append(e.wrong, fmt.Errorf(format, args...))
}

// Stop waits until the edge has everything that the clients of a stopped load have
// written, and fails the test if the edge ever got an older version.
func (e *Edge) Stop(t testing.TB, l *Load) {
	t.Helper()
	wait.Within(t, time.Minute, "the edge to have everything that was written", func() error {
		e.mu.Lock()
		defer e.mu.Unlock()
		for _, c := range l.clients {
			if got := e.numbers["default/"+entryName(c.number)]; got < c.at {
				return fmt.Errorf("it has %s with number %d, the store has %d", entryName(c.number), got, c.at)
			}
		}
		return nil
	})
	e.cancel()
	e.running.Wait()
	t.Logf("an edge got %d responses on %d streams, and found %d faults in them", e.responses, e.streams, len(e.wrong))
	for _, err := range e.wrong {
		t.Error(err)
	}
}
