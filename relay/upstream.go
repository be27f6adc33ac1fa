package relay

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/cenkalti/backoff/v5"
	"google.golang.org/grpc"
	grpcbackoff "google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/stats"

	"github.com/meshwright/meshwright/xds"
)

const (
	callTimeout    = 20 * time.Second
	connectTimeout = 5 * time.Second // a link by satellite takes two

	// maxMessageSize bounds the resources of one type.
	maxMessageSize = 256 << 20
)

// upstream is the connection to a hub. All links and calls share it. Relays begin with a
// random one of several hubs, which spreads them, and go on to the next when one fails.
type upstream struct {
	hubs    []string
	options []grpc.DialOption

	mu    sync.Mutex // guards the rest
	conn  *grpc.ClientConn
	next  int                      // index in hubs
	users map[*grpc.ClientConn]int // of each open connection
}

func newUpstream(c Config, identity *identityFile, traffic stats.Handler) (*upstream, error) {
	tlsConfig := &tls.Config{MinVersion: tls.VersionTLS12, GetClientCertificate: identity.clientCertificate}
	if c.HubCA != "" {
		text, err := os.ReadFile(c.HubCA)
		if err != nil {
			return nil, fmt.Errorf("--hub-ca: %w", err)
		}
		if tlsConfig.RootCAs = x509.NewCertPool(); !tlsConfig.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("--hub-ca: %s has no certificate", c.HubCA)
		}
	}
	hubs := slices.Clone(c.Hubs)
	rand.Shuffle(len(hubs), func(i, j int) { hubs[i], hubs[j] = hubs[j], hubs[i] })
	return &upstream{hubs: hubs, users: map[*grpc.ClientConn]int{}, options: []grpc.DialOption{
		grpc.WithTransportCredentials(credentials.NewTLS(tlsConfig)),
		grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: connectTimeout, Backoff: grpcbackoff.DefaultConfig}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 30 * time.Second, Timeout: 10 * time.Second}),
		grpc.WithDefaultCallOptions(grpc.UseCompressor(xds.Compressor), grpc.MaxCallRecvMsgSize(maxMessageSize)),
		grpc.WithStatsHandler(traffic),
		grpc.WithDisableServiceConfig(),
	}}, nil
}

// connection returns the connection to the current hub. The caller must release it.
func (u *upstream) connection() (*grpc.ClientConn, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn == nil {
		conn, err := grpc.NewClient("passthrough:///"+u.hubs[u.next], u.options...)
		if err != nil {
			return nil, fmt.Errorf("connect to the hub %s: %w", u.hubs[u.next], err)
		}
		u.conn = conn
	}
	u.users[u.conn]++
	return u.conn, nil
}

// release ends the use of a connection.
func (u *upstream) release(conn *grpc.ClientConn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.users[conn]--; u.users[conn] == 0 && conn != u.conn {
		u.closeConnection(conn)
	}
}

// abandon makes the next connection one to another hub, because this one has failed for the
// caller. It stays open as long as others use it: a hub may refuse one cluster and serve the
// rest.
func (u *upstream) abandon(conn *grpc.ClientConn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn == conn {
		u.conn = nil
		u.next = (u.next + 1) % len(u.hubs)
	}
}

// close closes the current connection.
func (u *upstream) close() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn != nil {
		u.closeConnection(u.conn)
		u.conn = nil
	}
}

// closeConnection closes a connection. The caller holds mu.
func (u *upstream) closeConnection(conn *grpc.ClientConn) {
	delete(u.users, conn)
	_ = conn.Close() // nobody uses it any more
}

// newBackOff returns the pauses between attempts after all hubs have failed: from one second
// to half a minute, with jitter.
func newBackOff() *backoff.ExponentialBackOff {
	b := backoff.NewExponentialBackOff()
	b.InitialInterval, b.MaxInterval, b.Multiplier = time.Second, 30*time.Second, 2
	return b
}

// sleep pauses for a while. It returns false when ctx is done.
func sleep(ctx context.Context, pause time.Duration) bool {
	select {
	case <-time.After(pause):
		return true
	case <-ctx.Done():
		return false
	}
}
