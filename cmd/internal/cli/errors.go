package cli

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/oidc"
	"github.com/meshwright/meshwright/intentapi/client"
)

// Exit codes. exitHelp describes them.
const (
	ExitOK          = 0
	ExitRefused     = 1
	ExitUsage       = 2
	ExitUnreachable = 3
	ExitFindings    = 79 // same as istioctl
	ExitCallRefused = 80
	ExitCallUnknown = 81
)

// exitHelp is shown with the root command. Scripts rely on these codes.
const exitHelp = `Exit codes:
  0  The command succeeded.
  1  The hub rejected the request, or the operation failed.
  2  The command line or a file is malformed. Nothing was changed.
  3  The hub is unreachable or temporarily unavailable. Try again.
  79 The doctor or cluster analyze command found errors.
  80 The why command found that the call is refused.
  81 The why command found that the result is unknown, or differs by request or by cluster.`

// usageError is an error in the command line or in an input file. No request was sent.
type usageError struct{ err error }

func (e *usageError) Error() string { return e.err.Error() }
func (e *usageError) Unwrap() error { return e.err }

// Usagef returns an error about the command line or an input file. Use it when no request was sent.
func Usagef(format string, args ...any) error {
	return &usageError{fmt.Errorf(format, args...)}
}

// ErrDifferent reports that a comparison found differences. The command has already printed them.
var ErrDifferent = errors.New("differences found")

// FailedComparison wraps the error of a comparison that could not be completed, so that its exit code is not
// the one that means "differences found".
func FailedComparison(err error) error {
	if ExitCode(err) == ExitRefused {
		return Usagef("%w", err)
	}
	return err
}

// FindingsError reports that analyze or doctor completed and found errors.
type FindingsError struct{ Message string }

func (e *FindingsError) Error() string { return e.Message }

// CallError reports that a call is refused or that its verdict is unknown. The command has already printed the
// details.
type CallError struct{ verdict response.Verdict }

func (e *CallError) Error() string { return "the verdict on the call is " + string(e.verdict) }

// VerdictError returns nil if v allows the call, and a *[CallError] otherwise.
func VerdictError(v response.Verdict) error {
	if v == response.VerdictAllowed {
		return nil
	}
	return &CallError{v}
}

// ExitCode returns the exit code for the error that a command returned.
func ExitCode(err error) int {
	var refused *client.Problem
	var call *CallError
	switch {
	case err == nil:
		return ExitOK
	case errors.As(err, &call) && call.verdict == response.VerdictRefused:
		return ExitCallRefused
	case call != nil:
		return ExitCallUnknown
	case errors.As(err, new(*usageError)), client.HasStatus(err, http.StatusBadRequest):
		return ExitUsage
	case errors.As(err, new(*FindingsError)):
		return ExitFindings
	case errors.As(err, new(*client.UnreachableError)), errors.As(err, new(interface{ IsUnavailable() })):
		return ExitUnreachable
	case errors.Is(err, oidc.ErrUnavailable):
		return ExitUnreachable
	case errors.As(err, &refused) && refused.IsTemporary():
		return ExitUnreachable
	}
	return ExitRefused
}
