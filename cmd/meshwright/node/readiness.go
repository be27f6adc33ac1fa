package node

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/internal/backoff"
)

// watchReadiness closes n.ready as soon as /readyz reports that the node is ready, which triggers the
// notifications to systemd and orchestrators.
func (n *Node) watchReadiness(ctx context.Context) error {
	start := time.Now()
	for !n.api.IsReady() {
		if !backoff.Sleep(ctx, 50*time.Millisecond) {
			return nil
		}
	}
	n.log.Info("node is ready", "after", time.Since(start).String())
	close(n.ready)
	return nil
}

// registerReadiness registers the metric that reports whether the node is ready.
func (n *Node) registerReadiness() {
	n.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "meshwright_node_ready",
		Help: "1 if /readyz reports that this node is ready, otherwise 0.",
	}, func() float64 {
		if n.api.IsReady() {
			return 1
		}
		return 0
	}))
}

// healthURL returns the URL of the REST API's health check.
func (n *Node) healthURL() string {
	if n.config.RESTCert != "" {
		return "https://" + n.RESTAddr() + "/healthz"
	}
	return "http://" + n.RESTAddr() + "/healthz"
}
