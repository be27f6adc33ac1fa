package server

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"runtime/pprof"
	"strings"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// openCluster returns an operation that registers a cluster that allows unauthenticated clients.
func openCluster(t *testing.T, name string) intent.Op {
	t.Helper()
	return fleettest.PutOp(t, clusterPath(name), &v1.ClusterSpec{ConfigSourceHosts: []string{name + ".example"}, AllowUnauthenticated: true})
}

// putToken stores a join token for cluster. The token is unused if usedBy is "".
func (h *testServer) putToken(t *testing.T, cluster, usedBy string) {
	t.Helper()
	h.store.apply(t, intent.PutOp(intent.AgentPath(clusterPath(cluster)), &intent.AgentSpec{JoinTokens: []intent.JoinToken{{Hash: "hash", UsedBy: usedBy}}}))
}

// served opens a stream over TLS, and waits for its first response.
func (h secureServer) served(t *testing.T, authority string, pairs ...tls.Certificate) *xdstest.Istiod {
	t.Helper()
	c := xdstest.NewIstiod(t.Context(), t, h.over(authority, pairs...)(t))
	c.Ask(virtualServices)
	c.Next()
	return c
}

// TestRecordAllowsUnauthenticated checks that an unauthenticated client is served only while the cluster record
// allows it and no agent has joined.
func TestRecordAllowsUnauthenticated(t *testing.T) {
	g := startSecureServer(t, func(c *Config) { c.RecheckInterval, c.ShutdownTimeout = 5*time.Millisecond, wait.Limit })
	check := func(what, want string) {
		t.Helper()
		diff(t, what, [2]string{want, want}, firstRoutes(t.Context(), t, g.over("a.example")))
	}
	refused := codes.Unauthenticated.String()
	check("by default", refused)
	g.store.apply(t, openCluster(t, "b"))
	check("another record allows it", refused)
	g.store.apply(t, openCluster(t, "a"))
	check("the record allows it", "shop/ra")
	istiod := g.served(t, "a.example")
	g.store.apply(t, cluster(t, "a"))
	diff(t, "the stream, when the record no longer allows it", refused, istiod.End().String())

	g.store.apply(t, openCluster(t, "a"))
	g.putToken(t, "a", "")
	istiod = g.served(t, "a.example")
	g.putToken(t, "a", "key")
	diff(t, "the stream, when an agent joins", refused, istiod.End().String())
	check("beside an agent", refused)
}

// TestNoUnauthenticatedBesideAgent checks that unauthenticated clients are refused once an agent has joined,
// even on a server that does not require credentials.
func TestNoUnauthenticatedBesideAgent(t *testing.T) {
	h := startServer(t, newStore(t), func(c *Config) { c.AdmissionTimeout = time.Millisecond })
	h.putToken(t, "a", "key")
	diff(t, "the status", codes.Unauthenticated, h.connect(t, "a.example").End())
}

// TestStrangerLearnsNoClusters checks that an unauthenticated client can't discover clusters. It must wait and
// then receive the same error whether the cluster requires a credential, has an agent, is quarantined, or does
// not exist.
func TestStrangerLearnsNoClusters(t *testing.T) {
	patient := startSecureServer(t, func(c *Config) { c.AdmissionTimeout = time.Hour })
	g := startSecureServer(t)
	for _, h := range []secureServer{patient, g} {
		h.store.apply(t, openCluster(t, "b"), openCluster(t, "c"))
		h.putToken(t, "b", "key")
		if err := h.store.Run(rules.Command{Kind: rules.Quarantine, At: time.Now(), Quarantine: &rules.QuarantineChange{Cluster: clusterPath("c")}}); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"a.example", "b.example", "c.example", "none.example"} {
		patient.connect(t, name)
		stream, err := g.dial(t, name).StreamAggregatedResources(t.Context())
		if err == nil {
			_, err = stream.Recv()
		}
		diff(t, name, errNoCredential.Error(), fmt.Sprint(err))
	}
	wait.True(t, "all streams wait", func() bool { return patient.metric(t, "waiting_streams") == 4 })
}

// TestStrangersUseUpNoLimit exhausts each limit with unauthenticated clients. An authenticated client must
// still be served.
func TestStrangersUseUpNoLimit(t *testing.T) {
	start := func(t *testing.T, change func(*Config)) (secureServer, tls.Certificate) {
		t.Helper()
		g := startSecureServer(t, func(c *Config) { c.AdmissionTimeout, c.ShutdownTimeout = time.Hour, wait.Limit }, change)
		g.store.apply(t, openCluster(t, "a"))
		return g, g.authority.ClusterCertificate("edge/a")
	}
	t.Run("streams of a cluster", func(t *testing.T) {
		g, certificate := start(t, func(c *Config) { c.MaxStreamsPerCluster = 1 })
		g.served(t, "a.example")
		g.served(t, "a.example", certificate)
	})
	t.Run("streams of the node", func(t *testing.T) {
		g, certificate := start(t, func(c *Config) { c.MaxStreams = 1 })
		stranger := g.served(t, "a.example")
		g.served(t, "a.example", certificate)
		diff(t, "the stranger's stream", codes.ResourceExhausted, stranger.End())
		diff(t, "its next stream", codes.ResourceExhausted, g.connect(t, "a.example").End())
		diff(t, "a second client with a credential", codes.ResourceExhausted, xdstest.NewIstiod(t.Context(), t, g.over("a.example", certificate)(t)).End())
	})
	t.Run("waiting streams", func(t *testing.T) {
		g, _ := start(t, func(c *Config) { c.MaxWaitingStreams = 1 })
		g.connect(t, "b.example")
		wait.True(t, "the stranger waits", func() bool { return g.metric(t, "waiting_streams") == 1 })
		xdstest.NewIstiod(t.Context(), t, g.over("a.example", g.authority.ClusterCertificate("edge/new"))(t))
		wait.True(t, "both wait", func() bool { return g.metric(t, "waiting_streams") == 2 })
	})
	t.Run("connections", func(t *testing.T) {
		g, certificate := start(t, func(c *Config) { c.MaxConnections = 3 })
		first := g.served(t, "a.example", certificate)
		for range 10 {
			conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", g.server.TLSAddr().String())
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = conn.Close() })
		}
		g.served(t, "a.example", certificate)
		g.store.apply(t, route(t, "ra", "two", "a"))
		diff(t, "the update on the oldest connection", []string{"shop/ra"}, xdstest.Names(t, first.Next()))
	})
}

// TestStrangerCannotFillHeap fills the flow control windows of waiting streams with frames of one byte. Nothing reads those streams, so
// gRPC must not keep a buffer for each frame (CVE-2026-84304).
func TestStrangerCannotFillHeap(t *testing.T) {
	const streams, framesPerStream, maxGrowth = 4, 250_000, 7 << 20
	g := startSecureServer(t, func(c *Config) { c.AdmissionTimeout = time.Hour })
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dialer := tls.Dialer{Config: &tls.Config{RootCAs: g.authority.Pool, ServerName: "a.example", NextProtos: []string{"h2"}}}
	conn, err := dialer.DialContext(t.Context(), "tcp", g.server.TLSAddr().String())
	check(err)
	defer conn.Close()
	check(conn.SetDeadline(time.Now().Add(wait.Limit)))

	var headers bytes.Buffer
	encoder := hpack.NewEncoder(&headers)
	for _, field := range []hpack.HeaderField{
		{Name: ":method", Value: "POST"},
		{Name: ":scheme", Value: "https"},
		{Name: ":authority", Value: "a.example"},
		{Name: ":path", Value: discovery.AggregatedDiscoveryService_StreamAggregatedResources_FullMethodName},
		{Name: "content-type", Value: "application/grpc"},
	} {
		check(encoder.WriteField(field))
	}

	before := metricstest.HeapSize()
	out := bufio.NewWriter(conn)
	_, err = out.WriteString(http2.ClientPreface)
	check(err)
	framer := http2.NewFramer(out, conn)
	check(framer.WriteSettings())
	for i := range uint32(streams) {
		id := 2*i + 1
		err := framer.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: headers.Bytes(), EndHeaders: true})
		for n := 0; n < framesPerStream && err == nil; n++ {
			err = framer.WriteData(id, false, []byte{0})
		}
		check(err)
	}
	check(framer.WritePing(false, [8]byte{})) // the server answers after it has read all frames
	check(out.Flush())
	for isAnswered := false; !isAnswered; {
		frame, err := framer.ReadFrame()
		check(err)
		ping, isPing := frame.(*http2.PingFrame)
		isAnswered = isPing && ping.IsAck()
	}

	wait.True(t, "all streams wait", func() bool { return g.metric(t, "waiting_streams") == streams })
	if growth := metricstest.HeapSize() - before; growth > maxGrowth {
		t.Errorf("%d bytes on waiting streams hold %d bytes of heap, want at most %d", streams*framesPerStream, growth, maxGrowth)
	}
}

// TestStrangerCannotStayByNotReading checks that an unauthenticated client's stream is closed even if the
// server is blocked sending to it.
func TestStrangerCannotStayByNotReading(t *testing.T) {
	m := newStore(t)
	var ops []intent.Op
	for i := range 300 {
		ops = append(ops, route(t, fmt.Sprint("r", i), strings.Repeat("long-name.", 20)+"example", "a"))
	}
	m.apply(t, ops...)
	h := startServer(t, m, func(c *Config) { c.ShutdownTimeout = time.Millisecond })
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	stream, err := h.dial(t, "a.example", grpc.WithStaticStreamWindowSize(64<<10)).StreamAggregatedResources(ctx)
	for i := 0; i < 10 && err == nil; i++ { // a request without a nonce makes the server resend the type
		err = stream.Send(&discovery.DiscoveryRequest{TypeUrl: virtualServices})
	}
	if err != nil {
		t.Fatal(err)
	}
	wait.True(t, "the server is blocked", func() bool { return goroutinesIn("(*writeQuota).get") > 0 })
	h.putToken(t, "a", "key")
	wait.True(t, "the stream is gone", func() bool { return h.tracker.Status(clusterPath("a")).Connectivity != response.Connected })
}

// TestThiefCannotStayByNotReading is like TestStrangerCannotStayByNotReading, but for a client with a stolen
// credential, whose streams would otherwise lock out the next agent.
func TestThiefCannotStayByNotReading(t *testing.T) {
	g := startSecureServer(t, func(c *Config) { c.ShutdownTimeout = time.Millisecond })
	var ops []intent.Op
	for i := range 300 {
		ops = append(ops, route(t, fmt.Sprint("r", i), strings.Repeat("long-name.", 20)+"example", "a"))
	}
	g.store.apply(t, ops...)
	config := &tls.Config{RootCAs: g.authority.Pool, Certificates: []tls.Certificate{g.authority.ClusterCertificate("edge/a")}}
	stream, err := xdstest.Dial(t, g.server.TLSAddr().String(), grpc.WithTransportCredentials(credentials.NewTLS(config)),
		grpc.WithAuthority("a.example"), grpc.WithStaticStreamWindowSize(64<<10)).StreamAggregatedResources(t.Context())
	for i := 0; i < 10 && err == nil; i++ {
		err = stream.Send(&discovery.DiscoveryRequest{TypeUrl: virtualServices})
	}
	if err != nil {
		t.Fatal(err)
	}
	wait.True(t, "the server is blocked", func() bool { return goroutinesIn("(*writeQuota).get") > 0 })
	g.store.apply(t, intent.PutOp(intent.AgentPath(clusterPath("a")), &intent.AgentSpec{CertificatesValidFrom: time.Now().Add(time.Hour)}))
	wait.True(t, "the stream is gone", func() bool { return g.tracker.Status(clusterPath("a")).Connectivity != response.Connected })
}

// goroutinesIn counts the goroutines that are running function, which may be in any package.
func goroutinesIn(function string) int {
	var b strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&b, 2) // writing to a Builder never fails
	return strings.Count(b.String(), function)
}
