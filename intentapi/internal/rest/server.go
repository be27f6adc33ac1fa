// Package rest does what all requests of the REST API have in common.
//
// [Server.Serve] authenticates the caller, checks the roles, chooses the Set to answer
// from, calls the route's handler, turns an error into a problem, and records metrics, a
// trace and one log line.
package rest

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/problem"
)

// Store is the replicated store.
type Store interface {
	// Set returns this node's current Set.
	Set() *intent.Set
	// Propose returns the result of a command once it is committed, and applied on
	// this node. An *[intent.Error] says that the command was refused, and an error
	// that wraps one of package intent says what is known of its outcome. After any
	// other error the outcome is unknown.
	Propose(context.Context, intent.Command) (intent.Result, error)
	// Barrier waits until this node has everything that was committed before the
	// call.
	Barrier(context.Context) error
	// Changed returns a channel that is closed when Set next changes.
	Changed() <-chan struct{}
	// Since returns the transactions after a revision, in order. It returns false if
	// it no longer has all of them.
	Since(intent.Revision) ([]intent.Transaction, bool)
	// Ready returns nil once the Set has everything that was committed before the
	// start, else what is missing.
	Ready() error
	// Available returns nil while callers should use this node, else why they should
	// use another one: it is not ready, or can't take writes.
	Available() error
}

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
	RateLimit     int // requests per second of one caller; 0: no limit

	MaxBody         int64         // bytes of a request body
	MaxWatchers     int           // requests that stay open at the same time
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
		MaxRoleAge:      10 * time.Second,
		RevisionTimeout: 10 * time.Second,
		WriteTimeout:    30 * time.Second,
	}
}

// Validate returns an error that names the first field that is missing or out of range.
func (c Config) Validate() error {
	return CheckFields([]RequiredField{
		{"Store", c.Store != nil},
		{"Registerer", c.Registerer != nil},
		{"Logger", c.Logger != nil},
		{"Now", c.Now != nil},
		{"RateLimit", c.RateLimit >= 0},
		{"MaxBody", c.MaxBody > 0},
		{"MaxWatchers", c.MaxWatchers > 0},
		{"MaxRoleAge", c.MaxRoleAge > 0},
		{"RevisionTimeout", c.RevisionTimeout > 0},
		{"WriteTimeout", c.WriteTimeout > 0},
	})
}

// RequiredField is a field of a configuration.
type RequiredField struct {
	Name    string
	IsValid bool
}

// CheckFields returns an error that names the first field that is not valid.
func CheckFields(fields []RequiredField) error {
	for _, f := range fields {
		if !f.IsValid {
			return fmt.Errorf("intentapi config: %s is missing or not positive", f.Name)
		}
	}
	return nil
}

// Server serves the routes of the API.
type Server struct {
	Config
	document    *openapi.Document
	metrics     *metrics
	rateLimiter *rateLimiter
	serving     atomic.Bool               // the store has been ready
	watchers    atomic.Int64              // requests that stay open
	caughtUpAt  atomic.Pointer[time.Time] // this node has everything that was committed before; nil: unknown
}

// New returns a Server for a valid Config. Document says who may call the routes, and
// which parameters they take.
func New(config Config, document *openapi.Document) *Server {
	return &Server{
		Config: config, document: document, metrics: newMetrics(config.Registerer),
		rateLimiter: newRateLimiter(config.RateLimit, config.Now),
	}
}

// Route is one operation of the OpenAPI document.
type Route struct {
	Method      string
	Template    string      // of the path, with {names}
	Kind        intent.Kind // of the objects at the path, if it has any
	BeforeReady bool        // is served before the store is ready
	Public      bool        // is served without authentication
	Stream      bool        // never ends, so there is no HEAD
	WithFile    bool        // takes a form with the body and a file, as EMCO's clients send it, and ignores the file
	BasicAuth   bool        // takes a token as a password, too: Helm and registry clients can send nothing else
}

// Handler answers one request. Its error becomes a problem.
type Handler func(*Request) (*Response, error)

// Request is one request, as its handler sees it.
type Request struct {
	Context     context.Context
	Gin         *gin.Context
	Route       Route
	ID          string
	Caller      *access.Identity // nil before the caller is authenticated
	Set         *intent.Set      // that the request is answered from
	IsLongLived bool             // a watch or the like: left out of the latency histogram

	server   *Server
	required []intent.RoleRequirement // the roles that the request takes

	// What the audit log needs to know of a write.
	hasWritten      bool            // it changed something, or may have
	written         []intent.Op     // the operations, if it changed objects
	writtenRevision intent.Revision // 0: unknown, or the change has no revision
}

// Serve returns gin's handler of a route.
func (s *Server) Serve(route Route, handler Handler) gin.HandlerFunc {
	return func(c *gin.Context) {
		start := time.Now()
		r := &Request{server: s, Gin: c, Route: route, ID: requestID(c.GetHeader("X-Request-Id"))}
		var endSpan func(status int, err error)
		r.Context, endSpan = s.startSpan(c.Request, route)
		resp, err := r.handle(handler)
		if err != nil {
			resp = r.problemResponse(problem.From(err))
		}
		if streamErr := r.writeResponse(resp); err == nil {
			err = streamErr
		}
		endSpan(resp.Status, err)
		s.recordRequest(r, resp.Status, time.Since(start), err)
	}
}
