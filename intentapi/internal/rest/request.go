package rest

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"net/http"
	"net/url"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/problem"
)

// handle checks the request, and calls the route's handler. A panic becomes an
// error, and its stack goes to the log.
func (r *Request) handle(handler Handler) (resp *Response, err error) {
	defer func() {
		if p := recover(); p != nil {
			r.server.Logger.ErrorContext(r.Context, "request panicked", "request_id", r.ID, "panic", p, "stack", string(debug.Stack()))
			resp, err = nil, problem.Internal()
		}
	}()
	r.Set = r.server.Store.Set()
	if err := r.authenticate(); err != nil {
		return nil, err
	}
	if !r.Route.BeforeReady {
		if err := r.prepare(); err != nil {
			return nil, err
		}
	}
	if err := r.Authorize(r.Set); err != nil {
		return nil, err
	}
	return handler(r)
}

// prepare checks the query, and chooses the Set that the request is answered from.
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

// requestID returns the client's own id of a request if it is short and printable,
// else a new one.
func requestID(given string) string {
	if len(given) > 0 && len(given) <= 128 && strings.Trim(given, idCharacters) == "" {
		return given
	}
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

// Path returns the path of the object in the request's URL.
func (r *Request) Path() (intent.Path, error) { return r.FillPath(r.Route.Kind.Template()) }

// Collection returns the path of the collection in the request's URL, without a
// slash at the end.
func (r *Request) Collection() (intent.Path, error) {
	return r.FillPath(CollectionTemplate(r.Route.Kind))
}

// FillPath puts the names in the request's URL into a path template.
func (r *Request) FillPath(template string) (intent.Path, error) {
	segments := strings.Split(template[1:], "/")
	for i, s := range segments {
		if !strings.HasPrefix(s, "{") {
			continue
		}
		segments[i] = r.Gin.Param(strings.Trim(s, "{}"))
		if msg := field.CheckName(segments[i]); msg != "" {
			return "", problem.New(http.StatusBadRequest, "path segment "+s+": "+msg)
		}
	}
	return intent.Path("/" + strings.Join(segments, "/")), nil
}

// CollectionTemplate returns the path template of the collections of a kind.
func CollectionTemplate(k intent.Kind) string {
	item := k.Template()
	return item[:strings.LastIndexByte(item, '/')]
}

// checkQuery refuses query parameters that the OpenAPI document does not have for the
// route, and repeated ones: a write with a misspelled dryRun must not be carried out.
func (r *Request) checkQuery() error {
	query, err := url.ParseQuery(r.Gin.Request.URL.RawQuery)
	if err != nil {
		return problem.New(http.StatusBadRequest, "the query string can't be read: "+err.Error())
	}
	known := r.server.document.Operation(r.Route.Method, r.Route.Template).Query
	var violations []field.Violation
	for name, values := range query {
		switch {
		case !slices.Contains(known, name):
			violations = append(violations, field.Violation{Field: "?" + name, Message: "is not a query parameter of this path"})
		case len(values) > 1:
			violations = append(violations, field.Violation{Field: "?" + name, Message: "is given more than once"})
		}
	}
	if len(violations) > 0 {
		problem.SortViolations(violations)
		return problem.Malformed(violations...)
	}
	return nil
}

// BoolParameter reads a query parameter that is true or false; false if it is absent.
func (r *Request) BoolParameter(name string) (bool, error) {
	switch v := r.Gin.Query(name); v {
	case "", "false":
		return false, nil
	case "true":
		return true, nil
	default:
		return false, InvalidParameter(name, "must be true or false")
	}
}

// RevisionParameter reads a query parameter that is a revision; ok is false if it is
// absent.
func (r *Request) RevisionParameter(name string) (rev intent.Revision, ok bool, err error) {
	text, ok := r.Gin.GetQuery(name)
	if !ok {
		return 0, false, nil
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, true, InvalidParameter(name, "must be a revision: a whole number from 0")
	}
	return intent.Revision(n), true, nil
}

// InvalidParameter returns the problem of a query parameter.
func InvalidParameter(name, message string) *problem.Problem {
	return problem.Malformed(field.Violation{Field: "?" + name, Message: message})
}

// waitForSet chooses the Set that the request is answered from: this node's
// current one. With ?consistency=linearizable it first waits for everything that is
// committed, and with ?minRevision=N for that revision.
func (r *Request) waitForSet() error {
	switch v := r.Gin.Query("consistency"); v {
	case "", "local":
	case "linearizable":
		if err := r.Barrier(); err != nil {
			return err
		}
	default:
		return InvalidParameter("consistency", "must be local or linearizable")
	}
	minRevision, _, err := r.RevisionParameter("minRevision")
	if err != nil {
		return err
	}
	return r.WaitUntil(r.server.Store.Changed, func() bool {
		r.Set = r.server.Store.Set()
		return r.Set.Revision() >= minRevision
	})
}

// Barrier waits until this node has everything that was committed before the call.
func (r *Request) Barrier() error {
	begin := r.server.Now()
	if err := r.server.Store.Barrier(r.Context); err != nil {
		return errors.Join(intent.ErrUnavailable, err) // a barrier changes nothing, whatever went wrong
	}
	r.server.caughtUpAt.Store(&begin)
	return nil
}

// WaitUntil waits until a condition is true, and checks it at each change. After
// RevisionTimeout it returns a problem of status 504.
func (r *Request) WaitUntil(changed func() <-chan struct{}, condition func() bool) error {
	if condition() {
		return nil
	}
	timeout := time.NewTimer(r.server.RevisionTimeout)
	defer timeout.Stop()
	for {
		next := changed()
		if condition() {
			return nil
		}
		select {
		case <-next:
		case <-timeout.C:
			return problem.New(http.StatusGatewayTimeout, "this node is at revision "+r.server.Store.Set().Revision().String()+" and did not reach the requested one in time: try again, or ask another node")
		case <-r.Context.Done():
			return r.Context.Err()
		}
	}
}
