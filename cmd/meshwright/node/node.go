// Package node builds a Meshwright server from its components, starts it and stops it.
// Tests import it to run the real thing.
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
// Settings are in config.go, the order in which the components start in
// components.go.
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
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/clusters/dnsupdate"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/leader"
	"github.com/meshwright/meshwright/internal/lifecycle"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/server/enrollment"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plugin"
)

// Node is a running server.
type Node struct {
	config   Config
	logger   *slog.Logger // the components' loggers come from it
	logLevel *slog.LevelVar
	log      *slog.Logger // the node's own
	registry *prometheus.Registry

	store         *raftstore.Store
	snapshots     *snapshot.Cache
	tracker       *clusters.Tracker
	delivery      *delivery.Observer
	dns           *dnsupdate.Updater
	generators    *plugin.Updater
	authenticator *access.Authenticator
	authorities   access.CACache
	enrollment    *enrollment.Server
	xds           *server.Server
	reporter      *lifecycle.Reporter
	api           *intentapi.API
	rest          net.Listener
	ready         chan struct{} // is closed when the node has become ready

	cancel   context.CancelFunc
	running  sync.WaitGroup
	teardown []func(context.Context) error // in the order of starting; run backwards
	stopped  chan struct{}

	mu  sync.Mutex // guards err
	err error      // the first failure
}

// stopTimeout bounds how long a stop takes.
const stopTimeout = 15 * time.Second

// requestGrace is how long a stop lets REST requests finish.
const requestGrace = 2 * time.Second

// Run starts a node, and returns when ctx has ended or a component has failed,
// and the node has stopped.
func Run(ctx context.Context, c Config) error {
	n, err := Start(ctx, c)
	if err != nil {
		return err
	}
	return n.Wait()
}

// Start starts a node. It runs until ctx ends, a component fails, or
// [Node.Stop] is called. The caller must call Wait or Stop.
func Start(ctx context.Context, c Config) (*Node, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("configuration: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	n := &Node{config: c, logLevel: new(slog.LevelVar), registry: newRegistry(), cancel: cancel, ready: make(chan struct{}), stopped: make(chan struct{})}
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

// Wait returns when the node has stopped: nil if it was asked to, else the reason.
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

// onStop registers how to stop a component that has started.
func (n *Node) onStop(stop func(context.Context) error) { n.teardown = append(n.teardown, stop) }

// stopComponents stops the components, the last one first.
func (n *Node) stopComponents() error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	var errs []error
	for i := len(n.teardown) - 1; i >= 0; i-- {
		errs = append(errs, n.teardown[i](ctx))
	}
	return errors.Join(errs...)
}

// run runs a component until ctx ends. If it fails, the node stops.
func (n *Node) run(ctx context.Context, name string, component func(context.Context) error) {
	n.running.Go(func() {
		// A removal is not a failure, and watchStore logs it.
		if err := component(ctx); err != nil && !errors.Is(err, raftstore.ErrRemoved) {
			n.fail(fmt.Errorf("%s: %w", name, err))
		}
	})
}

// runWhileLeader runs a component whenever this node leads the store.
func (n *Node) runWhileLeader(ctx context.Context, name string, component func(context.Context) error) {
	n.run(ctx, name, func(ctx context.Context) error { return leader.Run(ctx, n.store, component) })
}

// fail stops the node, and keeps the first error.
func (n *Node) fail(err error) {
	if err == nil {
		return
	}
	n.mu.Lock()
	if n.err == nil {
		n.err = err
		n.log.Error("node stops after a failure", "error", err.Error())
	}
	n.mu.Unlock()
	n.cancel()
}

// RESTAddr is the address of the REST API, with the port that it really has.
func (n *Node) RESTAddr() string { return n.rest.Addr().String() }

// XDSAddr is the first address for istiods without TLS, "" if there is none.
func (n *Node) XDSAddr() string { return formatAddr(n.xds.Addr()) }

// XDSTLSAddr is the address for istiods over TLS, "" if there is none.
func (n *Node) XDSTLSAddr() string { return formatAddr(n.xds.TLSAddr()) }

func formatAddr(a net.Addr) string {
	if a == nil {
		return ""
	}
	return a.String()
}
