package rules

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// CommandKind is the type of a command.
type CommandKind string

// The commands.
const (
	Transact       CommandKind = "transact"    // applies Ops, all or none
	ControlRollout CommandKind = "rollout"     // applies Control
	Quarantine     CommandKind = "quarantine"  // applies Quarantine
	Restore        CommandKind = "restore"     // restores Backup
	Acquire        CommandKind = "acquire"     // grants or renews Lease; a renewal keeps the revision
	Release        CommandKind = "release"     // ends Lease; keeps the revision
	Acknowledge    CommandKind = "acknowledge" // stores Acknowledgments; keeps the revision
)

// Command is a request to change the state. Only its outcome is replicated.
type Command struct {
	Kind CommandKind
	At   time.Time

	By       string // the author; empty if the server does not identify callers
	Confined bool   // the author may write to some projects only

	// Authorization lists the roles that the author needs. It is nil if no role binding has to allow the
	// command: for the server's own commands, and for admins in the server's configuration.
	Authorization *state.Authorization

	// ID is the client's idempotency key, or "". A command whose ID was applied before is not applied again.
	ID     string
	Tenant intent.Path // the project or cluster within which the ID is unique; empty for editors of all projects
	Digest string      // identifies the request that the ID stands for; see [Command.WithDigest]

	Ops        []intent.Op
	Rollout    *RolloutPlan  // clusters receive the changes of Ops in waves
	Supersedes []intent.Path // active rollouts that Ops replace
	Lease      *intent.Lease // in a transaction: the lease that it depends on

	// HealthProblems returns the hashes of a cluster's current problems, for a rollout that reaches the cluster. It may be nil.
	HealthProblems func(cluster intent.Path) []uint32

	Control         *RolloutControl
	Quarantine      *QuarantineChange
	Backup          *state.State
	Acknowledgments []intent.ClusterStatus
}
