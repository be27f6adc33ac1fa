package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/clusters/dnsupdate"
	"github.com/meshwright/meshwright/clusters/rollout"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/lifecycle"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/snapshot"
)

// startComponents starts the components in the order in which they need each other.
// Each registers with onStop how it stops.
func (n *Node) startComponents(ctx context.Context) error {
	for _, start := range []func(context.Context) error{
		n.startTracing,
		n.openStore,
		n.listenPprof,
		n.newSnapshots,
		n.newTracker,
		n.newDNSUpdater,
		n.newGenerators,
		n.newDelivery,
		n.newAuthenticator,
		n.newEnrollment,
		n.listenXDS,
		n.newReporter,
		n.listenREST,
		n.runComponents,
	} {
		if err := start(ctx); err != nil {
			return err
		}
	}
	n.log.Info("node started", "rest", n.RESTAddr(), "xds", n.XDSAddr(), "xds_tls", n.XDSTLSAddr(), "data_dir", n.config.DataDir)
	return nil
}

func newRegistry() *prometheus.Registry {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return registry
}

// componentLogger returns the logger of a component.
func (n *Node) componentLogger(name string) *slog.Logger { return n.logger.With("component", name) }

func (n *Node) openStore(context.Context) error {
	c, log := n.config, n.componentLogger("raftstore")
	settings, err := c.settings()
	if err != nil {
		return err
	}
	rc := raftstore.DefaultConfig()
	rc.Dir, rc.Addr, rc.Settings, rc.Logger, rc.Registerer = c.DataDir, c.RaftAddr, settings, log, n.registry
	rc.Advertise, rc.Join, rc.BootstrapExpect, rc.ReadReplica = c.AdvertiseAddr, splitList(c.Join), c.BootstrapExpect, c.ReadReplica
	rc.Replace, rc.EncryptionKeyFile = c.Replace, c.EncryptionKeyFile
	if c.RaftCert != "" {
		files, err := access.NewCertificateReloader(access.CertificateConfig{
			Listener: "raft", CertFile: c.RaftCert, KeyFile: c.RaftKey, ClientCAFile: c.RaftCA,
			ClientAuth: tls.RequireAnyClientCert, Logger: log, Registerer: n.registry,
		})
		if err != nil {
			return err
		}
		rc.TLS = files.CurrentConfig
	}
	if n.store, err = raftstore.Open(rc); err != nil {
		return err
	}
	n.onStop(func(context.Context) error { return n.store.Close() })
	return nil
}

func (n *Node) newSnapshots(context.Context) error {
	sc := snapshot.DefaultConfig()
	sc.Source, sc.Logger, sc.Registerer = n.store, n.componentLogger("snapshot"), n.registry
	sc.DebounceAfter, sc.DebounceMax = n.config.DebounceAfter, n.config.DebounceMax
	n.snapshots = snapshot.New(sc)
	return nil
}

func (n *Node) newTracker(context.Context) error {
	n.tracker = clusters.NewTracker(clusters.TrackerConfig{Store: n.store, Member: n.store.Address()})
	raftstore.HandleQuery(n.store, clustersTopic, n.tracker.Report) // see Reports
	return nil
}

func (n *Node) newDelivery(context.Context) error {
	n.delivery = &delivery.Observer{
		Snapshots: n.snapshots, Tracker: n.tracker, OtherMembers: n, Generators: n, Now: time.Now, BuildTimeout: 10 * time.Second,
	}
	return n.registry.Register(delivery.NewCollector(n.delivery, n.store))
}

// newDNSUpdater creates the DNS updater. Without settings it publishes none,
// and says so in the status of an intent that needs it.
func (n *Node) newDNSUpdater(context.Context) error {
	dc := dnsupdate.Config{Store: n.store, Logger: n.componentLogger("dnsupdate"), Registerer: n.registry}
	if file := n.config.DNSConfigFile; file != "" {
		var err error
		if dc.Settings, err = dnsupdate.ReadSettings(file); err != nil {
			return fmt.Errorf("--dns-config: %w", err)
		}
	}
	dc.AskMembers = func(ctx context.Context, names []string) []dnsupdate.Report {
		reports, _ := raftstore.QueryMembers[dnsupdate.Report](ctx, n.store, dnsTopic, names)
		return reports
	}
	n.dns = dnsupdate.New(dc)
	raftstore.HandleQuery(n.store, dnsTopic, n.dns.Report)
	return nil
}

// newAuthenticator creates the authenticator. Relays have credentials even if nobody needs
// any.
func (n *Node) newAuthenticator(context.Context) error {
	c := n.config
	ac := c.access()
	ac.Logger, ac.Now = n.componentLogger("access"), time.Now
	if c.requiresRESTCredentials() || c.requiresXDSCredentials() {
		ac.Logger.Info("callers need credentials", "rest", c.requiresRESTCredentials(), "edges", c.requiresXDSCredentials(), "issuers", ac.Issuers, "admins", ac.Admins)
	}
	var err error
	n.authenticator, err = access.New(ac)
	return err
}

func (n *Node) listenXDS(context.Context) error {
	c := n.config
	resolver, err := clusters.NewResolver(n.store, c.DefaultCluster)
	if err != nil {
		return err
	}
	sc := server.DefaultConfig()
	sc.Snapshots, sc.Store, sc.Resolver, sc.Tracker = n.snapshots, n.store, resolver, n.tracker
	sc.Logger, sc.Registerer = n.componentLogger("xds"), n.registry
	sc.XDSAddrs, sc.TLSAddr = splitList(c.XDSAddr), c.XDSTLSAddr
	sc.CertFile, sc.KeyFile, sc.ClientCAFile = c.XDSCert, c.XDSKey, c.XDSClientCA
	sc.Authenticator, sc.RequireCredentials = n.authenticator, c.requiresXDSCredentials()
	sc.MaxStreams, sc.MaxConnections = c.MaxStreams, c.MaxStreams+sc.MaxConnections-sc.MaxStreams
	n.serveRelays(&sc)
	if n.xds, err = server.New(sc); err != nil {
		return err
	}
	if err := n.xds.Listen(); err != nil {
		return err
	}
	n.onStop(func(context.Context) error { n.xds.Close(); return nil }) // if a later component fails to start, the server never runs
	return nil
}

// runComponents runs the components that have work of their own.
func (n *Node) runComponents(ctx context.Context) error {
	rollouts, err := rollout.NewController(rollout.Config{
		Store: n.store, Delivery: n.delivery, PrometheusURL: n.config.PrometheusURL,
		Logger: n.componentLogger("rollout"), Registerer: n.registry,
	})
	if err != nil {
		return fmt.Errorf("--prometheus-url: %w", err)
	}
	n.runWhileLeader(ctx, "rollout", rollouts.Run)
	n.run(ctx, "snapshot", n.snapshots.Run)
	n.run(ctx, "xds", n.xds.Run)
	n.run(ctx, "acknowledgments", n.recordAcknowledgments)
	n.runWhileLeader(ctx, "dnsupdate", n.dns.Run)
	n.runWhileLeader(ctx, "generators", n.generators.Run)
	if c := n.config; c.BackupDir != "" {
		schedule := raftstore.BackupSchedule{Dir: c.BackupDir, Interval: c.BackupInterval, Keep: c.BackupKeep}
		n.run(ctx, "backups", func(ctx context.Context) error { return n.store.RunBackups(ctx, schedule) })
	}
	n.run(ctx, "raftstore", n.watchStore)
	n.run(ctx, "readiness", n.watchReadiness)
	n.run(ctx, "systemd", func(ctx context.Context) error {
		return lifecycle.NotifySystemd(ctx, n.ready, n.healthURL(), n.log)
	})
	n.run(ctx, "orchestrator", func(ctx context.Context) error { return n.reporter.Run(ctx, n.ready) })
	return nil
}

// watchStore returns when the store has failed. If this member was removed, the node
// stops without an error, so that whoever supervises it need not start it again.
func (n *Node) watchStore(ctx context.Context) error {
	select {
	case err := <-n.store.Failed():
		if errors.Is(err, raftstore.ErrRemoved) {
			n.log.Warn("node stops: it was removed from its store")
			n.cancel()
			return nil
		}
		return err
	case <-ctx.Done():
		return nil
	}
}
