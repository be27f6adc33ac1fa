package cli

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/installer"
	"github.com/meshwright/meshwright/cmd/internal/oidc"
	"github.com/meshwright/meshwright/intentapi/client"
)

// The exit codes, which help explains.
const (
	ExitOK          = 0
	ExitRefused     = 1
	ExitUsage       = 2
	ExitUnreachable = 3
	ExitFindings    = 79 // istioctl's
	ExitCallRefused = 80
	ExitCallUnknown = 81
)

// exitHelp is shown with the root command. Scripts rely on these codes.
const exitHelp = `Exit codes:
  0  The command succeeded.
  1  The server refused the request, or the work failed.
  2  The command line or a file is malformed. Nothing was changed.
  3  No server answered, or it can't serve the request now. Try again.
  79 analyze or doctor has found errors.
  80 why has found that the call is refused.
  81 why can't tell whether the call is allowed.`

// usageError is a mistake in the command line or in a file. Nothing was sent.
type usageError struct{ err error }

func (e *usageError) Error() string { return e.err.Error() }
func (e *usageError) Unwrap() error { return e.err }

// Usagef returns an error about the command line or a file. Nothing was sent.
func Usagef(format string, args ...any) error {
	return &usageError{fmt.Errorf(format, args...)}
}

// ErrDifferent reports that a comparison has found differences. The command has printed the rest.
var ErrDifferent = errors.New("there are differences")

// FailedComparison returns the error of a comparison that failed: its exit code must not be
// the one for differences.
func FailedComparison(err error) error {
	if ExitCode(err) == ExitRefused {
		return Usagef("%w", err)
	}
	return err
}

// FindingsError says that analyze or doctor has done its work, and has found errors.
type FindingsError struct{ Message string }

func (e *FindingsError) Error() string { return e.Message }

// CallError reports that a call is not known to be allowed. The command has printed the rest.
type CallError struct{ verdict response.Verdict }

func (e *CallError) Error() string { return "the verdict on the call is " + string(e.verdict) }

// VerdictError returns nil for an allowed call, and else a *[CallError].
func VerdictError(v response.Verdict) error {
	if v == response.VerdictAllowed {
		return nil
	}
	return &CallError{v}
}

// ExitCode is the exit code for the error that a command returned.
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
	case errors.As(err, new(*client.UnreachableError)), errors.As(err, new(*installer.UnavailableError)):
		return ExitUnreachable
	case errors.Is(err, oidc.ErrUnavailable):
		return ExitUnreachable
	case errors.As(err, &refused) && refused.IsTemporary():
		return ExitUnreachable
	}
	return ExitRefused
}
