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
	"github.com/meshwright/meshwright/server"
)

// linkStatus says whether a hub serves the agent, and since when.
type linkStatus struct {
	gauge prometheus.Gauge
	log   *slog.Logger
	now   func() time.Time

	mu          sync.Mutex // guards the rest
	isConnected bool
	since       time.Time
	reason      string // why the last stream ended
	rejection   string // the same, if a hub that accepts the certificate has refused it
}

func (s *linkStatus) connected() {
	s.gauge.Set(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isConnected, s.since, s.reason, s.rejection = true, s.now(), "", ""
	s.log.Info("a hub serves the agent")
}

func (s *linkStatus) disconnected(err error) {
	s.gauge.Set(0)
	s.mu.Lock()
	defer s.mu.Unlock()
	if reason := reasonOf(err); s.isConnected || reason != s.reason { // each reason is logged once
		s.log.Warn("no hub serves the agent, and the cluster keeps its configuration", "reason", reason)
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

// lastRejection returns why a hub has refused the stream since one last served it, or "".
func (s *linkStatus) lastRejection() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rejection
}

// clusterStatus is the response of /status.
type clusterStatus struct {
	Cluster     string    `json:"cluster"` // provider/cluster
	Connected   bool      `json:"connected"`
	Since       time.Time `json:"since,omitzero"`               // of Connected
	Reason      string    `json:"reason,omitempty"`             // why no hub serves the agent
	Timeline    string    `json:"timeline,omitempty"`           // of the revision
	Revision    uint64    `json:"revision"`                     // of the configuration that the cluster has
	Resources   int       `json:"resources"`                    // that the cluster has
	HeldBack    string    `json:"heldBack,omitempty"`           // why an update was refused
	Certificate time.Time `json:"certificateNotAfter,omitzero"` // when the agent's certificate expires

	MissingSecrets string `json:"missingSecrets,omitempty"` // why the agent can't apply the cluster's Secrets

	Hold *intent.Hold `json:"hold,omitempty"` // what the held update would change
}

func (a *Agent) clusterStatus(l *link) clusterStatus {
	out := clusterStatus{Cluster: l.configuration.cluster.ClusterName(), Certificate: a.identity.current.Load().certificate.NotAfter}
	l.status.mu.Lock()
	out.Connected, out.Since, out.Reason = l.status.isConnected, l.status.since, l.status.reason
	l.status.mu.Unlock()
	c := l.configuration
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.held != nil {
		out.Hold = server.NewHold(c.held.hold)
	}
	if out.HeldBack = c.heldBack; c.current != nil {
		out.Timeline, out.Revision, out.Resources = c.position.Timeline.ID, c.current.checkpoint.Revision, c.current.snap.Len()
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
		if own.HeldBack != "" {
			reasons = append(reasons, own.HeldBack)
		}
		if own.Reason != "" {
			reasons = append(reasons, "no hub serves the agent: "+own.Reason)
		}
	}
	return cmp.Or(strings.Join(reasons, "; "), "a hub has to answer first")
}

// newHandler returns the HTTP interface: /healthz, /readyz, /status and /metrics.
func (a *Agent) newHandler(gatherer prometheus.Gatherer) http.Handler {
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
		if !a.mirror.IsReady() {
			answer(w, http.StatusServiceUnavailable, map[string]string{"status": "not ready", "detail": "there is no configuration yet: " + a.unreadyReason()})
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
