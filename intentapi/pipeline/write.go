package pipeline

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/admission"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// Caller is the authenticated author of a write.
type Caller struct {
	*access.Identity
	Required []intent.RoleRequirement // the roles that the write needs
	Tenant   intent.Path              // the project or cluster within which idempotency keys are unique, or ""

	// CanRead and CanSee restrict which intents, and which of their effects on a cluster, messages may mention.
	// A nil function allows everything.
	CanRead func(intent.Path) bool
	CanSee  func(cluster intent.Path, intents ...intent.Path) bool
}

func (c Caller) priority(st *state.State, options Options) state.Priority {
	switch {
	case options.IsUrgent:
		return state.UrgentPriority
	case c.HasRole(st, intent.EditAllProjects):
		return state.NormalPriority
	}
	return state.TenantPriority
}

// Operations returns a write's command, without its time and author. It is called for each attempt, so it can
// derive new objects from the stored objects. It must read them only from the given State.
type Operations func(*state.State) (rules.Command, error)

// Fixed returns the Operations for a command that doesn't depend on the state.
func Fixed(command rules.Command) Operations {
	return func(*state.State) (rules.Command, error) { return command, nil }
}

// Transaction returns the command that applies all operations or none.
func Transaction(ops ...intent.Op) rules.Command {
	return rules.Command{Kind: rules.Transact, Ops: ops}
}

// Options control how a write is carried out. The zero value is a plain write.
type Options struct {
	IsRollback bool // the write restores an earlier version
	DryRun     bool // run all stages, and commit nothing
	IsUrgent   bool // don't wait for other writes, as for a quarantine
	SkipLint   bool // omit the warnings about intents
	Consent    Consent
	Message    string          // see [rules.Command.Message]
	Strategy   *waves.Strategy // deliver the change in waves; it must be valid

	// Confirmations add to Consent. If the list is not nil, a rejection shows the confirmation that the write lacks.
	Confirmations []Confirmation

	// Documents lists the Services and Groups that the author has written as documents, and which must introduce no fault.
	// Rollbacks, deletions and EMCO's writes have none.
	Documents sets.Set[intent.Path]

	EmptiesSet bool // the write prunes an apply set to nothing, so each deletion needs consent
	IsFromEMCO bool // the author knows nothing of closed namespaces, so they don't reject the write

	Lease *intent.Lease // the write fails unless the lease still has this token

	// RoleFor returns the roles that an operation needs, in addition to [Caller.Required]. It must be set if the paths
	// of the operations depend on the state.
	RoleFor func(intent.Op) intent.RoleRequirement

	// IdempotencyKey makes a repeated write return the result of the first one. If the operations depend on the
	// state, Digest must identify the request.
	IdempotencyKey string
	Digest         string
}

// Result describes a committed write, or a dry run.
type Result struct {
	rules.Result
	Command   rules.Command // with the operations and the rollout plan that the stages have added
	Diff      *diff.Diff    // the effect of the write once all clusters have received it
	Losses    []string      // the losses that would require confirmation, for a dry run
	Approvals []string      // why the write would need an approver, for a dry run
	Running   []string      // the other rollouts that are still delivering objects of the write
	Warnings  []warning.Warning
}

// A write is one attempt to admit a command. The stages fill its fields from top to bottom.
type write struct {
	*Pipeline
	Options
	caller Caller
	state  *state.State

	command      rules.Command
	decision     *rules.Decision
	diff         *diff.Diff
	approvals    []string
	skippedWaves guard.LossReport // see [write.mustSkipWaves]
	changeID     string           // set if the write has Confirmations
	isLargeBatch bool             // see [write.addLargeBatch]
	hasFaults    bool             // see [write.newFaults]
	losses       []string
	warnings     []warning.Warning
}

// newCommand gets the command from operations, and adds the author and the options.
func (w *write) newCommand(operations Operations) error {
	// Check the roles first, because an error from operations can reveal stored objects.
	author := rules.Command{By: w.caller.Name, Authorization: w.caller.Authorization(w.caller.Required...)}
	if err := rules.Authorize(w.state, author); err != nil {
		return err
	}
	c, err := operations(w.state)
	if err != nil {
		return err
	}
	c.At = w.Now().UTC().Truncate(time.Millisecond)
	c.Lease = cmp.Or(c.Lease, w.Lease)
	c.By = author.By
	c.Authorization = author.Authorization
	c.Tenant = w.caller.Tenant
	c.Message = w.Message
	if w.RoleFor != nil {
		required := slices.Clone(w.caller.Required)
		for _, op := range c.Ops {
			required = append(required, w.RoleFor(op))
		}
		c.Authorization = w.caller.Authorization(required...)
	}
	c.Confined = !w.caller.HasRole(w.state, intent.EditAllProjects)
	if !w.DryRun {
		c.ID = w.IdempotencyKey
		c.Digest = w.Digest
	}
	c.Ops = slices.Clone(c.Ops) // the stages modify them
	w.command, err = c.WithDigest()
	return err
}

// applyRules applies the command to a copy of the state, and starts the diff that the later stages read.
func applyRules(_ context.Context, w *write) (err error) {
	if w.Strategy != nil || w.command.Kind == rules.ControlRollout {
		// Don't read from w.state here. If we did, any write to an app on the same clusters would conflict with
		// this write.
		w.command.HealthProblems = health.NewEvaluator(w.Store.State(), w.Now(), nil).KnownProblems
	}
	w.command.FindGains = guard.FindGains
	if w.Strategy != nil {
		w.command.Rollout = &rules.RolloutPlan{Strategy: *w.Strategy} // planRollout adds the steps
	}
	if w.decision, err = rules.Decide(w.state, w.command); err != nil {
		return w.preferMissingGrant(err)
	}
	w.diff = diff.New(w.state, w.decision.Next, w.decision.Changes)
	return nil
}

// validateObjects runs Istio's validation on the generated objects.
func validateObjects(ctx context.Context, w *write) error {
	if !w.isValidated() {
		return nil
	}
	return admission.Validate(ctx, w.diff, w.caller.CanRead)
}

// isValidated reports whether the write must be validated, because it can deliver objects that were never
// validated. The changes in a rollout or a backup were validated earlier, and nothing may delay the start of a
// quarantine.
func (w *write) isValidated() bool {
	c := &w.command
	return c.Kind == rules.Transact || (c.Kind == rules.Quarantine && c.Quarantine.IsRelease)
}

func (w *write) result(applied state.Result) *Result {
	r := &Result{Result: w.decision.Result, Command: w.command, Diff: w.diff, Losses: w.losses, Approvals: w.approvals}
	r.Running = w.runningRollouts()
	if !w.DryRun {
		r.Result = w.decision.Committed(applied)
	}
	return r
}

// hideOtherProjects replaces the messages in a conflict error that mention an object that the caller may not
// read.
func (w *write) hideOtherProjects(err error) error {
	rejection, ok := errors.AsType[*intent.Error](err)
	if _, mustWait := err.(*rules.BusyError); mustWait || !ok || rejection.Kind != intent.Conflict {
		return err
	}
	isUnreadable := func(m field.Mention) bool {
		required := intent.RequireRole([]v1.Role{v1.Viewer, v1.Editor, v1.Admin}, intent.Path(m.Path))
		return required.Project != "" && !w.caller.HasRole(w.state, required)
	}

	hidden := *rejection
	if slices.ContainsFunc(rejection.Mentions, isUnreadable) {
		hidden.Detail = "this change conflicts with an intent that you lack permission to read; revise the change, or ask an admin"
		hidden.Mentions = nil
	}
	hidden.Violations = slices.Clone(rejection.Violations)
	for i, v := range hidden.Violations {
		if slices.ContainsFunc(v.Mentions, isUnreadable) {
			hidden.Violations[i] = field.Violation{Field: v.Field, Message: "is already used by an intent that you lack permission to read; choose another value, or ask an admin"}
		}
	}
	hidden.Violations = slices.CompactFunc(hidden.Violations, func(a, b field.Violation) bool {
		return a.Field == b.Field && a.Message == b.Message
	})
	return &hidden
}
