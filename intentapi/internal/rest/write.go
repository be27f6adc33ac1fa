package rest

import (
	"errors"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// Submit sends the caller's write through p, and records it for the audit log.
func (r *Request) Submit(p *pipeline.Pipeline, operations pipeline.Operations, options pipeline.Options) (*pipeline.Result, error) {
	options.DryRun = r.IsDryRun() // override the handler's options, because the caller may be a viewer
	options.Message = r.message()
	caller := pipeline.Caller{Identity: r.Caller, Required: r.required, Tenant: r.tenant, CanRead: r.CanRead, CanSee: r.CanSee}
	if r.isAdminPlan && options.DryRun {
		caller.Identity = access.Unrestricted // CanRead and CanSee still limit the response
	}
	result, err := p.Submit(r.Context, caller, operations, options)
	// Installers repeat their registration in each round.
	isRoutine := len(result.Changes)+len(result.Warnings) == 0 && rules.IsRegistration(p.Store.State(), result.Command)
	isCommitted := err == nil && !options.DryRun
	if (isCommitted && !isRoutine) || errors.Is(err, intent.ErrUnknownOutcome) {
		r.hasWritten, r.written, r.writtenRevision = true, result.Command.Ops, result.Revision
	}
	return result, err
}

// RecordOutcome records an action that bypasses the pipeline for the audit log, and returns the action's error.
// Any error that does not guarantee that nothing was changed is joined with [intent.ErrUnknownOutcome].
func (r *Request) RecordOutcome(revision intent.Revision, err error) error {
	if _, ok := errors.AsType[*intent.Error](err); ok || errors.Is(err, intent.ErrUnavailable) {
		return err
	}
	r.hasWritten, r.writtenRevision = true, revision
	if err != nil {
		r.writtenRevision = 0
		err = errors.Join(intent.ErrUnknownOutcome, err)
	}
	return err
}

// CommandTime returns the current time, truncated to the store's precision.
func (r *Request) CommandTime() time.Time { return r.server.Now().UTC().Truncate(time.Millisecond) }

// HasReceipt reports whether the caller has already used an idempotency key.
func (r *Request) HasReceipt(st *state.State, key string) bool {
	_, ok := st.Receipt(r.tenant, key)
	return ok
}
