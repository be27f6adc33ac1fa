package intentapi

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"net/http"
	"net/url"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/expiry"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/bundle"
)

// DNSNames reports on the external names that the hub publishes in DNS.
type DNSNames interface {
	// Status returns the state of each of names that the hub publishes.
	Status(ctx context.Context, st *state.State, names []string) []response.DNSName
}

// Config configures the API. All fields are required unless they are documented as optional or may be nil.
type Config struct {
	rest.Config
	Snapshots *snapshot.Cache
	Delivery  *delivery.Observer
	Backups   Backups
	Members   Members
	DNSNames  DNSNames            // nil if the hub publishes no names
	Member    string              // the name of this node
	Metrics   prometheus.Gatherer // for /metrics
	LogLevel  *slog.LevelVar      // the level of all of this node's loggers; admins may change it

	// Expiry has the deadlines of the certificates that the node holds or trusts. It may be nil.
	Expiry *expiry.Monitor

	// Orchestrators returns the status of this node's reports to orchestrators. It may be nil.
	Orchestrators func() []response.OrchestratorStatus

	// AgentHubs lists the addresses at which agents reach the nodes. It is nil if they are unknown.
	AgentHubs []string

	// XDSAddr is the HOST:PORT on which this node serves istiods without TLS, or "".
	XDSAddr string

	// HasSuccessor reports whether an agent has recently reported that this store was replaced by another
	// store. It may be nil.
	HasSuccessor func() bool

	// IsStoreEncrypted reports whether all members of the store encrypt their files and backups.
	IsStoreEncrypted func() bool

	// SigningKey signs bundles. If it is nil, bundles are not signed.
	SigningKey ed25519.PrivateKey

	HasPrometheus       bool // rollouts can use metrics
	WarnUnencryptedKeys bool // warn when a private key is written, unless the store is encrypted

	MaxBackup         int64         // maximum size of a backup to restore, in bytes
	HoldTimeout       time.Duration // how long a long poll (watch=true or wait) stays open
	KeepAliveInterval time.Duration // interval between keep-alive comments in an idle event stream
	FleetInterval     time.Duration // interval between the events of a fleet watch
}

// DefaultConfig returns a Config with the default clock and limits.
func DefaultConfig() Config {
	return Config{
		Config:            rest.DefaultConfig(),
		LogLevel:          new(slog.LevelVar),
		IsStoreEncrypted:  func() bool { return false },
		MaxBackup:         4 << 30,
		HoldTimeout:       55 * time.Second,
		KeepAliveInterval: 15 * time.Second,
		FleetInterval:     time.Second,
	}
}

// API serves the REST API. It implements http.Handler.
type API struct {
	Config
	contract    *openapi.Document
	server      *rest.Server
	writes      *pipeline.Pipeline
	engine      *gin.Engine
	templates   []string // of all routes, sorted
	bundles     *bundle.Cache
	bundleQueue *semaphore.Weighted // see [awaitBundleTurn]
	restoring   atomic.Bool         // a restore is running
	staticFiles sync.Map            // an http.Handler for each path; see [staticFile]
	fleet       fleetFeed
}

// New returns an API.
func New(config Config) (*API, error) {
	doc, err := openapi.Load()
	if err != nil {
		return nil, err
	}
	a := &API{
		Config: config, contract: doc, server: rest.New(config.Config, doc),
		bundles: bundle.NewCache(config.SigningKey), bundleQueue: semaphore.NewWeighted(int64(runtime.GOMAXPROCS(0))),
	}
	warnUnencrypted := func() bool { return config.WarnUnencryptedKeys && !config.IsStoreEncrypted() }
	a.writes = &pipeline.Pipeline{
		Store: config.Store, Now: config.Now, HasSuccessor: config.HasSuccessor, WarnUnencryptedKeys: warnUnencrypted,
		IsInUse: a.isClusterInUse, Connections: config.Delivery.Connections,
	}
	a.engine = a.newEngine()
	return a, nil
}

// ServeHTTP serves one request. Path aliases are replaced before the route is chosen.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if canonical := emco.CanonicalURL(r.URL.EscapedPath()); canonical != "" {
		u := *r.URL
		u.RawPath = canonical
		u.Path, _ = url.PathUnescape(canonical) // can't fail: net/http has already unescaped the path once
		clone := *r
		clone.URL = &u
		r = &clone
	}
	a.engine.ServeHTTP(w, r)
}

// newEngine registers the routes with gin.
func (a *API) newEngine() *gin.Engine {
	gin.SetMode(gin.ReleaseMode)
	e := gin.New()
	e.UseRawPath = true
	e.UnescapePathValues = true
	e.RedirectTrailingSlash = false
	e.HandleMethodNotAllowed = true
	for _, r := range routes() {
		a.templates = append(a.templates, r.Template)
		e.Handle(r.Method, ginPath(r.Template), a.serve(r))
		if r.Method == http.MethodGet && !r.Stream {
			e.HEAD(ginPath(r.Template), a.serve(r))
		}
	}
	a.templates = slices.Compact(slices.Sorted(slices.Values(a.templates)))

	unknown := rest.Route{Template: "unknown", BeforeReady: true, Public: true}
	e.NoRoute(a.serve(route{unknown, rejectPath}))
	e.NoMethod(a.serve(route{unknown, rejectMethod}))
	return e
}
