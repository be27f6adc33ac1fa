package server

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"github.com/meshwright/meshwright/internal/network"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// partitionedStore is a store that a test can cut off from its leader.
type partitionedStore struct {
	*memoryStore
	isCutOff atomic.Bool
	checks   atomic.Int64 // calls of cutOff
}

func (p *partitionedStore) Barrier(context.Context) error { return p.err() }

func (p *partitionedStore) cutOff() error {
	p.checks.Add(1)
	return p.err()
}

func (p *partitionedStore) err() error {
	if p.isCutOff.Load() {
		return errors.New("no leader")
	}
	return nil
}

// startPartitionable starts a server that has one route for cluster a.
func startPartitionable(t *testing.T, routeName string, change ...func(*Config)) (*testServer, *partitionedStore) {
	t.Helper()
	store := &partitionedStore{memoryStore: newStore(t)}
	store.apply(t, route(t, routeName, "one", "a"))
	return startServer(t, store.memoryStore, append(change, func(c *Config) {
		c.Store, c.CutOff, c.Degraded, c.CatchUpTimeout = store, store.cutOff, store.err, wait.Limit
		c.refusals.period, c.refusals.duration = 200*time.Millisecond, 100*time.Millisecond
	})...), store
}

// dialInOrder connects as Go's dialer does for a name with several addresses: to the first address that accepts
// the connection.
func dialInOrder(t *testing.T, nodes ...*testServer) discovery.AggregatedDiscoveryServiceClient {
	return nodes[0].dial(t, "a.example", grpc.WithContextDialer(func(ctx context.Context, _ string) (conn net.Conn, err error) {
		for _, node := range nodes {
			if conn, err = network.TCP.Dial(ctx, node.server.Addr().String()); err == nil {
				break
			}
		}
		return conn, err
	}))
}

// routesAfterRetries opens streams on one channel, as istiod does, and returns the routes in the first response.
func routesAfterRetries(t *testing.T, client discovery.AggregatedDiscoveryServiceClient) []string {
	t.Helper()
	var response *discovery.DiscoveryResponse
	wait.True(t, "a response", func() bool {
		stream, err := client.StreamAggregatedResources(t.Context())
		if err == nil {
			err = stream.Send(&discovery.DiscoveryRequest{TypeUrl: virtualServices})
		}
		if err == nil {
			response, err = stream.Recv()
		}
		return err == nil
	})
	return xdstest.Names(t, response)
}

// TestIstiodsLeaveCutOffNodes cuts off the first two of a name's three addresses. A running istiod and a new istiod
// must both reach the third address, and receive nothing from the other two.
func TestIstiodsLeaveCutOffNodes(t *testing.T) {
	first, firstStore := startPartitionable(t, "stale")
	second, secondStore := startPartitionable(t, "stale")
	third, _ := startPartitionable(t, "current")
	running := dialInOrder(t, first, second, third)
	stream := xdstest.NewIstiod(t.Context(), t, running)
	stream.Ask(virtualServices)
	diff(t, "routes before the partition", []string{"shop/stale"}, xdstest.Names(t, stream.Next()))

	secondStore.isCutOff.Store(true)
	firstStore.isCutOff.Store(true)
	diff(t, "the end of the running istiod's stream", codes.Unavailable, stream.End())
	diff(t, "routes of the running istiod", []string{"shop/current"}, routesAfterRetries(t, running))
	diff(t, "routes of a new istiod", []string{"shop/current"}, routesAfterRetries(t, dialInOrder(t, first, second, third)))

	firstStore.isCutOff.Store(false)
	diff(t, "routes of the node after the partition", []string{"shop/stale"}, routesAfterRetries(t, dialInOrder(t, first)))
}

// TestCutOffNodeWithoutIstiods checks that a node never refuses connections if only agents use it.
func TestCutOffNodeWithoutIstiods(t *testing.T) {
	var binds atomic.Int64
	_, store := startPartitionable(t, "r", func(c *Config) {
		c.Network = &network.Network{Listen: func(addr string) (net.Listener, error) {
			binds.Add(1)
			return network.TCP.Listen(addr)
		}}
	})
	store.isCutOff.Store(true)
	before := store.checks.Load()
	wait.True(t, "two whole periods", func() bool { return store.checks.Load() >= before+3 })
	diff(t, "calls of Listen", int64(1), binds.Load())
}

// TestOnlyAgentsSkipBarrier checks which clients a degraded node serves from its own state.
func TestOnlyAgentsSkipBarrier(t *testing.T) {
	h, store := startPartitionable(t, "r")
	store.isCutOff.Store(true)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := h.server.waitForStore(ended, client{isAgent: true}); err != nil {
		t.Errorf("an agent is refused: %v", err)
	}
	if h.server.waitForStore(ended, client{}) == nil {
		t.Error("an istiod is served without a barrier")
	}
}
