package server

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/stats"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestMain runs the tests, and checks that no server goroutine has leaked.
func TestMain(m *testing.M) {
	code := m.Run()
	deadline := time.Now().Add(wait.Limit)
	for code == 0 && goroutines("") > 0 {
		if time.Now().After(deadline) {
			fmt.Fprintf(os.Stderr, "%d goroutines of the server are left\n", goroutines(""))
			code = 1
		}
		time.Sleep(5 * time.Millisecond)
	}
	os.Exit(code)
}

func unmarshalled(t testing.TB, b []byte) *discovery.DiscoveryResponse {
	t.Helper()
	var r discovery.DiscoveryResponse
	if err := proto.Unmarshal(b, &r); err != nil {
		t.Fatal(err)
	}
	return &r
}

// payloadCounter counts how often each byte array is sent.
type payloadCounter struct {
	mu    sync.Mutex
	first map[*byte]int // backing array → number of sends
}

func (p *payloadCounter) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context { return ctx }

func (p *payloadCounter) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context {
	return ctx
}
func (p *payloadCounter) HandleConn(context.Context, stats.ConnStats) {}

func (p *payloadCounter) HandleRPC(_ context.Context, s stats.RPCStats) {
	if out, ok := s.(*stats.OutPayload); ok {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.first[&out.Payload.(encoded)[0]]++
	}
}

// TestStreamsShareTheirBytes checks that a response is encoded once for all streams.
func TestStreamsShareTheirBytes(t *testing.T) {
	const streams = 200
	m := newStore(t)
	m.apply(t, route(t, "r", "one", "a", "b"))
	seen := &payloadCounter{first: map[*byte]int{}}
	h := startServer(t, m, func(c *Config) {
		c.MaxStreamsPerCluster = streams
		c.options = []grpc.ServerOption{grpc.StatsHandler(seen)}
	})
	var keep [][]byte // hold a reference, because an encoded message is freed when it is not in use
	h.waitUntilBuilt(t)
	keep = append(keep, h.desired("a", resource.VirtualService).EncodeStateOfTheWorld(virtualServices))
	var xdsClients []*xdstest.Istiod
	for i := range streams { // two clusters with the same objects
		xdsClients = append(xdsClients, h.connect(t, []string{"a.example", "b.example"}[i%2]))
		xdsClients[i].Ask(virtualServices)
	}
	for _, c := range xdsClients {
		c.Ack(c.Next())
	}
	seen.mu.Lock()
	defer seen.mu.Unlock()
	if len(seen.first) != 1 || seen.first[&keep[0][0]] != streams {
		t.Errorf("%d streams were sent %d arrays, %v", streams, len(seen.first), seen.first)
	}
}

// TestSlowReaderGetsTheLatest checks that a client that reads slowly skips intermediate versions.
func TestSlowReaderGetsTheLatest(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	m := newStore(t)
	padding := strings.Repeat("x", 200_000)
	big := func(i int) { m.apply(t, route(t, "r", fmt.Sprint("v", i, padding), "a")) }
	big(0)
	h := startServer(t, m)
	stream, err := h.dial(t, "a.example").StreamAggregatedResources(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Send(&discovery.DiscoveryRequest{TypeUrl: virtualServices}); err != nil {
		t.Fatal(err)
	}
	const changes = 100
	for i := 1; i <= changes; i++ {
		big(i)
		h.waitUntilBuilt(t)
	}
	want := h.desired("a", resource.VirtualService).Version()
	received := 0
	for {
		r, err := stream.Recv()
		if err != nil {
			t.Fatal(err)
		}
		received++
		if r.VersionInfo == want {
			break
		}
	}
	// The client receives the responses that were buffered in the transport when it stopped reading, plus the
	// latest response.
	if received > 10 {
		t.Errorf("%d responses for %d changes", received, changes)
	}
}

// TestReconnectIsServedAtOnce opens one stream after another, as istiod does when it loses its stream.
func TestReconnectIsServedAtOnce(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one", "a"))
	h := startServer(t, m)
	client := h.dial(t, "a.example")
	for range 5 {
		ctx, cancel := context.WithCancel(t.Context())
		c := xdstest.NewIstiod(ctx, t, client)
		c.Ask(virtualServices)
		diff(t, "objects", []string{"shop/r"}, xdstest.Names(t, c.Next()))
		cancel()
	}
	wait.True(t, "the streams are gone", func() bool { return h.metric(t, "streams") == 0 })
}

// TestShutdownEndsStreams checks that a shutdown immediately closes both active and waiting streams, with a
// status that makes clients reconnect.
func TestShutdownEndsStreams(t *testing.T) {
	h := startServer(t, newStore(t), func(c *Config) { c.ShutdownTimeout = time.Hour })
	served, waiting := h.connect(t, "a.example"), h.connect(t, "who.example")
	served.Ask(virtualServices)
	served.Next()
	wait.True(t, "the other waits", func() bool { return h.metric(t, "waiting_streams") == 1 })
	h.stop()
	for name, c := range map[string]*xdstest.Istiod{"served": served, "waiting": waiting} {
		if got := c.End(); got != codes.Unavailable {
			t.Errorf("the %s stream ended with %v, want Unavailable", name, got)
		}
	}
}

// TestShutdownDoesNotWaitForSlowClients checks that a client that does not read delays
// a shutdown only by Config.ShutdownTimeout.
func TestShutdownDoesNotWaitForSlowClients(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", sixtyFourKB, "a"))
	h := startServer(t, m, func(c *Config) { c.ShutdownTimeout = time.Millisecond })
	stream, err := h.dial(t, "a.example").StreamAggregatedResources(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for i := range 20 {
		url := fmt.Sprintf("networking.istio.io/v%d/VirtualService", i)
		if err := stream.Send(&discovery.DiscoveryRequest{TypeUrl: url}); err != nil {
			t.Fatal(err)
		}
	}
	wait.True(t, "the server waits for the client", func() bool { return goroutines("(*stream).sendResponse") == 1 })
	h.stop()
}

var sixtyFourKB = strings.Repeat("x", 64<<10)

// TestRequestTooLarge checks the request size limit.
func TestRequestTooLarge(t *testing.T) {
	h := startServer(t, newStore(t), func(c *Config) { c.MaxRequestBytes = 1000 })
	c := h.connect(t, "a.example")
	c.Send(&discovery.DiscoveryRequest{TypeUrl: virtualServices, ResourceNames: []string{sixtyFourKB}})
	if got := c.End(); got != codes.ResourceExhausted {
		t.Errorf("the stream ended with %v, want ResourceExhausted", got)
	}
}

func TestValidate(t *testing.T) {
	h := newServer(t, newStore(t))
	_ = h.server.plaintextListeners[0].Close()
	for name, change := range map[string]func(*Config){
		"no snapshots":    func(c *Config) { c.Snapshots = nil },
		"no address":      func(c *Config) { c.XDSAddrs = nil },
		"TLS without key": func(c *Config) { c.CertFile = "cert.pem" },
		"no port":         func(c *Config) { c.XDSAddrs = []string{"127.0.0.1"} },
		"no streams":      func(c *Config) { c.MaxStreams = 0 },
		"negative hold":   func(c *Config) { c.AdmissionTimeout = -1 },
		"no recheck":      func(c *Config) { c.RecheckInterval = 0 },
	} {
		config := h.server.config
		change(&config)
		if _, err := New(config); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}
