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
	// ErrClosed is returned by Ready after the store is closed.
	ErrClosed = errors.New("the store is closed")
	// ErrRemoved indicates that this node was removed from its store.
	ErrRemoved = transport.ErrRemoved
)

// classifyRaftError returns [intent.ErrUnavailable] if err proves that Raft did not append the proposal. For
// any other error it returns [intent.ErrUnknownOutcome]. That includes a failed disk write, which may have
// reached the disk anyway.
func classifyRaftError(err error) error {
	for _, notAppended := range []error{
		raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress,
		intent.ErrDiskFull,   // the log store wrote nothing
		raft.ErrRaftShutdown, // occurs only before the proposal is queued, because Close waits for queued proposals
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

// messageKey reduces err to a key for the log limiter: its first line, without digits. Errors that differ only
// in ports, times or later lines therefore count as the same message.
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
