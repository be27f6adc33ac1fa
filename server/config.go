package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/network"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// SnapshotCache provides the snapshot of each cluster: the configuration that it
// should have. [snapshot.Cache] implements it.
type SnapshotCache interface {
	// Snapshot returns the current snapshot of a cluster, or nil when there is none.
	Snapshot(intent.Path) *snapshot.Snapshot
	// Watch returns a watch that wakes its owner when a snapshot changes.
	Watch(intent.Path) *snapshot.Watch
	// IsReady reports whether everything that was committed has been taken into
	// account.
	IsReady() bool
	// Revision is the revision of the store that all snapshots are built from.
	Revision() intent.Revision
	// Advanced returns a channel that is closed when Revision changes.
	Advanced() <-chan struct{}
}

// Store provides the current intents. The Raft store implements it.
type Store interface {
	// State returns the current State.
	State() *state.State
	// Changed returns a channel that is closed when the State changes.
	Changed() <-chan struct{}
	// WaitCurrent returns once the State has everything that was committed before the
	// call. An edge may have got that from another node already.
	WaitCurrent(context.Context) error
}

// Config holds the dependencies and limits of a Server.
type Config struct {
	Snapshots SnapshotCache
	Store     Store
	Resolver  *clusters.Resolver
	Tracker   *clusters.Tracker

	// PreviousSnapshot returns the snapshot that the istiods of a cluster may still have instead of the
	// current one, or nil. It is asked for clients that this process has not served. It may be nil.
	PreviousSnapshot func(current *snapshot.Snapshot) *snapshot.Snapshot

	Checkpoints *checkpoint.Issuer // nil: agents are not served
	// Degraded returns an error when the node has lost the others. Agents that have all that
	// this node has then go on with another one. Nil: it never does.
	Degraded func() error
	// AgentCA returns the authority that issues the client certificates of agents, or
	// nil if there is none now. The Store says which certificates are revoked.
	AgentCA func() *access.CA
	// RegisterServices adds more gRPC services to the TLS listener. Only authenticated agents
	// may call them, except for the service Enrollment.
	RegisterServices func(grpc.ServiceRegistrar)

	Logger     *slog.Logger
	Registerer prometheus.Registerer // nil: metrics are not exported

	Network      *network.Network // nil: TCP
	XDSAddrs     []string         // plaintext addresses, host:port
	TLSAddr      string           // TLS address, host:port; needs CertFile and KeyFile
	CertFile     string           // PEM; read again when it changes
	KeyFile      string           // PEM; read again when it changes
	ClientCAFile string           // PEM; authorities of client certificates

	// Authenticator checks credentials. A client with a credential gets the
	// configuration of the cluster that the credential is for, whatever name it dials.
	// Nil: credentials are ignored.
	Authenticator *access.Authenticator
	// RequireCredentials refuses clients without a credential on all addresses, unless the record
	// of their cluster allows them. Those of a cluster that has an agent are always refused.
	RequireCredentials bool

	CatchUpTimeout    time.Duration // how long a stream waits while this node is not up to date
	AdmissionTimeout  time.Duration // how long a stream waits while its cluster is unknown or full
	MaxWaitingStreams int           // how many streams with a credential may wait, and how many without; more are refused at once

	MaxConnections       int // on each listener
	MaxStreams           int // of all clusters together; a client with a credential displaces one without
	MaxStreamsPerCluster int // with a credential, and as many without
	MaxStartingStreams   int // that get their first responses at the same time; others wait for their turn
	MaxRequestBytes      int

	// RemovalDelay is how long a client keeps resources that its older routes refer to,
	// after it has acknowledged new routes. istiod needs the time to tell its proxies.
	RemovalDelay time.Duration
	// WarmUpDelay is how long routes to a new host or subset wait after the client has
	// acknowledged it. Its proxies need the time to get the endpoints.
	WarmUpDelay time.Duration
	// SubscribeTimeout is how long the first response for a type may wait for the
	// client to subscribe to the types that come before it.
	SubscribeTimeout time.Duration

	RecheckInterval time.Duration // how often the server checks that streams may still have their cluster's configuration
	ShutdownTimeout time.Duration // how long responses that are being sent may delay a shutdown, or the end of a stream

	options []grpc.ServerOption // set by tests
}

// DefaultConfig returns the limits for thousands of edges. It has no addresses.
func DefaultConfig() Config {
	return Config{
		CatchUpTimeout:       10 * time.Second, // a starting istiod exits after 20 s without a response
		AdmissionTimeout:     30 * time.Second,
		MaxWaitingStreams:    1_000,
		MaxConnections:       25_000,
		MaxStreams:           20_000,
		MaxStreamsPerCluster: 64,
		MaxStartingStreams:   8 * runtime.GOMAXPROCS(0),
		MaxRequestBytes:      4 << 20,
		RemovalDelay:         time.Second,
		WarmUpDelay:          time.Second,
		SubscribeTimeout:     time.Second,
		RecheckInterval:      10 * time.Second,
		ShutdownTimeout:      2 * time.Second,
	}
}

// Validate returns an error that names the first field with an unusable value.
func (c Config) Validate() error {
	if c.Snapshots == nil || c.Store == nil || c.Resolver == nil || c.Tracker == nil || c.Logger == nil {
		return errors.New("xds config: Snapshots, Store, Resolver, Tracker and Logger must be given")
	}
	if c.RequireCredentials && c.Authenticator == nil {
		return errors.New("xds config: RequireCredentials needs Authenticator")
	}
	if (c.CertFile == "") != (c.KeyFile == "") {
		return errors.New("xds config: CertFile and KeyFile go together")
	}
	if len(c.XDSAddrs) == 0 && !c.servesTLS() {
		return errors.New("xds config: neither XDSAddrs, nor TLSAddr with a certificate, is given")
	}
	for _, addr := range c.XDSAddrs {
		if _, _, err := net.SplitHostPort(addr); err != nil {
			return fmt.Errorf("xds config: XDSAddrs: %w", err)
		}
	}
	if c.TLSAddr != "" {
		if _, _, err := net.SplitHostPort(c.TLSAddr); err != nil {
			return fmt.Errorf("xds config: TLSAddr: %w", err)
		}
	}
	for _, n := range []struct {
		field string
		value int
	}{
		{"MaxWaitingStreams", c.MaxWaitingStreams},
		{"MaxConnections", c.MaxConnections},
		{"MaxStreams", c.MaxStreams},
		{"MaxStreamsPerCluster", c.MaxStreamsPerCluster},
		{"MaxStartingStreams", c.MaxStartingStreams},
		{"MaxRequestBytes", c.MaxRequestBytes},
	} {
		if n.value < 1 {
			return fmt.Errorf("xds config: %s must be at least 1, is %d", n.field, n.value)
		}
	}
	for _, d := range []struct {
		field string
		value time.Duration
	}{{"CatchUpTimeout", c.CatchUpTimeout}, {"AdmissionTimeout", c.AdmissionTimeout}, {"RemovalDelay", c.RemovalDelay}, {"WarmUpDelay", c.WarmUpDelay}, {"SubscribeTimeout", c.SubscribeTimeout}, {"ShutdownTimeout", c.ShutdownTimeout}} {
		if d.value < 0 {
			return fmt.Errorf("xds config: %s must not be negative, is %s", d.field, d.value)
		}
	}
	if c.RecheckInterval <= 0 {
		return fmt.Errorf("xds config: RecheckInterval must be positive, is %s", c.RecheckInterval)
	}
	return nil
}

// servesTLS reports whether there is a TLS listener.
func (c Config) servesTLS() bool { return c.TLSAddr != "" && c.CertFile != "" }
