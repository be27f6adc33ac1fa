package rest

import (
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/internal/access"
)

// Config configures a Server. All fields are required, except Access, LocalHostOnly and
// RateLimit.
type Config struct {
	Store      Store
	Registerer prometheus.Registerer
	Logger     *slog.Logger
	Now        func() time.Time

	// Access authenticates callers. Without it, everybody may do everything.
	Access *access.Authenticator
	// LocalHostOnly refuses requests for other hosts than localhost or an IP address.
	// Set it when Access is nil: otherwise a web page could make its own host name
	// point to this server (DNS rebinding), and act for whoever opens the page.
	LocalHostOnly bool
	RateLimit     int // requests per second of one tenant or other caller; 0: no limit

	MaxBody         int64         // bytes of a request body
	MaxWatchers     int           // requests of all tenants that stay open at the same time; other callers have as many
	QueueTimeout    time.Duration // how long a tenant's request waits for the concurrency limit
	TenantTimeout   time.Duration // how long a tenant's request may work, unless it is a watch
	MaxRoleAge      time.Duration // how long a caller that has lost a role may still read
	RevisionTimeout time.Duration // how long a request waits for minRevision
	WriteTimeout    time.Duration // for a client to take, or send, the next part of a long body
}

// DefaultConfig returns a Config with a clock and limits.
func DefaultConfig() Config {
	return Config{
		Now:             time.Now,
		RateLimit:       5000,
		MaxBody:         1 << 20,
		MaxWatchers:     4096,
		QueueTimeout:    15 * time.Second,
		TenantTimeout:   time.Minute,
		MaxRoleAge:      10 * time.Second,
		RevisionTimeout: 10 * time.Second,
		WriteTimeout:    30 * time.Second,
	}
}
