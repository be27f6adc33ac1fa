package raftstore

import (
	"errors"
	"strings"
	"unicode"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

var (
	// ErrClosed is why a closed store is not ready.
	ErrClosed = errors.New("the store is closed")
	// ErrRemoved is the error of a node that was removed from its store.
	ErrRemoved = transport.ErrRemoved
)

// classifyRaftError returns [intent.ErrUnavailable] when raft certainly did not append
// the outcome that it was given. All else is [intent.ErrUnknownOutcome], including a
// failed write: it may be on the disk all the same.
func classifyRaftError(err error) error {
	for _, notAppended := range []error{
		raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress,
		intent.ErrDiskFull,   // the log store wrote nothing
		raft.ErrRaftShutdown, // only before the outcome was queued: Close waits for queued ones
	} {
		if errors.Is(err, notAppended) {
			return intent.ErrUnavailable
		}
	}
	return intent.ErrUnknownOutcome
}

// isRejection reports whether the state machine has rejected an entry, which therefore changed nothing.
func isRejection(err error) bool {
	return errors.Is(err, state.ErrStale) || errors.As(err, new(*intent.Error))
}

// outcomeLabel returns the outcome of a proposal for metrics and traces.
func outcomeLabel(err error) string {
	switch {
	case err == nil:
		return "applied"
	case errors.Is(err, state.ErrStale):
		return "stale"
	case isRejection(err):
		return "refused"
	case errors.Is(err, intent.ErrUnavailable):
		return "unavailable"
	case errors.Is(err, intent.ErrUnknownOutcome):
		return "unknown"
	}
	return "error"
}

// messageKey reduces an error to the key of the log limiter: its first line without
// digits. Ports and times don't make a new message, nor does the order of the lines.
func messageKey(err error) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return -1
		}
		return r
	}, firstLine(err))
}

func firstLine(err error) string {
	first, _, _ := strings.Cut(err.Error(), "\n")
	return first
}
