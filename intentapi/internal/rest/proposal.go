package rest

import (
	"errors"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// SetAuthor adds to a command its time, its author, and the roles that the author must
// still have when the command is applied.
func (r *Request) SetAuthor(command *state.Command) {
	command.At, command.By, command.Tenant = r.CommandTime(), r.Caller.Name, r.tenant
	command.Authorization = r.Authorization()
	command.Confined = !r.Caller.HasRole(r.Set, intent.EditAllProjects)
}

// Propose adds a command to the replicated log, and returns its result.
func (r *Request) Propose(command state.Command) (state.Result, error) {
	if r.IsDryRun() { // its author may be a viewer
		return state.Result{}, errDryRun
	}
	if err := r.Context.Err(); err != nil { // after the proposal, the outcome would be unknown
		return state.Result{}, err
	}
	result, err := r.server.Store.Propose(r.Context, command)
	return result, r.RecordOutcome(command.Ops, result.Revision, err)
}

// RecordOutcome keeps the changes of a proposal for the audit log, and returns its
// error. An error that does not say that nothing was changed becomes
// [intent.ErrUnknownOutcome].
func (r *Request) RecordOutcome(ops []intent.Op, revision intent.Revision, err error) error {
	if _, ok := errors.AsType[*intent.Error](err); ok || errors.Is(err, intent.ErrUnavailable) || errors.Is(err, intent.ErrTooLarge) {
		return err
	}
	r.hasWritten, r.written, r.writtenRevision = true, ops, revision
	if err != nil {
		r.writtenRevision = 0
		err = errors.Join(intent.ErrUnknownOutcome, err)
	}
	return err
}

// CommandTime returns the time for a command: nodes have no clock when they apply it.
func (r *Request) CommandTime() time.Time { return r.server.Now().UTC().Truncate(time.Millisecond) }
