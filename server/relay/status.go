package relay

import (
	"cmp"
	"encoding/json"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// linkStatus says whether a hub serves the relay, and since when.
type linkStatus struct {
	gauge prometheus.Gauge
	log   *slog.Logger
	now   func() time.Time

	mu          sync.Mutex // guards the rest
	isConnected bool
	since       time.Time
	reason      string // why the last stream ended
}

func (s *linkStatus) connected() {
	s.gauge.Set(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isConnected, s.since, s.reason = true, s.now(), ""
	s.log.Info("a hub serves the relay")
}

func (s *linkStatus) disconnected(err error) {
	s.gauge.Set(0)
	s.mu.Lock()
	defer s.mu.Unlock()
	if reason := reasonOf(err); s.isConnected || reason != s.reason { // each reason is logged once
		s.log.Warn("no hub serves the relay, and the cluster keeps its configuration", "reason", reason)
		s.reason = reason
	}
	if s.isConnected || s.since.IsZero() {
		s.since = s.now()
	}
	s.isConnected = false
}

// clusterStatus is a cluster's entry at /status.
type clusterStatus struct {
	Cluster     string    `json:"cluster"` // provider/cluster
	Connected   bool      `json:"connected"`
	Since       time.Time `json:"since,omitzero"`      // of Connected
	Reason      string    `json:"reason,omitempty"`    // why no hub serves the relay
	StoreID     string    `json:"storeId,omitempty"`   // of the hub's store
	Revision    uint64    `json:"revision"`            // of the configuration that the cluster has
	Resources   int       `json:"resources"`           // that the cluster has
	HeldBack    string    `json:"heldBack,omitempty"`  // why an update was refused
	Certificate time.Time `json:"certificateNotAfter"` // when the relay's certificate expires
}

func (r *Relay) clusterStatus(l *link) clusterStatus {
	out := clusterStatus{Cluster: l.configuration.cluster.ClusterName(), Certificate: r.identity.current.Load().certificate.NotAfter}
	l.status.mu.Lock()
	out.Connected, out.Since, out.Reason = l.status.isConnected, l.status.since, l.status.reason
	l.status.mu.Unlock()
	c := l.configuration
	c.mu.Lock()
	defer c.mu.Unlock()
	if out.HeldBack = c.heldBack; c.current != nil {
		out.StoreID, out.Revision, out.Resources = c.current.checkpoint.StoreId, c.current.checkpoint.Revision, c.current.snap.Len()
	}
	return out
}

// unreadyReason says why the relay has no configuration.
func (r *Relay) unreadyReason() string {
	var reasons []string
	if err := r.joiner.lastFailure(); err != nil {
		reasons = append(reasons, err.Error())
	}
	if links := r.startedLinks(); len(links) > 0 {
		own := r.clusterStatus(links[0])
		if own.HeldBack != "" {
			reasons = append(reasons, own.HeldBack)
		}
		if own.Reason != "" {
			reasons = append(reasons, "no hub serves the relay: "+own.Reason)
		}
	}
	return cmp.Or(strings.Join(reasons, "; "), "a hub has to answer first")
}

// newHandler returns the HTTP interface: /healthz, /readyz, /status and /metrics.
func (r *Relay) newHandler(gatherer prometheus.Gatherer) http.Handler {
	mux := http.NewServeMux()
	answer := func(w http.ResponseWriter, status int, body any) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(body) // the client has gone
	}
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		answer(w, http.StatusOK, map[string]string{"status": "alive"})
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if !r.mirror.IsReady() {
			answer(w, http.StatusServiceUnavailable, map[string]string{"status": "not ready", "detail": "there is no configuration yet: " + r.unreadyReason()})
			return
		}
		answer(w, http.StatusOK, map[string]string{"status": "ready"})
	})
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		clusters := []clusterStatus{}
		for _, l := range r.startedLinks() {
			clusters = append(clusters, r.clusterStatus(l))
		}
		answer(w, http.StatusOK, map[string]any{"clusters": clusters})
	})
	mux.Handle("GET /metrics", promhttp.HandlerFor(gatherer, promhttp.HandlerOpts{}))
	return mux
}
