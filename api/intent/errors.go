package intent

import (
	"errors"
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// The errors of a command that is neither applied nor refused.
var (
	// ErrUnavailable means that the command was not applied and never will be. It
	// is safe to propose it again.
	ErrUnavailable = errors.New("the store is unavailable: nothing was changed, try again")

	// ErrDiskFull is like ErrUnavailable, but lasts until the disk has space again.
	ErrDiskFull = errors.New("the disk with this node's data is full: make room there, and writes go on by themselves")

	// ErrUnknownOutcome means that the command reached the log, but it is unknown
	// whether it was applied or will be. Read before trying again, or try again
	// with a condition or an idempotency key.
	ErrUnknownOutcome = errors.New("outcome unknown: the change may have been applied or not, read before trying again")
)

// ErrorKind is the reason for an [Error]. The REST API maps it to a status
// code.
type ErrorKind int

// The rejections.
const (
	Malformed    ErrorKind = iota + 1 // can't be decoded or has the wrong shape: 400
	NotFound                          // the object does not exist: 404
	Conflict                          // contradicts other objects: 409
	Precondition                      // If-Match, If-None-Match or a lease does not hold: 412
	Invalid                           // has illegal values: 422
	Forbidden                         // the caller lacks a role: 403
)

// Error says why a command was refused. A refused command changes nothing.
type Error struct {
	Kind       ErrorKind
	Op         int    // index of the operation in its transaction
	Path       Path   // of the object that the operation is about, if known
	Detail     string // one sentence: the problem and its fix
	Violations []field.Violation

	Mentions []field.Mention `json:"-"` // the objects that Detail names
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

// ErrorOf returns violations as an [Error], or nil if there are none.
func ErrorOf(kind ErrorKind, v *field.Violations, detail string) error {
	if len(v.All()) == 0 {
		return nil
	}
	return &Error{Kind: kind, Detail: detail, Violations: v.All()}
}
