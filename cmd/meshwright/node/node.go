// Package node assembles a Meshwright node from its components, and starts and stops it.
// Tests import it to run a complete node.
//
//	     REST                        other members
//	       │                               ▲
//	       ▼         proposals             ▼
//	   intentapi ──────────────────▶ raftstore.Store
//	       │                               │ state.Set, the same on all members
//	       │ status, bundles               ▼
//	delivery.Observer ────────────▶ snapshot.Cache      each cluster's configuration
//	       │                               │
//	       ▼                               ▼
//	clusters.Tracker ◀────────────── server.Server      pushes it over xDS
//	each cluster's                         │
//	acknowledgments                        ▼
//	                                    istiods
//
// config.go defines the settings, and components.go defines the order in which
// the components start.
package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/controllers/dnsupdate"
	"github.com/meshwright/meshwright/clusters/controllers/generators"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/expiry"
	"github.com/meshwright/meshwright/internal/leader"
	"github.com/meshwright/meshwright/internal/lifecycle"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/server/enrollment"
	"github.com/meshwright/meshwright/snapshot"
)

// Node is a running `meshwright server` process.
type Node struct {
	config   Config
	logger   *slog.Logger // the parent of the components' loggers
	logLevel *slog.LevelVar
	log      *slog.Logger // the node's own logger
	registry *prometheus.Registry
	expiry   expiry.Monitor

	store         *raftstore.Store
	snapshots     *snapshot.Cache
	tracker       *clusters.Tracker
	delivery      *delivery.Observer
	dns           *dnsupdate.Updater
	generators    *generators.Updater
	authenticator *access.Authenticator
	authorities   access.CACache
	enrollment    *enrollment.Server
	xds           *server.Server
	reporter      *lifecycle.Reporter
	api           *intentapi.API
	rest          net.Listener
	ready         chan struct{} // closed when the node becomes ready

	cancel   context.CancelFunc
	running  sync.WaitGroup
	teardown []func(context.Context) error // in start order; run in reverse
	stopped  chan struct{}

	mu  sync.Mutex // guards err
	err error      // the first failure
}

// stopTimeout bounds how long a stop takes.
const stopTimeout = 15 * time.Second

// requestGrace is how long in-flight REST requests may continue during shutdown.
const requestGrace = 2 * time.Second

// Run starts a node, and returns after the node has stopped because ctx is done or a component failed.
func Run(ctx context.Context, c Config) error {
	n, err := Start(ctx, c)
	if err != nil {
		return err
	}
	return n.Wait()
}

// Start starts a node, which runs until ctx is done, a component fails, or [Node.Stop] is called. The caller
// must call Wait or Stop.
func Start(ctx context.Context, c Config) (*Node, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("configuration: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	n := &Node{
		config:   c,
		logLevel: new(slog.LevelVar),
		registry: newRegistry(c.Version),
		cancel:   cancel,
		ready:    make(chan struct{}),
		stopped:  make(chan struct{}),
	}
	n.logger = newLogger(c, n.logLevel)
	n.log = n.componentLogger("node")
	Risks.LogAccepted(n.log, splitList(c.Insecure))
	if err := n.startComponents(ctx); err != nil {
		cancel()
		return nil, errors.Join(err, n.stopComponents())
	}
	go func() {
		<-ctx.Done()
		n.fail(n.stopComponents())
		close(n.stopped)
	}()
	return n, nil
}

// Wait blocks until the node has stopped. It returns nil after a requested stop, and otherwise the error that
// stopped the node.
func (n *Node) Wait() error {
	<-n.stopped
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.err
}

// Stop stops the node and waits for it.
func (n *Node) Stop() error {
	n.cancel()
	return n.Wait()
}

// onStop registers the shutdown function of a started component.
func (n *Node) onStop(stop func(context.Context) error) { n.teardown = append(n.teardown, stop) }

// stopComponents stops the components in reverse start order.
func (n *Node) stopComponents() error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	var errs []error
	for i := len(n.teardown) - 1; i >= 0; i-- {
		errs = append(errs, n.teardown[i](ctx))
	}
	return errors.Join(errs...)
}

// run runs component in the background until ctx is done. If it fails, the node stops.
func (n *Node) run(ctx context.Context, name string, component func(context.Context) error) {
	n.running.Go(func() {
		// Removal from the store is not a failure. watchStore logs it.
		if err := component(ctx); err != nil && !errors.Is(err, raftstore.ErrRemoved) {
			n.fail(fmt.Errorf("%s: %w", name, err))
		}
	})
}

// runWhileLeader runs a component whenever this node leads the store.
func (n *Node) runWhileLeader(ctx context.Context, name string, component func(context.Context) error) {
	n.run(ctx, name, func(ctx context.Context) error { return leader.Run(ctx, n.store, component) })
}

// fail stops the node and records the first error. It does nothing if err is nil.
func (n *Node) fail(err error) {
	if err == nil {
		return
	}
	n.mu.Lock()
	if n.err == nil {
		n.err = err
		n.log.Error("stopping node after a failure", "error", err.Error())
	}
	n.mu.Unlock()
	n.cancel()
}

// RESTAddr returns the address that the REST API listens on, including the actual port.
func (n *Node) RESTAddr() string { return n.rest.Addr().String() }

// XDSAddr returns the first address that serves istiods without TLS, or "" if there is none.
func (n *Node) XDSAddr() string { return formatAddr(n.xds.Addr()) }

// XDSTLSAddr returns the address that serves xDS over TLS, or "" if there is none.
func (n *Node) XDSTLSAddr() string { return formatAddr(n.xds.TLSAddr()) }

func formatAddr(a net.Addr) string {
	if a == nil {
		return ""
	}
	return a.String()
}
