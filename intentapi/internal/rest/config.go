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

	// Access authenticates callers. If it is nil, every caller has full access.
	Access *access.Authenticator
	// LocalHostOnly rejects requests whose Host is not localhost or an IP address. Set it when Access is nil.
	// Otherwise a web page could point its own host name at this node (DNS rebinding), and act on behalf of
	// whoever opens the page.
	LocalHostOnly bool
	RateLimit     int // requests per second for one tenant or other caller; 0 means no limit

	MaxBody         int64         // maximum size of a request body, in bytes
	MaxPage         int           // maximum number of items on one page of a list
	MaxWatchers     int           // maximum concurrent watches of all tenants combined; non-tenants have a separate limit of the same size
	MaxInstallers   int           // like MaxWatchers, for the long polls of bundles
	QueueTimeout    time.Duration // how long a tenant's request waits for the concurrency limit
	TenantTimeout   time.Duration // how long a tenant's request may run, unless it is a watch
	MaxRoleAge      time.Duration // how long a caller that has lost a role may still read
	RevisionTimeout time.Duration // how long a request waits for minRevision
	WriteTimeout    time.Duration // how long a client may take to read or send the next part of a long body
}

// DefaultConfig returns a Config with the default clock and limits.
func DefaultConfig() Config {
	return Config{
		Now:             time.Now,
		RateLimit:       5000,
		MaxBody:         1 << 20,
		MaxPage:         1000,
		MaxWatchers:     4096,
		MaxInstallers:   20_000,
		QueueTimeout:    15 * time.Second,
		TenantTimeout:   time.Minute,
		MaxRoleAge:      10 * time.Second,
		RevisionTimeout: 10 * time.Second,
		WriteTimeout:    30 * time.Second,
	}
}
