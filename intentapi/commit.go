package intentapi

import (
	"context"
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/admission"
	"github.com/meshwright/meshwright/snapshot/grant"
)

// commit proposes the operations of a command as one transaction. With dryRun=true it
// commits nothing, and returns a preview. Raft's part begins in raftstore/propose.go, and each
// node then applies the command in internal/state/apply.go.
func (r *request) commit(command state.Command) (commitResult, error) {
	command.Kind = state.Transact
	done, err := r.commitJudged(command)
	return done, r.hideOtherProjects(err)
}

// commitOnce is one attempt of [request.commit], with the current objects.
//
// A write that changes nothing gets the current warnings: those of the first time are
// not stored.
func (r *request) commitOnce(command state.Command) (commitResult, error) {
	dryRun, err := r.BoolParameter("dryRun")
	if err != nil {
		return commitResult{}, err
	}
	r.SetAuthor(&command)
	if dryRun {
		command.ID = ""
	}
	if err := r.addLease(&command); err != nil {
		return commitResult{}, err
	}
	command, unlisted, err := r.deleteUnlisted(command)
	if err != nil {
		return commitResult{}, err
	}
	if command, err = r.leaveDeletionsToRollouts(command); err != nil {
		return commitResult{}, err
	}
	next, result, err := r.applyGranted(command)
	done := commitResult{Result: result, unlisted: unlisted}
	if err != nil {
		return done, err
	}
	findWarnings := func(ctx context.Context) ([]string, error) {
		return admission.CurrentWarnings(ctx, next, r.CanRead, pathsOf(command.Ops)...)
	}
	if !result.Repeated && len(result.Changes) > 0 {
		valid, err := admission.ValidateChanges(r.Context, r.Set, next, result.Changes, r.CanRead)
		if err != nil {
			return done, err
		}
		findWarnings = valid.Warnings
	}
	if err := r.checkGeneratedObjects(&command, next, result); err != nil {
		return done, err
	}
	done.warnings = append(done.warnings, r.successorWarnings()...)
	done.warnings = append(done.warnings, grant.Warnings(next, result.Changes)...)
	done.warnings = append(done.warnings, r.warnUnencryptedKeys(command.Ops)...)
	if r.isClaim {
		done.warnings = append(done.warnings, claimWarnings(next, command.Ops[0].Path)...)
	}
	if err := r.planRollout(&command, next, &done); err != nil {
		return done, err
	}
	losses, err := r.guardCommand(&command, next, &done)
	if err != nil {
		return done, err
	}
	if len(losses) > 0 && !dryRun {
		return done, problem.Unconfirmed(losses)
	}
	if !r.isOffline {
		found, err := findWarnings(r.Context)
		if err != nil {
			return done, err
		}
		done.warnings = append(found, done.warnings...)
	}
	if dryRun {
		if done.preview, err = r.previewChanges(r.Set, next, result.Changes, r.CanSee); err != nil {
			return done, err
		}
		done.preview.NeedsConfirmation = losses
		if command.Rollout != nil {
			done.preview.Steps, _ = groupSteps(r.Set, command.Rollout.Steps, nil, &done.preview.ClusterGroups)
		}
		r.compareWithRollouts(done.preview, next, command.Ops)
		r.noteRunningRollouts(r.Set, command.Ops, &done)
		return done, nil
	}
	if r.isClaim && next == r.Set {
		return done, nil
	}
	if done.Result, err = r.proposeJudged(command); err != nil {
		return done, err
	}
	if command.Rollout != nil || done.Repeated {
		done.rollout = r.startedRollout(done.Result)
	}
	r.noteRunningRollouts(r.Store.Set(), command.Ops, &done)
	return done, nil
}

// applyLocally applies a command to this node's Set, without committing it. Before
// it returns a refusal, it tries again with everything that is committed: the client
// may have written to another node just before.
func (r *request) applyLocally(command state.Command) (*state.Set, state.Result, error) {
	next, result, err := r.Set.Apply(command)
	if err == nil {
		return next, result, nil
	}
	if err := r.Barrier(); err != nil {
		return nil, result, err
	}
	if current := r.Store.Set(); current != r.Set {
		r.Set = current
		next, result, err = r.Set.Apply(command)
	}
	return next, result, err
}

// commitOperation commits one operation, under the conditions of the request's headers.
func (r *request) commitOperation(op intent.Op) (commitResult, error) {
	var err error
	if op.IfMatch, op.IfNoneMatch, err = r.readConditions(); err != nil {
		return commitResult{}, err
	}
	key, err := r.IdempotencyKey()
	if err != nil {
		return commitResult{}, err
	}
	done, err := r.commit(state.Command{ID: key, Ops: []intent.Op{op}})
	return done, locateViolations(err, op.Path)
}

// commitOperations commits the operations of a transaction.
func (r *request) commitOperations(ops []intent.Op) (commitResult, error) {
	if err := r.AuthorizeOps(ops); err != nil {
		return commitResult{}, err
	}
	key, err := r.IdempotencyKey()
	if err != nil {
		return commitResult{}, err
	}
	return r.commit(state.Command{ID: key, Ops: ops})
}

// commitResult is the result of a command, or of its dry run.
type commitResult struct {
	state.Result
	unlisted []intent.Path     // of the operations that follow those of the request, see children.go
	warnings []string          // for the author of the command
	rollout  *response.Rollout // that the command has started, or has only repeated
	running  []string          // rollouts that were delivering some of its operations already
	preview  *response.Preview // of a dry run
}

// isStored reports whether the objects are now as the command says.
func (c *commitResult) isStored() bool { return c.preview == nil && c.rollout == nil }

// pendingResponse returns the response to a dry run or to the start of a rollout, else nil.
func (c *commitResult) pendingResponse() *rest.Response {
	switch {
	case c.preview != nil:
		c.preview.Warnings = append(c.preview.Warnings, c.warnings...)
		c.preview.Running = c.running
		return &rest.Response{Status: http.StatusOK, Body: c.preview}
	case c.rollout != nil:
		c.rollout.Warnings, c.rollout.Running = c.warnings, c.running
		return &rest.Response{Status: http.StatusAccepted, Body: c.rollout, Location: "/v2/rollouts/" + c.rollout.Name, Revision: c.Revision}
	}
	return nil
}

func pathsOf(ops []intent.Op) []intent.Path {
	var out []intent.Path
	for _, op := range ops {
		out = append(out, op.Path)
	}
	return out
}

// warnUnencryptedKeys returns a warning for each private key that a write would store
// without encryption.
func (a *API) warnUnencryptedKeys(ops []intent.Op) []string {
	if !a.WarnUnencryptedKeys {
		return nil
	}
	var out []string
	for _, op := range ops {
		if codec.HasPrivateKey(op.Object) {
			out = append(out, string(op.Path)+": its private key is not encrypted in the store's files and backups: start the nodes with --encryption-key-file")
		}
	}
	return out
}
