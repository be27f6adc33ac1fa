package problem

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// Problem is the body of an error response.
type Problem struct {
	Type      string            `json:"type"`
	Title     string            `json:"title"`
	Status    int               `json:"status"`
	Detail    string            `json:"detail"`
	Errors    []field.Violation `json:"errors,omitempty"`
	Outcome   string            `json:"outcome,omitempty"` // "unknown" if the write may or may not have been applied
	Losses    *Losses           `json:"losses,omitempty"`  // set if a change to documents was rejected because it lacks confirmation
	Rollout   *Rollout          `json:"rollout,omitempty"` // set if the write can be sent again when a rollout has ended
	RequestID string            `json:"requestId"`

	RetryAfter int `json:"-"` // value of the Retry-After header in seconds; 0 to omit it
}

// Rollout identifies the rollout that a rejected write must wait for.
type Rollout struct {
	Name  string      `json:"name"`
	Phase waves.Phase `json:"phase"`
	// SubmittedAt is the value for the submittedAt parameter of the next attempt.
	SubmittedAt time.Time `json:"submittedAt"`
}

// Error returns the problem's detail.
func (p *Problem) Error() string { return p.Detail }

// DropPositions removes file names and line numbers from the violations. Use it for documents whose text the
// user has not seen.
func (p *Problem) DropPositions() {
	for i := range p.Errors {
		p.Errors[i].Position = field.Position{}
	}
}

// types maps each HTTP status to a machine-readable problem type.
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

// Unavailable returns a 503 problem that tells the client to retry after retryAfter seconds.
func Unavailable(retryAfter int, detail string, violations ...field.Violation) *Problem {
	p := New(http.StatusServiceUnavailable, detail, violations...)
	p.RetryAfter = retryAfter
	return p
}

// UnapprovedType is the type of the 403 problem for a write that may give access to a protected namespace.
const UnapprovedType = "urn:meshwright:problem:unapproved"

// UnconfirmedType is the type of the problem that [Unconfirmed] returns.
const UnconfirmedType = "urn:meshwright:problem:unconfirmed"

// Losses describes the effects of a write that lacks confirmation, for clients that give their own advice.
type Losses struct {
	// Summary says in one phrase why the write needs confirmation.
	Summary string `json:"summary"`
	// Effects contains one sentence for each loss.
	Effects []string `json:"effects"`
	// Objects contains the qualified names that confirm all of the losses. It is omitted if they can't be confirmed by name.
	Objects []string `json:"objects,omitempty"`
	// Confirmation is the entry for the confirmations parameter, as NAMES@CHANGE. It is omitted if the request lacks that parameter.
	Confirmation string `json:"confirmation,omitempty"`
}

// Unconfirmed returns the 409 problem for a write that requires confirmation. Each line describes one effect of the
// write, or how to confirm the effects.
func Unconfirmed(detail string, lines []string) *Problem {
	p := New(http.StatusConflict, detail)
	p.Type = UnconfirmedType
	for _, line := range lines {
		p.Errors = append(p.Errors, field.Violation{Message: line})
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

// From converts err to the problem that is sent to the client. It is the only place where errors are mapped to
// HTTP statuses. An internal error becomes a 500 that reveals no details, so the caller should log err.
func From(err error) *Problem {
	var p *Problem
	var rejection *intent.Error
	switch {
	case errors.As(err, &p):
		return p
	case errors.As(err, &rejection):
		return New(statusOf[rejection.Kind], rejection.Detail, rejection.Violations...)
	case errors.Is(err, intent.ErrDiskFull):
		return Unavailable(10, "this node's disk is full, so nothing was changed: free up disk space, or write through another node")
	case errors.Is(err, intent.ErrUnavailable):
		return Unavailable(1, "the store is temporarily unavailable, so nothing was changed: retry the request")
	case errors.Is(err, intent.ErrUnknownOutcome):
		p = Unavailable(1, "the write may or may not have been applied: check the current state before you write again, or retry with the same Idempotency-Key")
		p.Outcome = "unknown"
		return p
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return New(http.StatusServiceUnavailable, "the request was canceled before it was answered")
	}
	return Internal()
}

// Internal returns the generic 500 problem for an internal error.
func Internal() *Problem {
	return New(http.StatusInternalServerError, "internal server error: search the node's log for the request ID for details")
}

// MajorityAdvice says what to do about a node that can't reach a leader.
const MajorityAdvice = "a majority of the hub's members must be running and reach each other: run `meshwright admin members`"

// CutOff returns the problem of a node that can't reach a leader. reason is the store's, such as "no contact with a leader
// since TIME", and effect completes the sentence.
func CutOff(reason, effect string) *Problem {
	return Unavailable(5, "the hub's node has had "+reason+", so "+effect+"; "+MajorityAdvice)
}
