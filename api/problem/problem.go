package problem

import (
	"context"
	"errors"
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// Problem is an error as a client sees it.
type Problem struct {
	Type      string            `json:"type"`
	Title     string            `json:"title"`
	Status    int               `json:"status"`
	Detail    string            `json:"detail"`
	Errors    []field.Violation `json:"errors,omitempty"`
	Outcome   string            `json:"outcome,omitempty"` // "unknown": the write may or may not have been carried out
	RequestID string            `json:"requestId"`

	RetryAfter int `json:"-"` // seconds, for the header of that name; 0: none
}

// Error returns the problem's detail.
func (p *Problem) Error() string { return p.Detail }

// DropPositions removes the files and lines from the violations. It is for documents whose text the user has not seen.
func (p *Problem) DropPositions() {
	for i := range p.Errors {
		p.Errors[i].Position = field.Position{}
	}
}

// types gives each status a name, by which programs tell problems apart.
var types = map[int]string{
	http.StatusBadRequest:            "malformed",
	http.StatusUnauthorized:          "unauthorized",
	http.StatusForbidden:             "forbidden",
	http.StatusNotFound:              "not-found",
	http.StatusMethodNotAllowed:      "method-not-allowed",
	http.StatusNotAcceptable:         "not-acceptable",
	http.StatusConflict:              "conflict",
	http.StatusGone:                  "compacted",
	http.StatusPreconditionFailed:    "precondition-failed",
	http.StatusRequestEntityTooLarge: "too-large",
	http.StatusUnsupportedMediaType:  "unsupported-media-type",
	http.StatusUnprocessableEntity:   "invalid",
	http.StatusTooManyRequests:       "too-many-requests",
	http.StatusInternalServerError:   "internal",
	http.StatusServiceUnavailable:    "unavailable",
	http.StatusGatewayTimeout:        "timeout",
}

// New returns a problem with an HTTP status of 400 or more.
func New(status int, detail string, violations ...field.Violation) *Problem {
	return &Problem{
		Type:   "urn:meshwright:problem:" + types[status],
		Title:  http.StatusText(status),
		Status: status,
		Detail: detail,
		Errors: violations,
	}
}

// Unavailable returns a problem of status 503 that may be over after some seconds.
func Unavailable(retryAfter int, detail string, violations ...field.Violation) *Problem {
	p := New(http.StatusServiceUnavailable, detail, violations...)
	p.RetryAfter = retryAfter
	return p
}

// UnconfirmedType is the type of the problem that [Unconfirmed] returns.
const UnconfirmedType = "urn:meshwright:problem:unconfirmed"

// Unconfirmed returns the problem of status 409 for a write that needs confirmation. Each loss is
// a sentence about one of its effects.
func Unconfirmed(losses []string) *Problem {
	p := New(http.StatusConflict, "the write takes protection or routes from a cluster: correct it, or confirm it with --confirm or ?confirm=true")
	p.Type = UnconfirmedType
	for _, loss := range losses {
		p.Errors = append(p.Errors, field.Violation{Message: loss})
	}
	return p
}

// Malformed returns a problem of status 400 with all the violations of a request.
func Malformed(violations ...field.Violation) *Problem {
	return New(http.StatusBadRequest, "the request is not well-formed", violations...)
}

// statusOf is the HTTP status of each kind of rejection.
var statusOf = map[intent.ErrorKind]int{
	intent.Malformed:    http.StatusBadRequest,
	intent.NotFound:     http.StatusNotFound,
	intent.Conflict:     http.StatusConflict,
	intent.Precondition: http.StatusPreconditionFailed,
	intent.Invalid:      http.StatusUnprocessableEntity,
	intent.Forbidden:    http.StatusForbidden,
}

// From returns the problem that a client sees of an error. It is the only place
// where an error gets its HTTP status. An error that is none of the client's
// business becomes a 500 that says nothing about it: the caller logs it.
func From(err error) *Problem {
	var p *Problem
	var rejection *intent.Error
	switch {
	case errors.As(err, &p):
		return p
	case errors.As(err, &rejection):
		return New(statusOf[rejection.Kind], rejection.Detail, rejection.Violations...)
	case errors.Is(err, intent.ErrDiskFull):
		return Unavailable(10, "this node's disk is full, and nothing was changed: make room there, or write through another node")
	case errors.Is(err, intent.ErrUnavailable):
		return Unavailable(1, "the store can't take the request now, and nothing was changed: send it again")
	case errors.Is(err, intent.ErrUnknownOutcome):
		p = Unavailable(1, "the write may or may not have been carried out: read before you write again, or repeat it with the same Idempotency-Key")
		p.Outcome = "unknown"
		return p
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return New(http.StatusServiceUnavailable, "the request was canceled before it was answered")
	}
	return Internal()
}

// Internal returns the problem of an error that is not the client's.
func Internal() *Problem {
	return New(http.StatusInternalServerError, "the server failed to answer: its log has the details under the request id")
}
