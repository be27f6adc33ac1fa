package server

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// writeCertificate writes a certificate and its key to dir. The certificate's first name is subject. It returns
// a pool that trusts the certificate.
func writeCertificate(t *testing.T, dir, subject string) *x509.CertPool {
	t.Helper()
	authority := accesstest.NewCA(t)
	cert, key := authority.ServerFiles(subject, "*.example")
	testfile.Write(t, filepath.Join(dir, "cert.pem"), testfile.Read(t, cert))
	testfile.Write(t, filepath.Join(dir, "key.pem"), testfile.Read(t, key))
	return authority.Pool
}

func overTLS(dir string) func(*Config) {
	return func(c *Config) {
		c.XDSAddrs, c.TLSAddr = nil, "127.0.0.1:0"
		c.CertFile, c.KeyFile = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	}
}

// TestClusterBySNI checks that the cluster is selected by SNI first, then by :authority, and finally falls back
// to the default cluster.
func TestClusterBySNI(t *testing.T) {
	dir := t.TempDir()
	pool := writeCertificate(t, dir, "one")
	m := newStore(t)
	m.apply(t, cluster(t, "c"), route(t, "ra", "one", "a"), route(t, "rb", "one", "b"), route(t, "rc", "one", "c"))
	h := startServer(t, m, overTLS(dir), func(c *Config) { c.Resolver = resolver(t, m, "edge/c") })
	for _, test := range []struct{ sni, authority, want string }{
		{"a.example", "a.example", "shop/ra"},
		{"a.example", "b.example:15012", "shop/ra"},
		{"lb.example", "b.example:15012", "shop/rb"},
		{"lb.example", "hub.example:15012", "shop/rc"},
	} {
		creds := fixedSNI{credentials.NewTLS(&tls.Config{RootCAs: pool}), test.sni}
		c := xdstest.NewIstiod(t.Context(), t, xdstest.Dial(t, h.server.TLSAddr().String(), grpc.WithTransportCredentials(creds), grpc.WithAuthority(test.authority)))
		c.Ask(virtualServices)
		diff(t, test.sni+" "+test.authority, []string{test.want}, xdstest.Names(t, c.Next()))
	}
	peer := h.tracker.Status(clusterPath("b")).Connections[0].Peer
	diff(t, "peer", response.Peer{Address: peer.Address, Protocol: "sotw", SNI: "lb.example", Authority: "b.example:15012", Node: peer.Node, Revision: "canary"}, peer)
}

// fixedSNI wraps TLS credentials to send a fixed SNI, regardless of the :authority.
type fixedSNI struct {
	credentials.TransportCredentials
	sni string
}

func (s fixedSNI) ClientHandshake(ctx context.Context, _ string, conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return s.TransportCredentials.ClientHandshake(ctx, s.sni, conn)
}

func (s fixedSNI) Clone() credentials.TransportCredentials {
	return fixedSNI{s.TransportCredentials.Clone(), s.sni}
}

// TestCertificateReload checks that a renewed certificate is served without a
// restart, that the old one stays in use when the new files are broken, and that TLS
// 1.1 is refused.
func TestCertificateReload(t *testing.T) {
	dir := t.TempDir()
	writeCertificate(t, dir, "one")
	h := startServer(t, newStore(t), overTLS(dir))
	served := func() string {
		conn, err := tls.Dial("tcp", h.server.TLSAddr().String(), &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2"}})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = conn.Close() }()
		state := conn.ConnectionState()
		if state.NegotiatedProtocol != "h2" {
			t.Errorf("negotiated protocol %q, want h2", state.NegotiatedProtocol)
		}
		return state.PeerCertificates[0].DNSNames[0]
	}
	failedReloads := func() float64 {
		return metricstest.Sum(t, h.registry, "meshwright_certificate_reloads_total", "failed")
	}
	if got := served(); got != "one" {
		t.Fatalf("certificate %q is served, want one", got)
	}
	testfile.Write(t, filepath.Join(dir, "key.pem"), "junk")
	wait.True(t, "the broken pair is seen", func() bool { served(); return failedReloads() == 1 })
	if got := served(); got != "one" {
		t.Errorf("certificate %q is served beside a broken file, want one", got)
	}
	testfile.Remove(t, filepath.Join(dir, "cert.pem"))
	wait.True(t, "the missing file is seen", func() bool { served(); return failedReloads() == 2 })
	writeCertificate(t, dir, "two")
	wait.True(t, "the new pair is served", func() bool { return served() == "two" })

	if _, err := tls.Dial("tcp", h.server.TLSAddr().String(), &tls.Config{
		InsecureSkipVerify: true, MaxVersion: tls.VersionTLS11, MinVersion: tls.VersionTLS10,
	}); err == nil {
		t.Error("TLS 1.1 is accepted")
	}
}

func TestCertificateMustLoad(t *testing.T) {
	h := newServer(t, newStore(t))
	config := h.server.config
	config.Registerer = nil
	overTLS(t.TempDir())(&config)
	s, err := New(config)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Listen(); err == nil {
		t.Error("a server without its certificate listens")
	}
	_ = h.server.plaintextListeners[0].Close()
}

// TestConnectionLimit checks that a connection over the limit is closed immediately.
func TestConnectionLimit(t *testing.T) {
	h := startServer(t, newStore(t), func(c *Config) { c.MaxConnections = 1 })
	c := h.connect(t, "a.example")
	c.Ask(virtualServices)
	c.Next()
	stream, err := h.dial(t, "b.example").StreamAggregatedResources(t.Context())
	if err == nil {
		_, err = stream.Recv()
	}
	if err == nil {
		t.Error("a connection above the limit was served")
	}
	if h.metric(t, "refused_total", "connections") == 0 {
		t.Error("the refusal is not counted")
	}
}

// dialInMemory starts a TLS server for a test with a fake clock, and opens a connection that has sent nothing yet.
func dialInMemory(t *testing.T) (*testServer, *tls.Conn) {
	t.Helper()
	dir, network := t.TempDir(), memorynetwork.New(0, 1)
	t.Cleanup(network.Wait)
	roots := writeCertificate(t, dir, "hub")
	h := startServer(t, newStore(t), overTLS(dir), func(c *Config) { c.Network, c.TLSAddr = new(network.Of("localhost")), "localhost:15012" })
	conn, err := network.Of("shop").Dial(t.Context(), "localhost:15012")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	synctest.Wait()
	return h, tls.Client(conn, &tls.Config{RootCAs: roots, ServerName: "a.example", NextProtos: []string{"h2"}})
}

// TestSlowHandshake checks that the server waits for a handshake as long as an agent does, but not forever.
func TestSlowHandshake(t *testing.T) {
	for delay, wantSuccess := range map[time.Duration]bool{39 * time.Second: true, 41 * time.Second: false} {
		synctest.Test(t, func(t *testing.T) {
			_, conn := dialInMemory(t)
			time.Sleep(delay)
			if err := conn.HandshakeContext(t.Context()); (err == nil) != wantSuccess {
				t.Errorf("a handshake after %v returned %v, want success: %t", delay, err, wantSuccess)
			}
		})
	}
}

func TestShutdownTimeoutEndsHandshakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _ := dialInMemory(t)
		start := time.Now()
		h.stop()
		if got, want := time.Since(start), DefaultConfig().ShutdownTimeout; got != want {
			t.Errorf("the shutdown advanced the fake clock by %v, want %v", got, want)
		}
	})
}
