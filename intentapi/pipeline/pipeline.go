// Package pipeline admits and commits the writes of users, like the admission chain of Kubernetes.
// This file lists the stages of a write in order. See docs/design/write-path.md.
package pipeline

import (
	"context"
	"errors"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// stages run in order against one State, and any stage can reject the write. If a concurrent write changes
// something that they have read, all stages run again.
var stages = []func(context.Context, *write) error{
	// Apply the operations to a copy of the state. The rules cover idempotency keys, roles, references and quotas.
	applyRules,

	// Check what the clusters would receive.
	checkIntentGrants,
	validateObjects,
	checkObjectGrants,
	checkRolloutGrants,
	checkClosedNamespaces,
	checkProtection,

	// Decide how the change is delivered, and whether the author must confirm it.
	planRollout,
	checkHeldStates,
	applyConfirmations,
	guardLosses,
}

// warners produce warnings after the write is committed, or at the end of a dry run. They can't reject the
// write.
var warners = []func(context.Context, *write) ([]warning.Warning, error){
	warnOfIgnoredFields,
	lintIntents,
	warnOfSuccessor,
	warnOfNewTimeline,
	warnOfRestoredClusters,
	warnOfKeptRetirements,
	warnOfPausedClusters,
	warnOfStaleCopies,
	warnOfLeftoverCopies,
	warnOfClusterDrains,
	warnOfFacts,
	warnOfExpiredCertificates,
	warnOfGrants,
	warnOfUnencryptedKeys,
	warnOfRevert,
	warnOfHeldRevocations,
	warnOfKeptPolicies,
	warnOfRestoredAccess,
	warnOfRevokedSets,
	warnOfDrift,
}

// Submit runs a write through the stages and commits it, unless it is a dry run.
//
// If the write is rejected, the error is an [intent.Error], a [problem.Problem], or the error that operations
// returned. Other errors come from [state.Writer.Update]. The result is never nil. After an error, only its
// Command is set, to whatever the stages had built so far.
func (p *Pipeline) Submit(ctx context.Context, caller Caller, operations Operations, options Options) (*Result, error) {
	w := &write{}
	applied, err := p.Store.Update(ctx, caller.priority(p.Store.State(), options), func(st *state.State) (_ *state.Outcome, err error) {
		if options.DryRun {
			if w, err = p.plan(ctx, st, caller, operations, options); err != nil {
				return nil, err
			}
			return nil, w.decision.Outcome.CheckFields(st.Format())
		}
		if w, err = p.admit(ctx, st, caller, operations, options); err != nil {
			return nil, err
		}
		return w.decision.Outcome, nil
	})
	if busy, mustWait := errors.AsType[*rules.BusyError](err); mustWait {
		err = w.postpone(ctx, busy, operations)
	}
	if ctx.Err() != nil && errors.Is(err, intent.ErrUnavailable) {
		err = ctx.Err() // the store is not at fault
	}
	if err != nil {
		return &Result{Command: w.command}, err
	}

	result := w.result(applied)
	for _, warn := range warners {
		warnings, err := warn(ctx, w)
		if err != nil { // the write stays committed
			warnings = []warning.Warning{warning.New(warning.WarningsOmitted, "", "some warnings may be missing: "+err.Error())}
		}
		result.Warnings = append(result.Warnings, warnings...)
	}
	result.Warnings = append(result.Warnings, w.warnings...)
	return result, nil
}

// admit runs the stages against st. The write is never nil.
func (p *Pipeline) admit(ctx context.Context, st *state.State, caller Caller, operations Operations, options Options) (*write, error) {
	w := &write{Pipeline: p, Options: options, caller: caller, state: st}
	if err := w.newCommand(operations); err != nil {
		return w, err
	}
	for _, stage := range stages {
		if err := stage(ctx, w); err != nil {
			return w, w.hideOtherProjects(err)
		}
	}
	return w, nil
}

// A Pipeline submits writes to a store.
type Pipeline struct {
	Store Store
	Now   func() time.Time

	// HasSuccessor reports whether an agent has recently reported that this store was replaced by another
	// store. It may be nil.
	HasSuccessor func() bool

	// IsInUse reports whether a cluster is in service, and its agent or istiod is connected. It may be nil.
	IsInUse func(ctx context.Context, cluster intent.Path) bool

	// Connections returns the xDS connections of a cluster. It may be nil.
	Connections func(context.Context, *state.State, intent.Path) []response.ConnectionStatus

	// WarnUnencryptedKeys reports whether a member may store private keys unencrypted. It may be nil.
	WarnUnencryptedKeys func() bool
}

// Store is the state that a Pipeline writes.
type Store interface {
	state.Updater
	State() *state.State
}
