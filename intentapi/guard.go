package intentapi

import (
	"errors"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// The guard refuses a write that takes protection or routes from a cluster, unless the request
// has confirm=true. Two kinds of requests are exempt: those that only delete objects which they name,
// and those for the resources of EMCO's orchestrator, whose clients can't confirm.

// guardCommand returns the losses for which a command needs confirmation. next and done are its outcome
// as a plain write. An exempt command gets warnings instead.
func (r *request) guardCommand(command *state.Command, next *state.Set, done *commitResult) (losses []string, err error) {
	isConfirmed, err := r.BoolParameter("confirm")
	if err != nil || isConfirmed || done.Repeated {
		return nil, err
	}
	losses, err = traffic.Losses(r.Context, r.Set, next, done.Changes, r.CanSee)
	if err != nil {
		return nil, err
	}
	if r.isExempt {
		done.warnings = append(done.warnings, losses...)
		return nil, nil
	}
	command.Basis = new(r.Set.Revision())
	return losses, nil
}

// maxJudgments bounds how often the effect of one write is judged.
const maxJudgments = 50

// commitJudged commits a command, and judges it again if the verdict was about an outdated Set. The
// other writes of this node wait for such an attempt, because a steady stream of them could make each
// verdict outdated.
func (r *request) commitJudged(command state.Command) (commitResult, error) {
	done, err := r.commitCurrent(command)
	if p, ok := errors.AsType[*problem.Problem](err); ok && p.Type == problem.UnconfirmedType {
		if err := r.Barrier(); err != nil { // the client may have written to another node just before
			return done, err
		}
		if r.Store.Set().Revision() != r.Set.Revision() {
			err = state.ErrOutdated
		}
	}
	for attempt := 1; errors.Is(err, state.ErrOutdated) && attempt < maxJudgments; attempt++ {
		done, err = r.commitAlone(command)
	}
	return done, err
}

func (r *request) commitCurrent(command state.Command) (commitResult, error) {
	r.Set = r.Store.Set()
	return r.commitOnce(command)
}

// maxTenantAlone bounds the time for which a tenant's attempt holds up the other writes. A tenant can make
// its own verdicts both costly and outdated.
const maxTenantAlone = 50 * time.Millisecond

// commitAlone judges and commits a command while this node proposes no other transaction.
func (r *request) commitAlone(command state.Command) (commitResult, error) {
	if r.IsDryRun() { // it proposes nothing, so no write has to wait for it
		return r.commitCurrent(command)
	}
	r.writing.Lock()
	unlock := sync.OnceFunc(r.writing.Unlock)
	defer unlock()
	if !r.Caller.HasRole(r.Set, intent.EditAllProjects) {
		defer time.AfterFunc(maxTenantAlone, unlock).Stop()
	}
	r.isAlone = true
	defer func() { r.isAlone = false }()
	return r.commitCurrent(command)
}

// proposeJudged proposes a transaction. Only this step holds up [request.commitAlone], and through it all
// other writes: a costly judgment or dry run does not.
func (r *request) proposeJudged(command state.Command) (state.Result, error) {
	if !r.isAlone {
		r.writing.RLock()
		defer r.writing.RUnlock()
	}
	return r.Propose(command)
}
