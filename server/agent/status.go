package agent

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
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/server"
)

// linkStatus records whether the agent is connected to the hub, and since when.
type linkStatus struct {
	gauge prometheus.Gauge
	log   *slog.Logger
	now   func() time.Time

	mu          sync.Mutex // guards the rest
	isConnected bool
	since       time.Time
	reason      string // why the last stream ended
	rejection   string // the same reason, if a node accepted the certificate but refused the stream
}

func (s *linkStatus) connected() {
	s.gauge.Set(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isConnected = true
	s.since = s.now()
	s.reason = ""
	s.rejection = ""
	s.log.Info("connected to the hub")
}

func (s *linkStatus) disconnected(err error) {
	s.gauge.Set(0)
	s.mu.Lock()
	defer s.mu.Unlock()
	if reason := reasonOf(err); s.isConnected || reason != s.reason { // each reason is logged once
		s.log.Warn("not connected to the hub, so the cluster keeps its current configuration", "reason", reason)
		s.reason = reason
	}
	if s.isConnected || s.since.IsZero() {
		s.since = s.now()
	}
	s.isConnected = false
	if code := status.Code(err); code == codes.FailedPrecondition || code == codes.ResourceExhausted {
		s.rejection = s.reason
	}
}

// lastRejection returns why a node refused the stream, or "" if none has since the agent was last connected.
func (s *linkStatus) lastRejection() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rejection
}

// clusterStatus is the response of /status.
type clusterStatus struct {
	Cluster     string    `json:"cluster"` // provider/cluster
	Connected   bool      `json:"connected"`
	Since       time.Time `json:"since,omitzero"`               // when Connected last changed
	Reason      string    `json:"reason,omitempty"`             // why the agent is not connected to the hub
	Timeline    string    `json:"timeline,omitempty"`           // the timeline of Revision
	Revision    uint64    `json:"revision"`                     // the revision of the cluster's configuration
	Resources   int       `json:"resources"`                    // the number of resources in that configuration
	PauseReason string    `json:"pauseReason,omitempty"`        // why the last update was not applied
	Certificate time.Time `json:"certificateNotAfter,omitzero"` // when the agent's certificate expires

	Authorities []string `json:"authorities,omitempty"` // the key fingerprints of the hub's agent CAs, as at the end of a join token

	MissingSecrets string `json:"missingSecrets,omitempty"` // why the agent can't apply the cluster's Secrets

	PausedUpdate *intent.PausedUpdate `json:"pausedUpdate,omitempty"` // what the paused update would change
}

func (a *Agent) clusterStatus(l *link) clusterStatus {
	id := a.identity.current.Load()
	out := clusterStatus{
		Cluster:     l.configuration.cluster.ClusterName(),
		Certificate: id.certificate.NotAfter,
		Authorities: access.KeyFingerprints(id.cas),
	}
	l.status.mu.Lock()
	out.Connected = l.status.isConnected
	out.Since = l.status.since
	out.Reason = l.status.reason
	l.status.mu.Unlock()
	c := l.configuration
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.paused != nil {
		out.PausedUpdate = server.NewPausedUpdate(c.paused.update)
	}
	out.PauseReason = c.pauseReason
	if c.current != nil {
		out.Timeline = c.position.Timeline.ID
		out.Revision = c.current.checkpoint.Revision
		out.Resources = c.current.snap.Len()
		if c.takesSecrets {
			out.MissingSecrets = errorText(c.current.missingSecrets())
		}
	}
	return out
}

// unreadyReason says why the agent has no configuration.
func (a *Agent) unreadyReason() string {
	var reasons []string
	if err := a.joiner.lastFailure(); err != nil {
		reasons = append(reasons, err.Error())
	}
	if l := a.link.Load(); l != nil {
		own := a.clusterStatus(l)
		if own.PauseReason != "" {
			reasons = append(reasons, own.PauseReason)
		}
		if own.Reason != "" {
			reasons = append(reasons, "not connected to the hub: "+own.Reason)
		}
	}
	return cmp.Or(strings.Join(reasons, "; "), "waiting for a response from the hub")
}

// newHandler returns the HTTP interface: /healthz, /readyz, /status and /metrics.
func (a *Agent) newHandler(gatherer prometheus.Gatherer) http.Handler {
	mux := http.NewServeMux()
	answer := func(w http.ResponseWriter, status int, body any) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(body) // fails only if the client has disconnected
	}
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		answer(w, http.StatusOK, map[string]string{"status": "alive"})
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if !a.mirror.IsReady() {
			answer(w, http.StatusServiceUnavailable, map[string]string{
				"status": "not ready",
				"detail": "the agent has no configuration yet: " + a.unreadyReason(),
			})
			return
		}
		answer(w, http.StatusOK, map[string]string{"status": "ready"})
	})
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		var current clusterStatus
		if l := a.link.Load(); l != nil {
			current = a.clusterStatus(l)
		}
		answer(w, http.StatusOK, current)
	})
	mux.Handle("GET /metrics", promhttp.HandlerFor(gatherer, promhttp.HandlerOpts{}))
	return mux
}
