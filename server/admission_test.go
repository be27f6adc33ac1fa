package server

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// TestUnknownClusterIsServedOnceRegistered registers the cluster while its istiod
// waits.
func TestUnknownClusterIsServedOnceRegistered(t *testing.T) {
	m := newStore(t)
	h := startServer(t, m)
	c := h.connect(t, "new.example:15010")
	c.Ask(virtualServices)
	wait.True(t, "the stream waits", func() bool { return h.metric(t, "waiting_streams") == 1 })
	m.apply(t, cluster(t, "new"), route(t, "r", "one", "new"))
	diff(t, "first response", []string{"shop/r"}, xdstest.Names(t, c.Next()))
	for outcome, want := range map[string]float64{"waiting": 1, "served": 1, "refused": 0} {
		if got := h.metric(t, "unknown_cluster_streams_total", outcome); got != want {
			t.Errorf("%v unknown connections counted as %s, want %v", got, outcome, want)
		}
	}
	wait.True(t, "nothing waits", func() bool { return h.metric(t, "waiting_streams") == 0 })
}

func TestUnknownClusterIsRefused(t *testing.T) {
	h := startServer(t, newStore(t), func(c *Config) { c.AdmissionTimeout = time.Millisecond })
	c := h.connect(t, "who.example")
	if got := c.End(); got != codes.NotFound {
		t.Errorf("the stream ended with %v, want NotFound", got)
	}
	if d := h.open(t, "who.example"); d.End() != codes.NotFound {
		t.Error("the delta stream was not refused")
	}
	if got := h.metric(t, "unknown_cluster_streams_total", "refused"); got != 2 {
		t.Errorf("%v refusals are counted, want 2", got)
	}
}

// TestWaitingStreamsAreLimited checks that a stream over the limit on waiting streams is refused immediately,
// and that a client that disconnects frees its slot.
func TestWaitingStreamsAreLimited(t *testing.T) {
	h := startServer(t, newStore(t), func(c *Config) { c.AdmissionTimeout, c.MaxWaitingStreams = time.Hour, 1 })
	ctx, giveUp := context.WithCancel(t.Context())
	xdstest.NewIstiod(ctx, t, h.dial(t, "one.example"))
	wait.True(t, "the first waits", func() bool { return h.metric(t, "waiting_streams") == 1 })
	if got := h.connect(t, "two.example").End(); got != codes.NotFound {
		t.Errorf("the second ended with %v, want NotFound", got)
	}
	if got := h.metric(t, "unknown_cluster_streams_total", "refused at once"); got != 1 {
		t.Errorf("%v are counted as refused at once, want 1", got)
	}
	giveUp()
	wait.True(t, "there is room", func() bool { return h.metric(t, "waiting_streams") == 0 })
	h.connect(t, "three.example")
	wait.True(t, "the third waits", func() bool { return h.metric(t, "waiting_streams") == 1 })
}

// TestDefaultCluster checks that a host name that no cluster record lists resolves to the default cluster.
func TestDefaultCluster(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one", "b"))
	h := startServer(t, m, func(c *Config) { c.Resolver = resolver(t, m, "edge/b") })
	c := h.connect(t, "whatever.example:1")
	c.Ask(virtualServices)
	diff(t, "default cluster's routes", []string{"shop/r"}, xdstest.Names(t, c.Next()))
}

// TestStreamEndsWhenNameMoves checks that a stream ends when its dialed name
// moves to another cluster.
func TestStreamEndsWhenNameMoves(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "ra", "one", "a"), route(t, "rb", "one", "b"))
	h := startServer(t, m, func(c *Config) { c.RecheckInterval = 5 * time.Millisecond })
	c, stays := h.connect(t, "a.example:15010"), h.connect(t, "b.example:15010")
	for _, c := range []*xdstest.Istiod{c, stays} {
		c.Ask(virtualServices)
		c.Ack(c.Next())
	}
	m.apply(t, cluster(t, "a", "elsewhere.example"), cluster(t, "b", "a.example", "b.example"))
	if got := c.End(); got != codes.NotFound {
		t.Errorf("the stream ended with %v, want NotFound", got)
	}
	c = h.connect(t, "a.example:15010")
	c.Ask(virtualServices)
	diff(t, "routes under the moved name", []string{"shop/rb"}, xdstest.Names(t, c.Next()))
	m.apply(t, route(t, "rb2", "one", "b"))
	diff(t, "routes of the stream that stayed", []string{"shop/rb", "shop/rb2"}, xdstest.Names(t, stays.Next()))
}

// TestStreamsPerClusterAreLimited checks that a stream over its cluster's limit waits until another stream
// ends.
func TestStreamsPerClusterAreLimited(t *testing.T) {
	m := newStore(t)
	h := startServer(t, m, func(c *Config) { c.MaxStreamsPerCluster = 1; c.AdmissionTimeout = time.Hour })
	ctx, leave := context.WithCancel(t.Context())
	first := xdstest.NewIstiod(ctx, t, h.dial(t, "a.example"))
	wait.True(t, "the first is served", func() bool {
		return h.tracker.Status(clusterPath("a")).Connectivity == response.Connected
	})
	second := h.connect(t, "a.example")
	second.Ask(virtualServices)
	wait.True(t, "the second waits", func() bool { return h.metric(t, "waiting_streams") == 1 })
	other := h.connect(t, "b.example")
	other.Ask(virtualServices)
	other.Next()
	leave()
	first.End()
	second.Next()
}

func TestStreamsAreLimited(t *testing.T) {
	h := startServer(t, newStore(t), func(c *Config) { c.MaxStreams = 1 })
	c := h.connect(t, "a.example")
	c.Ask(virtualServices)
	c.Next()
	if got := h.connect(t, "b.example").End(); got != codes.ResourceExhausted {
		t.Errorf("the stream ended with %v, want ResourceExhausted", got)
	}
}

// TestIstiodLeavesNodeThatIsBehind puts a lagging node and an up-to-date node behind one address. A client that
// retries on the same channel, as istiod does, must receive nothing from the lagging node and must reach the
// other node.
func TestIstiodLeavesNodeThatIsBehind(t *testing.T) {
	loading, cutOff := newMemoryStore(), newStore(t)
	loading.Ready, cutOff.current = make(chan struct{}), make(chan struct{})
	current := newStore(t)
	current.apply(t, route(t, "r", "one", "a"))
	good := startServer(t, current)
	for name, m := range map[string]*memoryStore{"loading": loading, "cut off": cutOff} {
		t.Run(name, func(t *testing.T) {
			behind := startServer(t, m, func(c *Config) { c.CatchUpTimeout = time.Millisecond })
			var isDialed atomic.Bool
			client := behind.dial(t, "a.example", grpc.WithContextDialer(func(ctx context.Context, addr string) (net.Conn, error) {
				if isDialed.Swap(true) {
					addr = good.server.Addr().String()
				}
				return new(net.Dialer).DialContext(ctx, "tcp", addr)
			}))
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
			diff(t, "first response", []string{"shop/r"}, xdstest.Names(t, response))
		})
	}
}

// TestNoResponseBeforeStoreIsLoaded checks that a client receives nothing until the store is loaded, and its
// whole configuration afterward.
func TestNoResponseBeforeStoreIsLoaded(t *testing.T) {
	m := newMemoryStore()
	m.Ready = make(chan struct{})
	h := startServer(t, m)
	c := h.connect(t, "a.example:15010")
	c.Ask(virtualServices)
	wait.True(t, "the stream waits", func() bool { return goroutines("(*Server).waitUntilCurrent") > 0 })
	m.apply(t, cluster(t, "a"))
	if h.tracker.Status(clusterPath("a")).Connectivity != response.NeverSeen {
		t.Error("the stream was admitted before the store was loaded")
	}
	m.apply(t, cluster(t, "b"),
		fleettest.PutOp(t, shopGroup, &intent.GroupSpec{Namespace: "shop"}), route(t, "r", "one", "a"))
	close(m.Ready)
	diff(t, "first response", []string{"shop/r"}, xdstest.Names(t, c.Next()))
	if unknown := h.metric(t, "unknown_cluster_streams_total"); unknown != 0 {
		t.Errorf("%v streams were counted as unknown while the store was loading", unknown)
	}
}

// TestNoResponseWhileNodeIsBehind checks that a client that reconnects from another node is never sent an older
// configuration than it already has.
func TestNoResponseWhileNodeIsBehind(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "old", "one", "a"))
	m.current = make(chan struct{})
	h := startServer(t, m)
	c := h.connect(t, "a.example:15010")
	c.Ask(virtualServices)
	wait.True(t, "the stream waits", func() bool { return goroutines("(*memoryStore).Barrier") > 0 })
	m.apply(t, route(t, "new", "two", "a"))
	close(m.current)
	diff(t, "first response", []string{"shop/new", "shop/old"}, xdstest.Names(t, c.Next()))
}
