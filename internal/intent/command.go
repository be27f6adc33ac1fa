package intent

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/meshwright/meshwright/api/intent/field"
)

// ErrUnknownCommand means that a newer release wrote a log entry.
var ErrUnknownCommand = errors.New("log entry of an unknown format or kind: this node runs an older release than the one that wrote it")

// CommandKind is the type of a command.
type CommandKind string

// The commands. Their values are in the logs of existing stores, so two of them keep
// an older name. To add a command, add a constant, a case in [Set.Apply], a row in
// features, and a golden file in testdata/command.
const (
	Transact    CommandKind = "transact"  // applies Ops, all or none
	Configure   CommandKind = "configure" // changes Settings
	Acknowledge CommandKind = "confirm"   // stores Acknowledgments; keeps the revision
	SetStoreID  CommandKind = "found"     // sets StoreID if there is none; keeps the revision
	Upgrade     CommandKind = "upgrade"   // raises the store to Format, which all members know
	Restore     CommandKind = "restore"   // applies one Part of a backup that replaces everything
	Acquire     CommandKind = "acquire"   // grants or renews Lease; a renewal keeps the revision
	Release     CommandKind = "release"   // ends Lease; keeps the revision

	ControlRollout CommandKind = "rollout" // applies Control
)

// MaxOps limits the operations of one transaction.
const MaxOps = 1000

// Command is one entry of the replicated log. It has everything that Apply must
// not find out by itself, such as the time and new ids.
type Command struct {
	Kind     CommandKind `json:"kind"`
	At       time.Time   `json:"at"`
	By       string      `json:"by,omitempty"`       // the name of the author; empty if the server does not identify callers
	Confined bool        `json:"confined,omitempty"` // the author may write to some projects only; not used with Authorization
	Ops      []Op        `json:"ops,omitempty"`
	Settings *Settings   `json:"settings,omitempty"`

	// Authorization is checked when the command is applied. It is nil if no role
	// binding has to allow the command: for commands of the store itself, and of
	// admins in the server's configuration.
	Authorization *Authorization `json:"authorization,omitempty"`

	Acknowledgments []Acknowledgment `json:"confirmations,omitempty"`
	StoreID         string           `json:"storeId,omitempty"`
	Format          Format           `json:"format,omitempty"`
	Part            *RestorePart     `json:"part,omitempty"`
	Lease           *Lease           `json:"lease,omitempty"` // in a transaction: the lease that it depends on

	Rollout *RolloutPlan    `json:"rollout,omitempty"` // in a transaction: clusters get its changes in waves
	Control *RolloutControl `json:"control,omitempty"`

	// ID is the client's idempotency key, if it sent one. A command whose ID was
	// applied before is not applied again. Previews must not have one.
	ID     string `json:"id,omitempty"`
	Digest string `json:"digest,omitempty"` // of what the command asks for; Encode fills it in

	// TraceParent is the context of the trace that the command belongs to, as W3C Trace
	// Context writes it. It is empty if the trace is not sampled. Apply ignores it.
	TraceParent string `json:"traceparent,omitempty"`
}

// Method is what an operation does to the object at its path.
type Method string

// The methods.
const (
	Create Method = "POST"   // must not exist
	Put    Method = "PUT"    // create or replace
	Delete Method = "DELETE" // must exist
)

// Op is one change of one object.
type Op struct {
	Method      Method   `json:"method"`
	Path        Path     `json:"path"`
	Object      *Object  `json:"object,omitempty"`      // not for Delete
	IfMatch     []string `json:"ifMatch,omitempty"`     // any of these resourceVersions, or "*"
	IfNoneMatch bool     `json:"ifNoneMatch,omitempty"` // must not exist
	Cascade     bool     `json:"cascade,omitempty"`     // delete everything below the object, too

	State *ObjectState `json:"state,omitempty"` // of an object that the operation creates, from an export
}

// UnmarshalJSON decodes the object according to the path.
func (op *Op) UnmarshalJSON(data []byte) error {
	return decodeOp[json.RawMessage](op, data, decodeStrict)
}

// UnmarshalCBOR is like UnmarshalJSON, but reads formats 2 and later.
func (op *Op) UnmarshalCBOR(data []byte) error {
	return decodeOp[cbor.RawMessage](op, data, cborDecoding.Unmarshal)
}

func decodeOp[Raw ~[]byte](op *Op, data []byte, decode func([]byte, any) error) error {
	type plain Op
	aux := struct {
		*plain
		Object Raw `json:"object"`
	}{plain: (*plain)(op)}
	if err := decode(data, &aux); err != nil {
		return err
	}
	if isAbsent(aux.Object) {
		return nil
	}
	o, err := decodeObject(op.Path, aux.Object, decode)
	op.Object = o
	return err
}

// Encode returns the command as a log entry for a store at a format: one byte
// for the format, then the encoded command. The error is an [Error] if the
// command needs a newer format.
func (c Command) Encode(f Format) ([]byte, error) {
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
	data, err := f.codec().marshal(c)
	if err != nil {
		return nil, fmt.Errorf("encode command: %w", err)
	}
	return append([]byte{byte(f)}, data...), nil
}

// DecodeCommand decodes a log entry of any format up to the newest one that the
// caller knows. The error is [ErrUnknownCommand] if a newer release wrote the
// entry. An unknown field is an error, too: a node that ignored it would
// diverge.
func DecodeCommand(entry []byte, newest Format) (Command, error) {
	if len(entry) == 0 || entry[0] == 0 || Format(entry[0]) > newest {
		return Command{}, ErrUnknownCommand
	}
	var c Command
	if err := Format(entry[0]).codec().unmarshal(entry[1:], &c); err != nil {
		return Command{}, fmt.Errorf("decode command: %w", err)
	}
	return c, nil
}

// Format is the version of the encoding of a store's log and snapshots. The log
// itself says which format the store is at: the newest one that all members
// know. See [Upgrade].
type Format byte

// NewestFormat is the newest format that this release knows. It can read all
// earlier ones.
const NewestFormat Format = 4

// firstFormat is the format of logs and snapshots that don't name one.
const firstFormat Format = 1

// formatAddition is something that a command can have only from some format on.
type formatAddition struct {
	since Format
	what  string              // the subject of the error message
	in    func(*Command) bool // reports whether a command has the feature
	omit  func(*Command)      // removes the feature; nil if the command makes no sense without it
}

// formatAdditions lists what each format added. A new kind of command, or a new field
// anywhere in one, needs a row here. Its format is NewestFormat, or the next
// one if a release has NewestFormat already.
//
// A row keeps such commands out of the log until the store is at the format.
// Whatever [Set.Apply] stores besides the objects, and [Set.Records] returns,
// must wait for the format too, because members of an older release read the
// same log and snapshots.
var formatAdditions = []formatAddition{
	{2, "The name of a command's author", func(c *Command) bool { return c.By != "" }, func(c *Command) { c.By = "" }},
	{2, "The limits of an author's role", func(c *Command) bool { return c.Confined }, func(c *Command) { c.Confined = false }}, // older members leave this check to the node that got the request
	{2, "A role binding", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op Op) bool { return op.Path.Kind() == KindRoleBinding })
	}, nil},
	{2, "The store's id", func(c *Command) bool { return c.Kind == SetStoreID }, nil},
	{2, "A restore", func(c *Command) bool { return c.Kind == Restore }, nil},
	{2, "A lease", func(c *Command) bool { return c.Lease != nil }, nil},
	// Below format 3 only the node that receives a request checks the roles.
	{3, "The roles that a command takes", func(c *Command) bool { return c.Authorization != nil }, func(c *Command) { c.Authorization = nil }},
	{3, "The default of authorization", (*Command).omitsAuthorization, (*Command).setOldDefaultAuthorization},
	{3, "The field istio.pathNormalization of a cluster", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op Op) bool {
			if op.Object == nil {
				return false
			}
			spec, ok := op.Object.Spec.(*ClusterSpec)
			return ok && spec != nil && spec.Istio != nil && spec.Istio.PathNormalization != ""
		})
	}, nil},
	{4, "The report of an installer", func(c *Command) bool {
		return slices.ContainsFunc(c.Acknowledgments, func(a Acknowledgment) bool { return a.Type == BundleType })
	}, nil},
	{RelayFormat, "The report of a relay", func(c *Command) bool {
		return slices.ContainsFunc(c.Acknowledgments, func(a Acknowledgment) bool { return a.Relay != nil })
	}, nil},
	{4, "A trace context", func(c *Command) bool { return c.TraceParent != "" }, func(c *Command) { c.TraceParent = "" }},
	{4, "An external generator", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op Op) bool {
			return op.Path.Kind() == KindGenerator || op.Path.Kind() == KindGeneratorResult
		})
	}, nil},
	{4, "A logical cloud", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op Op) bool { return op.Path.Kind() == KindLogicalCloud })
	}, nil},
	{4, "A group in EMCO's form, or a clusterLabel", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op Op) bool { return op.Object != nil && op.Object.hasEMCOFields() })
	}, nil},
	{4, "A relay", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op Op) bool { return op.Path.Kind() == KindRelayAuthority || op.Path.Kind() == KindRelay })
	}, nil},
	{4, "Ambient mode", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op Op) bool { return op.Object != nil && op.Object.hasAmbientFields() })
	}, nil},
	{4, "A rollout", func(c *Command) bool { return c.Rollout != nil || c.Kind == ControlRollout }, nil},
	{4, "Server-side apply", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op Op) bool { return op.Object != nil && len(op.Object.Metadata.ManagedFields) > 0 })
	}, nil},
	{4, "The state of an exported object", func(c *Command) bool {
		return slices.ContainsFunc(c.Ops, func(op Op) bool { return op.State != nil })
	}, nil},
}

// forFormat returns the command in the form that a store at a format can have,
// or an [Error] if there is none.
func (c Command) forFormat(f Format) (Command, error) {
	for _, n := range formatAdditions {
		switch {
		case n.since <= f || !n.in(&c):
		case n.omit != nil:
			n.omit(&c)
		default:
			return c, Errorf(Conflict, "%s needs a store at format %d, and this one is at %d: try again when all of its members run a release that supports it", n.what, n.since, f)
		}
	}
	return c, nil
}

// Format returns the format that the store is at.
func (s *Set) Format() Format { return s.format }

// upgrade returns s at a newer format, or s itself if it is there already. It
// keeps the revision unless it has to rewrite objects.
func (s *Set) upgrade(c Command) (*Set, Result, error) {
	r := Result{Revision: s.revision}
	if c.Format <= s.format {
		return s, r, nil
	}
	tx := s.begin(c.At)
	tx.next.format = c.Format
	if s.format < 3 {
		tx.migrateAuthorization()
	}
	r.Changes = tx.changes()
	if len(r.Changes) == 0 {
		tx.next.revision, tx.next.at = s.revision, s.at
	}
	r.Revision = tx.next.revision
	tx.recordHistory(c.By, r.Changes)
	if s.format < 4 { // the history has no side effects from before
		tx.breakHistory()
	}
	return tx.next, r, nil
}

// What may become of a command that is neither applied nor refused.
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

	// ErrTooLarge means that the command is larger than a log entry may be.
	ErrTooLarge = errors.New("the change is too large for one log entry: split it")
)

// ErrorKind is the reason for an [Error]. The REST API maps it to a status
// code.
type ErrorKind int

// The refusals.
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
	Detail     string // one sentence: what is wrong, and what to do
	Violations []field.Violation
}

// Errorf returns an Error without violations.
func Errorf(kind ErrorKind, format string, args ...any) *Error {
	return &Error{Kind: kind, Detail: fmt.Sprintf(format, args...)}
}

// Error returns the detail and all violations in one line.
func (e *Error) Error() string {
	var b strings.Builder
	if e.Path != "" {
		b.WriteString(string(e.Path))
		b.WriteString(": ")
	}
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

// invalidError returns violations as an [Error] of kind [Invalid], or nil if there are
// none.
func invalidError(v *field.Violations, detail string) error {
	return errorOf(Invalid, v, detail)
}

// conflictError is like invalidError, but for violations that depend on other objects.
func conflictError(v *field.Violations, detail string) error {
	return errorOf(Conflict, v, detail)
}

func errorOf(kind ErrorKind, v *field.Violations, detail string) error {
	if len(v.All()) == 0 {
		return nil
	}
	return &Error{Kind: kind, Detail: detail, Violations: v.All()}
}
