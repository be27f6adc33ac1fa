package intent

import (
	"errors"
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Errors for a command that was neither applied nor rejected.
var (
	// ErrUnavailable means that the command was not applied and never will be. It
	// is safe to propose it again.
	ErrUnavailable = errors.New("the store is unavailable: nothing was changed, try again")

	// ErrDiskFull is like ErrUnavailable, but persists until disk space is freed.
	ErrDiskFull = errors.New("this node's data disk is full: free up space, and writes will resume automatically")

	// ErrUnknownOutcome means that the command reached the log, but may or may not be applied. Check the
	// current state before retrying, or retry with a precondition or an idempotency key.
	ErrUnknownOutcome = errors.New("outcome unknown: the change may or may not have been applied; check the current state before retrying")
)

// ErrorKind is the reason for an [Error]. The REST API maps it to a status
// code.
type ErrorKind int

// Valid values of [ErrorKind], with their HTTP status codes.
const (
	Malformed    ErrorKind = iota + 1 // can't be decoded or has the wrong shape: 400
	NotFound                          // the object does not exist: 404
	Conflict                          // conflicts with other objects: 409
	Precondition                      // an If-Match, If-None-Match or lease precondition failed: 412
	Invalid                           // has invalid values: 422
	Forbidden                         // the caller lacks a role: 403
)

// Error describes why a command was rejected. A rejected command changes nothing.
type Error struct {
	Kind       ErrorKind
	Op         int    // index of the operation in its transaction
	Path       Path   // the object that the operation applies to, if known
	Detail     string // one sentence: the problem and its fix
	Violations []field.Violation

	Mentions []field.Mention `json:"-"` // the objects named in Detail
}

// Errorf returns an Error without violations. If an argument is another Error, the result inherits its mentions.
func Errorf(kind ErrorKind, format string, args ...any) *Error {
	e := &Error{Kind: kind, Detail: fmt.Sprintf(format, args...), Mentions: field.MentionsIn(args)}
	for _, arg := range args {
		if cause, ok := arg.(*Error); ok {
			e.Mentions = append(e.Mentions, cause.Mentions...)
			for _, v := range cause.Violations {
				e.Mentions = append(e.Mentions, v.Mentions...)
			}
		}
	}
	return e
}

// Error returns the detail and all violations in one line. It does not name the object at Path.
func (e *Error) Error() string {
	var b strings.Builder
	b.WriteString(e.Detail)
	for i, v := range e.Violations {
		if i == 0 {
			b.WriteString(": ")
		} else {
			b.WriteString("; ")
		}
		b.WriteString(v.Field + " " + v.Message)
	}
	return b.String()
}

// ErrorOf returns an [Error] with the violations in v, or nil if there are none.
func ErrorOf(kind ErrorKind, v *field.Violations, detail string) error {
	if len(v.All()) == 0 {
		return nil
	}
	return &Error{Kind: kind, Detail: detail, Violations: v.All()}
}
