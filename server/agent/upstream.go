package agent

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	grpcbackoff "google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/stats"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/internal/backoff"
)

const (
	// maxDoublings limits how many times failures double the timeouts. A connection takes three round trips,
	// for TCP, TLS and HTTP/2. Its timeout grows from 5 to 40 seconds, which is how long the hub waits.
	maxDoublings = 3

	// maxMessageSize limits the total size of the resources of one type.
	maxMessageSize = 256 << 20
)

// upstream is the connection to one of the hub's nodes. It is shared by the link and by all calls except joins.
// If there are several nodes, each agent starts with a random node to spread the load, and moves to the next node
// on failure.
//
// The timeouts start short, so that an unresponsive node costs little time. Each failure doubles them, because
// the cause may be a slow network.
type upstream struct {
	hubs           []string
	trust          *hubTrust
	options        []grpc.DialOption
	initialTimeout time.Duration // for a connection

	mu       sync.Mutex // guards the rest
	conn     *grpc.ClientConn
	next     int                      // index in hubs
	users    map[*grpc.ClientConn]int // the number of users of each open connection
	failures int                      // since a node last served the agent
}

func newUpstream(c Config, identity *identityFile, traffic stats.Handler) *upstream {
	hubs := slices.Clone(c.Hubs)
	rand.Shuffle(len(hubs), func(i, j int) { hubs[i], hubs[j] = hubs[j], hubs[i] })
	u := &upstream{
		hubs: hubs, trust: &hubTrust{identity: identity}, initialTimeout: c.connectTimeout,
		users: map[*grpc.ClientConn]int{},
		options: []grpc.DialOption{
			grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessageSize)),
			grpc.WithStatsHandler(traffic),
			grpc.WithDisableServiceConfig(),
		},
	}
	if c.Network != nil { // only gRPC's own dialer uses HTTPS_PROXY
		u.options = append(u.options, grpc.WithContextDialer(c.Network.Dial))
	}
	return u
}

// connectTimeout returns the timeout for a new connection after the given number of failures.
func (u *upstream) connectTimeout(failures int) time.Duration {
	return u.initialTimeout << min(failures, maxDoublings)
}

// callTimeout returns the timeout for a unary call, including the time to connect, after the given number of
// failures.
func (u *upstream) callTimeout(failures int) time.Duration {
	return u.connectTimeout(failures) + 3*u.initialTimeout
}

// dial returns a new connection to u.hubs[hub].
func (u *upstream) dial(hub int, trust *hubTrust, failures int) (*grpc.ClientConn, error) {
	timeout := u.connectTimeout(failures)
	conn, err := grpc.NewClient("passthrough:///"+u.hubs[hub], append([]grpc.DialOption{
		grpc.WithTransportCredentials(credentials.NewTLS(trust.tlsConfig())),
		grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: timeout, Backoff: grpcbackoff.DefaultConfig}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 30 * time.Second, Timeout: max(10*time.Second, timeout)}),
	}, u.options...)...)
	if err != nil {
		return nil, fmt.Errorf("connect to the hub %s: %w", u.hubs[hub], err)
	}
	return conn, nil
}

// resetTimeouts resets the timeouts after a node has served the agent.
func (u *upstream) resetTimeouts() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.failures = 0
}

// connection returns the connection to the current node. The caller must release it.
func (u *upstream) connection() (*grpc.ClientConn, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn == nil {
		conn, err := u.dial(u.next, u.trust, u.failures)
		if err != nil {
			return nil, err
		}
		u.conn = conn
	}
	u.users[u.conn]++
	return u.conn, nil
}

// call runs a unary call on the connection to the current node. Its timeout includes the time to
// connect.
func (u *upstream) call(ctx context.Context, invoke func(context.Context, *grpc.ClientConn) error) error {
	conn, err := u.connection()
	if err != nil {
		return err
	}
	defer u.release(conn)
	u.mu.Lock()
	timeout := u.callTimeout(u.failures)
	u.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err = invoke(ctx, conn)
	if status.Code(err) == codes.DeadlineExceeded {
		u.mu.Lock()
		u.failures++
		u.mu.Unlock()
	}
	return err
}

// join runs invoke, the call that exchanges a join token. pin is the token's key fingerprint. failures, the
// number of earlier failures, selects the node.
//
// A join uses its own connection, to a node that has the pinned key. The node that issued the agent's old
// certificate may have a different store, and would reject the token permanently. If the call succeeds, all
// other connections are closed, because they use the old certificate, and the next connection goes to this node.
func (u *upstream) join(ctx context.Context, pin string, failures int, invoke func(context.Context, *grpc.ClientConn) error) error {
	hub := failures % len(u.hubs)
	trust := *u.trust
	trust.pin = pin
	conn, err := u.dial(hub, &trust, failures)
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, u.callTimeout(failures))
	defer cancel()
	if err := invoke(ctx, conn); err != nil {
		return err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.conn = nil
	u.next = hub
	for old, users := range u.users {
		_ = old.Close() // its users get an error, and release it
		if users == 0 {
			delete(u.users, old)
		}
	}
	return nil
}

// release ends the use of a connection.
func (u *upstream) release(conn *grpc.ClientConn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.users[conn]--
	if u.users[conn] == 0 && conn != u.conn {
		u.closeConnection(conn)
	}
}

// abandon makes the next connection go to another node, because conn has failed for the caller. conn stays open
// as long as calls are using it.
func (u *upstream) abandon(conn *grpc.ClientConn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn == conn {
		u.conn = nil
		u.next = (u.next + 1) % len(u.hubs)
		u.failures++
	}
}

// reconnect makes the next call open a new connection to the same node, which has just issued a certificate. It
// does not move to the next node, because that node may have refused the agent and would refuse it again.
func (u *upstream) reconnect(conn *grpc.ClientConn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn == conn {
		u.conn = nil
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

// newBackoff returns the pauses between attempts after all nodes have failed: from one second
// to half a minute, with jitter.
func newBackoff() *backoff.Backoff { return backoff.New(time.Second, 30*time.Second) }
