package agent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"golang.org/x/sync/errgroup"

	"github.com/meshwright/meshwright/internal/lifecycle"
	"github.com/meshwright/meshwright/snapshot"
)

// Agent is a running agent.
type Agent struct {
	config   Config
	log      *slog.Logger
	metrics  *metrics
	registry *prometheus.Registry
	storage  storage
	identity *identityFile
	upstream *upstream
	joiner   *joiner
	renewer  *renewer
	clock    *hubClock
	mirror   *snapshot.Mirror
	http     net.Listener

	downstream   *downstream   // nil before the agent has joined
	installation *installation // nil if the agent only relays

	running *errgroup.Group
	cancel  context.CancelFunc

	link atomic.Pointer[link] // nil before the agent has joined
}

// Run starts an agent, and returns when ctx is done or the agent fails.
func Run(ctx context.Context, c Config) error {
	a, err := Start(ctx, c)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil // the agent was stopped while it waited for the hub
	}
	if err != nil {
		return err
	}
	return a.Wait()
}

// Start starts an agent. It returns once the agent has a certificate and is serving istiods, whether or not the
// hub is reachable. It waits for the hub only if the agent has no certificate for its cluster. The agent runs
// until ctx is done or [Agent.Stop] is called.
func Start(ctx context.Context, c Config) (*Agent, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	Risks.LogAccepted(c.Logger, c.Insecure)
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	identity := &identityFile{}
	metrics := newMetrics(registry, identity)
	upstream := newUpstream(c, identity, trafficMeter{metrics.traffic})
	clock := &hubClock{local: c.now}
	ctx, cancel := context.WithCancel(ctx)
	a := &Agent{
		config: c, log: c.Logger, registry: registry, metrics: metrics,
		identity: identity, upstream: upstream, mirror: snapshot.NewMirror(), cancel: cancel,
		joiner: &joiner{config: c, upstream: upstream, identity: identity, log: c.Logger},
		renewer: &renewer{
			upstream: upstream, identity: identity, clock: clock, accessClock: &accessClock{local: c.now}, log: c.Logger,
			isIPv6Only: c.IsIPv6Only, wake: make(chan struct{}, 1),
		},
		clock: clock,
	}
	a.running, ctx = errgroup.WithContext(ctx)
	if err := a.startComponents(ctx); err != nil {
		return nil, errors.Join(err, a.Stop())
	}
	return a, nil
}

// startComponents starts the components in dependency order.
func (a *Agent) startComponents(ctx context.Context) error {
	if err := a.serveHTTP(ctx); err != nil {
		return err
	}
	if err := a.openStorage(ctx); err != nil {
		return err
	}
	isReady := a.mirror.Advanced() // closed when the first configuration is published
	a.running.Go(func() error {
		return lifecycle.NotifySystemd(ctx, isReady, "http://"+a.HTTPAddr().String()+"/healthz", a.log)
	})
	if err := a.joiner.enroll(ctx); err != nil {
		return err
	}
	if err := a.openConfiguration(); err != nil {
		return err
	}
	a.running.Go(func() error { return a.downstream.server.Run(ctx) })
	own := a.link.Load().configuration
	if err := a.startInstallation(ctx, own); err != nil {
		return err
	}
	a.running.Go(func() error { return own.endAccess(ctx) })
	a.running.Go(func() error { return own.saveAccessClock(ctx) })
	a.running.Go(func() error { return a.joiner.run(ctx) })
	a.running.Go(func() error { return a.renewer.run(ctx) })
	observer, err := newObserver(a.config, a.storage)
	if err != nil {
		return err
	}
	if observer.renewMeshCA, err = a.newMeshCARenewer(); err != nil {
		return err
	}
	if err := a.receiveFailedCalls(ctx, observer); err != nil {
		return err
	}
	a.running.Go(func() error { return a.report(ctx, observer) })
	a.running.Go(func() error { return a.link.Load().run(ctx) })
	return nil
}

// Wait blocks until the agent has stopped. It returns nil if the agent was asked to stop, and otherwise the
// error that stopped it.
func (a *Agent) Wait() error {
	err := a.running.Wait()
	a.cancel()
	a.upstream.close()
	return err
}

// Stop stops the agent and waits for it.
func (a *Agent) Stop() error {
	a.cancel()
	return a.Wait()
}

// XDSAddr returns the first plaintext address for istiods, or nil.
func (a *Agent) XDSAddr() net.Addr { return a.downstream.server.Addr() }

// HTTPAddr returns the address for health checks, metrics and status.
func (a *Agent) HTTPAddr() net.Addr { return a.http.Addr() }

// serveHTTP serves health, metrics and status until ctx ends.
func (a *Agent) serveHTTP(ctx context.Context) (err error) {
	if a.http, err = a.config.Network.OrTCP().Listen(a.config.HTTPAddr); err != nil {
		return fmt.Errorf("listen for HTTP: %w", err)
	}
	a.log.Info("serving HTTP", "addr", a.http.Addr().String())
	srv := &http.Server{
		Handler:           a.newHandler(a.registry),
		ReadHeaderTimeout: 10 * time.Second,
		ReadTimeout:       time.Minute,
		WriteTimeout:      time.Minute,
		MaxHeaderBytes:    16 << 10,
	}
	context.AfterFunc(ctx, func() { _ = srv.Close() }) // these requests need no graceful shutdown
	a.running.Go(func() error {
		if err := srv.Serve(a.http); !errors.Is(err, http.ErrServerClosed) {
			return fmt.Errorf("serve HTTP: %w", err)
		}
		return nil
	})
	return nil
}

// receiveFailedCalls accepts the proxies' reports of failed calls until ctx ends, if the agent is configured to.
func (a *Agent) receiveFailedCalls(ctx context.Context, o *observer) error {
	if a.config.FailedCallsAddr == "" || !a.config.appliesObjects() {
		return nil
	}
	listener, err := a.config.Network.OrTCP().Listen(a.config.FailedCallsAddr)
	if err != nil {
		return fmt.Errorf("listen for reports of failed calls: %w", err)
	}
	a.log.Info("receiving reports of failed calls", "addr", listener.Addr().String())
	a.running.Go(func() error { return o.reader.ReceiveFailedCalls(ctx, listener) })
	return nil
}

// openStorage opens the storage, and loads the agent's identity from it.
func (a *Agent) openStorage(ctx context.Context) (err error) {
	a.storage = directory(a.config.DataDir)
	if a.config.StateSecret != "" {
		stop := func(reason error) { a.running.Go(func() error { return reason }) }
		if a.storage, err = newSecretStorage(a.config, stop); err != nil {
			return err
		}
	}
	if err := a.storage.open(ctx); err != nil {
		return err
	}
	a.identity.storage = a.storage
	return a.identity.load()
}

// openConfiguration prepares the link, publishes the last known good configuration, and opens the
// addresses for istiods.
func (a *Agent) openConfiguration() (err error) {
	cluster := a.identity.current.Load().cluster
	a.removeStoredSecrets(cluster)
	log := a.log.With("cluster", cluster.ClusterName())
	c := &configuration{
		cluster: cluster, mirror: a.mirror, file: newLastKnownGood(a.storage, cluster), identity: a.identity,
		metrics: a.metrics, log: log, takesSecrets: a.config.appliesObjects(),
		clock: a.renewer.accessClock, recheckClock: a.renewer.checkSoon,
	}
	c.clock.load(a.storage)
	c.load()
	a.link.Store(&link{
		upstream: a.upstream, configuration: c, renewer: a.renewer,
		status: &linkStatus{gauge: a.metrics.connected.WithLabelValues(cluster.ClusterName()), log: log, now: a.config.now},
	})
	a.downstream, err = a.listenDownstream(c)
	return err
}
