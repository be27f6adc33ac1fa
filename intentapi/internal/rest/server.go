// Package rest handles the steps that all requests of the REST API have in common.
//
// [Server.Serve] authenticates the caller, checks the roles, chooses the State to answer
// from, calls the route's handler, turns an error into a problem, and records metrics, a
// trace and one log line.
//
// Between authentication and the roles, admission.go applies the rate and concurrency limits
// of the caller.
package rest

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/state"
)

// Store is the replicated store.
type Store interface {
	pipeline.Store

	// Barrier waits until this node has everything that was committed before the
	// call.
	Barrier(context.Context) error
	// Changed returns a channel that is closed when State next changes.
	Changed() <-chan struct{}
	// Since returns the transactions after a revision, in order. It returns false if
	// it no longer has all of them.
	Since(intent.Revision) ([]state.Transaction, bool)
	// Ready returns nil once the State has everything that was committed before the
	// start, else the reason.
	Ready() error
	// Available returns nil while callers should use this node, else why they should
	// use another one: it is not ready, or can't take writes.
	Available() error
}

// Server serves the routes of the API.
type Server struct {
	Config
	document   *openapi.Document
	metrics    *metrics
	limiters   limiters
	serving    atomic.Bool               // the store has been ready
	caughtUpAt atomic.Pointer[time.Time] // this node has everything that was committed before; nil: unknown
}

// New returns a Server. Document says who may call the routes, and
// which parameters they take.
func New(config Config, document *openapi.Document) *Server {
	return &Server{
		Config: config, document: document, metrics: newMetrics(config.Registerer),
		limiters: limiters{rateLimit: config.RateLimit, byKey: map[limiterKey]*limiter{}, watchers: map[bool]int{}},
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
	ProjectView bool        // with ?project=, serves only that project's data, and so requires a role in that project instead
}

// Handler answers one request. Its error becomes a problem.
type Handler func(*Request) (*Response, error)

// Serve returns gin's handler of a route.
func (s *Server) Serve(route Route, handler Handler) gin.HandlerFunc {
	return func(c *gin.Context) {
		start := time.Now()
		r := &Request{server: s, Gin: c, received: c.Request, params: c.Params, query: c.Request.URL.Query(), Route: route, ID: requestID(c.GetHeader("X-Request-Id"))}
		defer r.leave()
		var endSpan func(status int, err error)
		r.Context, endSpan = s.startSpan(c.Request, route.Template)
		resp, err := r.handle(handler)
		if err != nil {
			resp = r.problemResponse(problem.From(err))
		}
		if streamErr := r.writeResponse(resp); err == nil {
			err = streamErr
		}
		endSpan(resp.Status, err)
		s.countRequest(r, resp.Status, time.Since(start))
		s.logRequest(r, resp.Status, time.Since(start), err)
	}
}

// Call runs one step of the gRPC call that arrived as req. The caller must pass the same checks as for a
// request to the route in the given project. Writes and errors are logged, and an error is a [problem.Problem].
func (s *Server) Call(req *http.Request, route Route, project string, step func(*Request) error) error {
	start := time.Now()
	r := &Request{server: s, received: req, params: gin.Params{{Key: "project", Value: project}}, Route: route, ID: requestID("")}
	defer r.leave()
	ctx, endSpan := s.startSpan(req, req.URL.Path)
	r.Context = ctx

	if _, err := r.handle(func(r *Request) (*Response, error) { return nil, step(r) }); err != nil {
		p := problem.From(err)
		endSpan(p.Status, err)
		s.logRequest(r, p.Status, time.Since(start), err)
		return p
	}
	endSpan(http.StatusOK, nil)
	if r.hasWritten {
		s.logRequest(r, http.StatusOK, time.Since(start), nil)
	}
	return nil
}
