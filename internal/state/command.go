package state

import (
	"errors"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// ErrUnknownCommand means that a newer release wrote a log entry.
var ErrUnknownCommand = errors.New("log entry of an unknown format or kind: this node runs an older release than the one that wrote it")

// CommandKind is the type of a command.
type CommandKind string

// The commands. Their values are in the logs of existing stores, so two of them keep
// an older name. To add a command, add a constant, a case in [Set.Apply], and an example
// in command_test.go.
const (
	Transact    CommandKind = "transact"  // applies Ops, all or none
	Configure   CommandKind = "configure" // changes Settings
	Acknowledge CommandKind = "confirm"   // stores Acknowledgments; keeps the revision
	SetStoreID  CommandKind = "found"     // sets StoreID if there is none; keeps the revision
	Upgrade     CommandKind = "upgrade"   // raises the store to Format, which all members know
	Restore     CommandKind = "restore"   // applies one Part of a backup that replaces everything
	Acquire     CommandKind = "acquire"   // grants or renews Lease; a renewal keeps the revision
	Release     CommandKind = "release"   // ends Lease; keeps the revision

	ControlRollout CommandKind = "rollout"    // applies Control
	Quarantine     CommandKind = "quarantine" // applies Quarantine
)

// Command is one entry of the replicated log. It has everything that Apply must
// not find out by itself, such as the time and new ids.
type Command struct {
	Kind     CommandKind      `json:"kind"`
	At       time.Time        `json:"at"`
	By       string           `json:"by,omitempty"`       // the name of the author; empty if the server does not identify callers
	Confined bool             `json:"confined,omitempty"` // the author may write to some projects only; not used with Authorization
	Ops      []intent.Op      `json:"ops,omitempty"`
	Settings *intent.Settings `json:"settings,omitempty"`

	// Authorization is checked when the command is applied. It is nil if no role
	// binding has to allow the command: for commands of the store itself, and of
	// admins in the server's configuration.
	Authorization *Authorization `json:"authorization,omitempty"`

	// Tenant is the project or cluster within which the ID is unique. It is empty for those who may edit
	// all projects, and for the store itself. Each tenant has idempotency keys of its own.
	Tenant intent.Path `json:"tenant,omitempty"`

	Acknowledgments []intent.Acknowledgment `json:"confirmations,omitempty"`
	StoreID         string                  `json:"storeId,omitempty"`
	Format          intent.Format           `json:"format,omitempty"`
	Part            *RestorePart            `json:"part,omitempty"`
	Lease           *intent.Lease           `json:"lease,omitempty"` // in a transaction: the lease that it depends on

	// Basis is the revision at which the proposer has judged the effect of a transaction. If later
	// changes may alter the effect, the transaction is refused with [ErrOutdated].
	Basis *intent.Revision `json:"basis,omitempty"`
	// GrantsAt is the revision at which the proposer has checked a tenant's transaction or rollout against
	// the grants of its projects. If these have changed since, it is refused with [ErrOutdated], too.
	GrantsAt *intent.Revision `json:"grantsAt,omitempty"`
	// Listing has the objects that the proposer has seen below those that the transaction replaces. If
	// there are others now, it is refused with [ErrOutdated], too.
	Listing *Listing `json:"listing,omitempty"`

	Rollout *RolloutPlan    `json:"rollout,omitempty"` // in a transaction: clusters get its changes in waves
	Control *RolloutControl `json:"control,omitempty"`

	Quarantine *QuarantineChange `json:"quarantine,omitempty"`

	// ID is the client's idempotency key, if it sent one. A command whose ID was
	// applied before is not applied again. Previews must not have one.
	ID     string `json:"id,omitempty"`
	Digest string `json:"digest,omitempty"` // of the request; Encode fills it in

	// TraceParent is the context of the trace that the command belongs to, as W3C Trace
	// Context writes it. It is empty if the trace is not sampled. Apply ignores it.
	TraceParent string `json:"traceparent,omitempty"`
}

// Encode returns the command as a log entry for a store at a format: one byte
// for the format, then the encoded command. The error is an [intent.Error] if the
// command needs a newer format.
func (c Command) Encode(f intent.Format) ([]byte, error) {
	if c.Kind == Upgrade { // this entry has the new format itself, so a member that does not know it stops here
		f = max(f, c.Format)
	}
	c, err := c.WithDigest()
	if err != nil {
		return nil, err
	}
	if c, err = c.forFormat(f); err != nil {
		return nil, err
	}
	data, err := intent.CBOREncoding.Marshal(c)
	if err != nil {
		return nil, fmt.Errorf("encode command: %w", err)
	}
	return append([]byte{byte(f)}, data...), nil
}

// DecodeCommand decodes a log entry of any format up to the newest one that the
// caller knows. The error is [ErrUnknownCommand] if a newer release wrote the
// entry. An unknown field is an error, too: a node that ignored it would
// diverge.
func DecodeCommand(entry []byte, newest intent.Format) (Command, error) {
	if len(entry) == 0 || intent.Format(entry[0]) < OldestFormat || intent.Format(entry[0]) > newest {
		return Command{}, ErrUnknownCommand
	}
	var c Command
	if err := intent.CBORDecoding.Unmarshal(entry[1:], &c); err != nil {
		return Command{}, fmt.Errorf("decode command: %w", err)
	}
	return c, nil
}

// WithLeaderTime returns the command with the time at which the leader appended
// it to the log, if the proposer's clock was ahead. A lease always gets the
// leader's time, so that one clock decides when it expires.
func (c Command) WithLeaderTime(at time.Time) Command {
	if c.At.After(at) || c.Kind == Acquire {
		c.At = at
	}
	return c
}
