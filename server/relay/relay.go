package relay

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"golang.org/x/sync/errgroup"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/lifecycle"
	"github.com/meshwright/meshwright/snapshot"
)

// Relay is a running relay.
type Relay struct {
	config   Config
	log      *slog.Logger
	metrics  *metrics
	registry *prometheus.Registry
	identity *identityFile
	upstream *upstream
	joiner   *joiner
	mirror   *snapshot.Mirror
	http     net.Listener

	downstream *downstream // nil before the relay has joined

	needsRenewal chan struct{} // wakes renewCertificates when the hub has another authority

	running *errgroup.Group
	cancel  context.CancelFunc

	mu    sync.Mutex // guards links
	links []*link    // empty before the relay has joined
}

// Run starts a relay, and returns when ctx has ended or the relay has failed.
func Run(ctx context.Context, c Config) error {
	r, err := Start(ctx, c)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil // the relay was stopped while it waited for a hub
	}
	if err != nil {
		return err
	}
	return r.Wait()
}

// Start starts a relay. It returns when the relay has a certificate and serves istiods,
// whether a hub answers or not. Only a relay without a certificate for its cluster waits for a
// hub. The relay runs until ctx ends or [Relay.Stop] is called.
func Start(ctx context.Context, c Config) (*Relay, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	identity := &identityFile{path: c.identityPath()}
	metrics := newMetrics(registry, identity)
	upstream, err := newUpstream(c, identity, trafficMeter{metrics.traffic})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	r := &Relay{
		config: c, log: c.Logger, registry: registry, metrics: metrics,
		identity: identity, upstream: upstream, mirror: snapshot.NewMirror(), cancel: cancel,
		joiner:       &joiner{config: c, upstream: upstream, identity: identity, log: c.Logger},
		needsRenewal: make(chan struct{}, 1),
	}
	r.running, ctx = errgroup.WithContext(ctx)
	if err := r.startComponents(ctx); err != nil {
		return nil, errors.Join(err, r.Stop())
	}
	return r, nil
}

// startComponents starts the components in the order in which they need each other.
func (r *Relay) startComponents(ctx context.Context) error {
	if err := os.MkdirAll(r.config.DataDir, 0o700); err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	if err := r.identity.load(); err != nil {
		return err
	}
	if err := r.serveHTTP(ctx); err != nil {
		return err
	}
	isReady := r.mirror.Advanced() // is closed with the first configuration
	r.running.Go(func() error {
		return lifecycle.NotifySystemd(ctx, isReady, "http://"+r.HTTPAddr().String()+"/healthz", r.log)
	})
	if err := r.joiner.enroll(ctx); err != nil {
		return err
	}
	if err := r.openConfigurations(); err != nil {
		return err
	}
	r.running.Go(func() error { return r.downstream.server.Run(ctx) })
	r.running.Go(func() error { return r.joiner.run(ctx) })
	r.running.Go(func() error { return r.renewCertificates(ctx) })
	r.running.Go(func() error { return r.report(ctx) })
	for _, l := range r.startedLinks() {
		r.running.Go(func() error { return l.run(ctx) })
	}
	return nil
}

// Wait returns when the relay has stopped: nil if it was asked to, else the reason.
func (r *Relay) Wait() error {
	err := r.running.Wait()
	r.cancel()
	r.upstream.close()
	return err
}

// Stop stops the relay and waits for it.
func (r *Relay) Stop() error {
	r.cancel()
	return r.Wait()
}

// XDSAddr is the first address for istiods without TLS, or nil.
func (r *Relay) XDSAddr() net.Addr { return r.downstream.server.Addr() }

// XDSTLSAddr is the address for istiods and relays over TLS, or nil.
func (r *Relay) XDSTLSAddr() net.Addr { return r.downstream.server.TLSAddr() }

// HTTPAddr is the address for health, metrics and status.
func (r *Relay) HTTPAddr() net.Addr { return r.http.Addr() }

func (r *Relay) startedLinks() []*link {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.links
}

// serveHTTP serves health, metrics and status until ctx ends.
func (r *Relay) serveHTTP(ctx context.Context) (err error) {
	if r.http, err = net.Listen("tcp", r.config.HTTPAddr); err != nil {
		return fmt.Errorf("listen for HTTP: %w", err)
	}
	r.log.Info("HTTP is served", "addr", r.http.Addr().String())
	srv := &http.Server{Handler: r.newHandler(r.registry), ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute, WriteTimeout: time.Minute, MaxHeaderBytes: 16 << 10}
	context.AfterFunc(ctx, func() { _ = srv.Close() }) // nobody waits for these answers
	r.running.Go(func() error {
		if err := srv.Serve(r.http); !errors.Is(err, http.ErrServerClosed) {
			return fmt.Errorf("serve HTTP: %w", err)
		}
		return nil
	})
	return nil
}

// openConfigurations prepares the link of each cluster, publishes its last known good
// configuration, and opens the addresses for istiods.
func (r *Relay) openConfigurations() error {
	served := []intent.Path{r.identity.current.Load().cluster}
	for _, name := range r.config.Clusters {
		if p := intent.ParseClusterName(name); !slices.Contains(served, p) {
			served = append(served, p)
		}
	}
	store, err := newServedClusters(served)
	if err != nil {
		return err
	}
	r.downstream = &downstream{relay: r, configurations: map[intent.Path]*configuration{}}
	var links []*link
	for _, cluster := range served {
		file, err := openLastKnownGood(r.config.DataDir, cluster)
		if err != nil {
			return err
		}
		log := r.log.With("cluster", cluster.ClusterName())
		c := &configuration{
			cluster: cluster, mirror: r.mirror, served: store, file: file, identity: r.identity,
			maxDeletions: r.config.MaxDeletions, metrics: r.metrics, log: log,
		}
		c.load()
		r.downstream.configurations[cluster] = c
		links = append(links, &link{
			upstream: r.upstream, configuration: c, needsRenewal: r.needsRenewal, log: log,
			status: &linkStatus{gauge: r.metrics.connected.WithLabelValues(cluster.ClusterName()), log: log, now: r.config.now},
		})
	}
	r.mu.Lock()
	r.links = links
	r.mu.Unlock()
	return r.downstream.listen(store)
}
