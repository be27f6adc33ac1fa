package rest

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"runtime/debug"
	"strings"

	"github.com/gin-gonic/gin"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/state"
)

// Request is one request, as its handler sees it.
type Request struct {
	Context     context.Context
	Gin         *gin.Context // nil in [Server.Call]
	Route       Route
	ID          string
	Caller      *access.Identity // nil before the caller is authenticated
	State       *state.State     // the State that the request is served from
	Present     *state.State     // if State is from the history: the current State, which determines the roles; otherwise nil
	IsLongLived bool             // a watch or similar request, which is excluded from the latency histogram

	admission
	server    *Server
	received  *http.Request
	params    gin.Params // the names in the path
	query     url.Values
	challenge string                   // for the header WWW-Authenticate
	required  []intent.RoleRequirement // the roles that the request requires

	isAdminPlan bool // see [Request.PlanAsAdmin]

	// The outcome of a write, for the audit log.
	hasWritten      bool            // the request changed something, or may have
	written         []intent.Op     // the operations, if it changed objects
	writtenRevision intent.Revision // 0 if unknown, or if the change has no revision
}

// handle checks the request and calls the route's handler. It converts a panic into an error and logs the
// stack.
func (r *Request) handle(handler Handler) (resp *Response, err error) {
	defer func() {
		if p := recover(); p != nil {
			r.server.Logger.ErrorContext(r.Context, "request panicked",
				"request_id", r.ID, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			resp = nil
			err = problem.Internal()
		}
	}()
	r.State = r.server.Store.State()
	if err := r.authenticate(); err != nil {
		return nil, err
	}
	if err := r.admit(); err != nil {
		return nil, err
	}
	if !r.Route.BeforeReady {
		if err := r.prepare(); err != nil {
			return nil, err
		}
	}
	if err := r.Authorize(r.State); err != nil {
		return nil, err
	}
	return r.runWithDeadline(handler)
}

// prepare validates the query, and selects the State that the request is served from.
func (r *Request) prepare() error {
	if err := r.checkQuery(); err != nil {
		return err
	}
	if !r.server.serving.Load() {
		if err := r.server.Store.Ready(); err != nil {
			return problem.Unavailable(1, "this node is not ready", field.Violation{Field: "/store", Message: err.Error()})
		}
		r.server.serving.Store(true)
	}
	if err := r.checkRoleAge(); err != nil {
		return err
	}
	return r.waitForSet()
}

const idCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:/+=@"

// requestID returns the client's request ID if it is short and printable, and a new ID otherwise.
func requestID(given string) string {
	if len(given) > 0 && len(given) <= 128 && strings.Trim(given, idCharacters) == "" {
		return given
	}
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}
