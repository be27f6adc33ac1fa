package rules

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// CommandKind is the type of a command.
type CommandKind string

// Valid values of [CommandKind].
const (
	Transact       CommandKind = "transact"    // applies Ops atomically
	ControlRollout CommandKind = "rollout"     // applies Control
	Quarantine     CommandKind = "quarantine"  // applies Quarantine
	Restore        CommandKind = "restore"     // restores Backup
	Acquire        CommandKind = "acquire"     // grants or renews Lease; a renewal does not change the revision
	Release        CommandKind = "release"     // ends Lease; does not change the revision
	Acknowledge    CommandKind = "acknowledge" // stores Acknowledgments; does not change the revision
)

// Command is a request to change the state. Only its outcome is replicated.
type Command struct {
	Kind CommandKind
	At   time.Time

	By       string // the author; empty if the hub does not authenticate callers
	Message  string // free text from the author, such as a Git commit; a single printable line
	Confined bool   // the author may write only to certain projects

	// Authorization lists the roles that the author needs. It is nil if the command requires no role binding,
	// as for the hub's own commands and for admins named in the node's configuration.
	Authorization *state.Authorization

	// ID is the client's idempotency key, or "". A command whose ID was applied before is not applied again.
	ID     string
	Tenant intent.Path // the project or cluster within which the ID is unique; empty for editors of all projects
	Digest string      // identifies the request that the ID stands for; see [Command.WithDigest]
	// ReceiptOps lists the indexes of the operations whose effects the receipt records, or is nil for all operations.
	// A caller that expands a request into more operations lists one for each operation of the request.
	ReceiptOps []int

	Ops     []intent.Op
	Rollout *RolloutPlan    // clusters receive the changes of Ops in waves
	Set     *state.SetApply // the transaction applies an apply set; Decide fills in the key and the rollout
	Lease   *intent.Lease   // for a transaction, the lease that it is conditional on

	// HealthProblems returns the hashes of the current problems, for a rollout that has just started a step. It may be nil.
	HealthProblems func(*intent.RolloutSpec) []uint32
	// FindGains lets the generated policies veto a revocation. It must be set for a user's transaction.
	FindGains GainFinder

	Control         *RolloutControl
	Quarantine      *QuarantineChange
	Backup          *state.State
	Acknowledgments []intent.ClusterStatus
}
