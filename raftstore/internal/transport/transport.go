package transport

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/logging"
	"github.com/meshwright/meshwright/internal/network"
)

// Config configures a [Transport].
type Config struct {
	NodeID raft.ServerID
	// StoreID is the store that the node belongs to; "" when it has none yet.
	StoreID string
	// ListenAddr is the host:port to listen on. AdvertiseAddr is the host:port at which other nodes reach this
	// node, and defaults to ListenAddr.
	ListenAddr, AdvertiseAddr string
	// TLS is called for each handshake. It returns this node's certificate, and in ClientCAs the CAs that sign
	// the other nodes' certificates. nil means plaintext.
	TLS func() *tls.Config
	// Rejection, if not empty, makes the Transport refuse every request with this message.
	Rejection string
	// HasKey is true if the node encrypts its disk.
	HasKey  bool
	Network network.Network
	Logger  *slog.Logger
}

// Transport connects one node to the other nodes. A single listener accepts both HTTP/2 requests and Raft
// streams (as HTTP/1.1 upgrades), so one check of the sender covers both. It implements [raft.StreamLayer].
type Transport struct {
	NodeID  raft.ServerID
	Address raft.ServerAddress // this node's address

	network   network.Network
	log       *slog.Logger
	limiter   *logging.Limiter
	rejection string
	storeID   atomic.Pointer[string]
	serveTLS  *tls.Config        // nil: plaintext
	dialTLS   func() *tls.Config // nil: plaintext

	hasKey      bool
	requiresKey atomic.Bool

	listener net.Listener
	handlers *http.ServeMux
	server   *http.Server    // nil before Serve
	client   *http.Transport // for requests

	lastAddresses sync.Map // node id → host:port where the node last answered
	serverNames   sync.Map // host:port → name that the certificate there must have

	closing context.Context // done when Close begins
	close   context.CancelFunc
	serving sync.WaitGroup

	incoming chan net.Conn // streams opened by other nodes, for Raft to accept
}

// Listen opens the listener. No requests are served until [Transport.Serve] is called.
func Listen(c Config) (*Transport, error) {
	t := &Transport{
		NodeID: c.NodeID, network: c.Network, rejection: c.Rejection, log: c.Logger, limiter: logging.NewLimiter(time.Minute, 1000),
		incoming: make(chan net.Conn), handlers: http.NewServeMux(), hasKey: c.HasKey,
	}
	t.SetStoreID(c.StoreID)
	var err error
	if t.listener, err = t.network.Listen(c.ListenAddr); err != nil {
		return nil, fmt.Errorf("listen for other nodes on %s: %w", c.ListenAddr, err)
	}
	t.Address = FormatAddress(c.NodeID, cmp.Or(c.AdvertiseAddr, boundAddress(c.ListenAddr, t.listener.Addr().String())))
	t.closing, t.close = context.WithCancel(context.Background())
	if c.TLS != nil {
		t.useTLS(c.TLS)
	}
	var http2 http.Protocols
	http2.SetHTTP2(true)
	http2.SetUnencryptedHTTP2(true)
	dial := func(ctx context.Context, _, hostPort string) (net.Conn, error) { return t.dial(ctx, hostPort, "h2") }
	t.client = &http.Transport{
		Protocols: &http2, DialContext: dial, DialTLSContext: dial, IdleConnTimeout: time.Minute,
		// Pings detect a partitioned leader, because a partition does not close connections.
		HTTP2: &http.HTTP2Config{SendPingTimeout: 2 * time.Second, PingTimeout: 2 * time.Second},
	}
	return t, nil
}

// boundAddress returns the address that was bound, with the host as configured:
// the certificate may be for that name alone.
func boundAddress(configured, bound string) string {
	host, _, err1 := net.SplitHostPort(configured)
	_, port, err2 := net.SplitHostPort(bound)
	if host == "" || err1 != nil || err2 != nil {
		return bound
	}
	return net.JoinHostPort(host, port)
}

// Serve starts serving requests with the registered handlers, and accepting Raft streams.
func (t *Transport) Serve() {
	t.HandleMembers("GET /raft", t.upgradeToStream)
	var both http.Protocols
	both.SetHTTP1(true)
	both.SetHTTP2(true)
	both.SetUnencryptedHTTP2(true)
	t.server = &http.Server{
		Handler:           http.HandlerFunc(t.checkRequest),
		Protocols:         &both,
		TLSConfig:         t.serveTLS,
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    16 << 10,
		BaseContext:       func(net.Listener) context.Context { return t.closing },
		ErrorLog:          slog.NewLogLogger(t.log.Handler(), slog.LevelDebug),
	}
	run := func() error { return t.server.Serve(t.listener) }
	if t.serveTLS != nil {
		run = func() error { return t.server.ServeTLS(t.listener, "", "") }
	}
	t.serving.Go(func() {
		if err := run(); !errors.Is(err, http.ErrServerClosed) {
			t.log.Error("this node no longer listens for other nodes", "error", err)
		}
	})
}

// Close closes the listener and all connections. Raft calls it when it shuts down.
func (t *Transport) Close() error {
	t.close()
	var err error
	if t.server != nil {
		err = t.server.Close()
	}
	t.client.CloseIdleConnections()
	if closed := t.listener.Close(); !errors.Is(closed, net.ErrClosed) { // the server closes it if it ran
		err = errors.Join(err, closed)
	}
	t.serving.Wait()
	return err
}

// StoreID returns the store that this node belongs to, or has promised to join;
// "" when it has none.
func (t *Transport) StoreID() string { return *t.storeID.Load() }

// SetStoreID sets the store ID that this node sends in its requests.
func (t *Transport) SetStoreID(id string) { t.storeID.Store(&id) }
