package node

import (
	"context"
	"fmt"

	"github.com/meshwright/meshwright/clusters/controllers/deadlines"
	"github.com/meshwright/meshwright/clusters/controllers/draining"
	"github.com/meshwright/meshwright/clusters/controllers/rollout"
	"github.com/meshwright/meshwright/intentapi/emco/contextupdate"
	"github.com/meshwright/meshwright/internal/lifecycle"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/snapshot"
)

// startComponents starts the components in dependency order. Each component registers its shutdown function
// with onStop.
func (n *Node) startComponents(ctx context.Context) error {
	if err := n.startTracing(ctx); err != nil {
		return err
	}
	if err := n.openStore(); err != nil {
		return err
	}

	n.initSnapshots()
	n.initTracker()
	n.initGenerators()
	n.initEnrollment()
	for _, start := range []func() error{
		n.listenPprof,
		n.initDNSUpdater,
		n.initDelivery,
		n.initAuthenticator,
		n.listenXDS,
		n.initReporter,
		n.listenREST,
	} {
		if err := start(); err != nil {
			return err
		}
	}
	if err := n.runComponents(ctx); err != nil {
		return err
	}
	n.log.Info("node started", "rest", n.RESTAddr(), "xds", n.XDSAddr(), "xds_tls", n.XDSTLSAddr(), "data_dir", n.config.DataDir)
	return nil
}

func (n *Node) initSnapshots() {
	sc := snapshot.DefaultConfig()
	sc.Source = n.store
	sc.Logger = n.componentLogger("snapshot")
	sc.Registerer = n.registry
	sc.DebounceAfter = n.config.DebounceAfter
	sc.DebounceMax = n.config.DebounceMax
	n.snapshots = snapshot.New(sc)
}

// runComponents starts the components that run in the background.
func (n *Node) runComponents(ctx context.Context) error {
	rollouts, err := rollout.NewController(rollout.Config{
		Store: n.store, Delivery: n.delivery, PrometheusURL: n.config.PrometheusURL,
		Logger: n.componentLogger("rollout"), Registerer: n.registry,
	})
	if err != nil {
		return fmt.Errorf("--prometheus-url: %w", err)
	}
	n.runWhileLeader(ctx, "rollout", rollouts.Run)
	n.runWhileLeader(ctx, "draining", draining.NewController(draining.Config{
		Store: n.store, Delivery: n.delivery, Logger: n.componentLogger("draining"), Delay: acknowledgmentInterval,
	}).Run)
	ends := &deadlines.Controller{Store: n.store, Now: n.store.Now, Logger: n.componentLogger("deadlines")}
	n.runWhileLeader(ctx, "deadlines", ends.Run)
	n.run(ctx, "snapshot", n.snapshots.Run)
	n.run(ctx, "xds", n.xds.Run)
	n.run(ctx, "acknowledgments", n.recordAcknowledgments)
	n.runWhileLeader(ctx, "health", func(ctx context.Context) error {
		n.delivery.LogErrors(ctx, n.store, n.componentLogger("health"))
		return nil
	})
	n.runWhileLeader(ctx, "dnsupdate", n.dns.Run)
	n.runWhileLeader(ctx, "generators", n.generators.Run)
	n.runWhileLeader(ctx, "jwks", n.newJWKSUpdater().Run)
	if c := n.config; c.EMCOEtcd != "" {
		placements := &contextupdate.Reconciler{Store: n.store, Now: n.store.Now, Etcd: c.emcoEtcd(), Logger: n.componentLogger("emco")}
		n.runWhileLeader(ctx, "emco", placements.Run)
	}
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

// Topics for queries between members.
const (
	clustersTopic   = "clusters"
	dnsTopic        = "dns"
	generatorsTopic = "generators"
)
