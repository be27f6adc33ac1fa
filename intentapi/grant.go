package intentapi

import (
	"cmp"
	"errors"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/grant"
)

// applyGranted is [request.applyLocally], and refuses a tenant's command whose intents claim more than
// their project is granted.
func (r *request) applyGranted(command state.Command) (*state.Set, state.Result, error) {
	next, result, err := r.applyLocally(command)
	if !command.Confined {
		return next, result, err
	}
	var missing error
	if err == nil {
		missing = cmp.Or(grant.CheckIntents(next, changingOps(command.Ops, result)), checkAmendedRollouts(next, command.Ops, result.Changes))
	} else if refusal, ok := errors.AsType[*intent.Error](err); ok && refusal.Kind != intent.Precondition && refusal.Kind != intent.Forbidden {
		missing = grant.CheckOperations(r.Set, command.Ops)
	}
	if missing == nil {
		return next, result, err
	}
	if err := r.Barrier(); err != nil { // an admin may have written the grant to another node just before
		return next, result, err
	}
	current := r.Store.Set()
	if slices.ContainsFunc(state.GrantingProjects(command.Ops), func(p intent.Path) bool { return current.Get(p) != r.Set.Get(p) }) {
		missing = state.ErrOutdated
	}
	return next, result, missing
}

// checkAmendedRollouts checks the rest of each tenant's rollout that a write takes objects out of. The rest
// may have fit only together with these, such as an intent with the move of its group. A deletion takes
// out everything below its object too, so it needs no check.
func checkAmendedRollouts(next *state.Set, ops []intent.Op, changes []state.Change) error {
	if !slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Object != nil }) {
		return nil
	}
	for _, c := range changes {
		if c.Path.Kind() != intent.KindRollout || c.Old == nil || c.New == nil {
			continue
		}
		was, is := c.Old.Spec.(*intent.RolloutSpec), c.New.Spec.(*intent.RolloutSpec)
		if !is.Confined || is.Progress.Phase.IsFinal() || reflect.DeepEqual(was.Ops, is.Ops) {
			continue
		}
		if grant.CheckIntents(next.WithRollout(c.New), is.Ops) != nil { // its text could name objects of another project
			return intent.Errorf(intent.Forbidden, "the write takes objects out of rollout %s, whose rest would then need more than its project is granted: abort the rollout first", c.Path.Name())
		}
	}
	return nil
}

// checkGeneratedObjects refuses a tenant's command whose objects exceed the grants. It notes in the
// command which grants it has passed, so that the store notices if they change before it is applied.
func (r *request) checkGeneratedObjects(command *state.Command, next *state.Set, result state.Result) error {
	command.GrantsAt = new(intent.Revision(0)) // the author may become a tenant meanwhile
	if !command.Confined {
		return nil
	}
	*command.GrantsAt = r.Set.Revision()
	return grant.CheckObjects(r.Context, next, changingOps(command.Ops, result))
}

// changingOps returns the operations of a command, without the objects of those that change nothing. So a
// tenant can apply a folder again after one of its intents has lost a grant.
func changingOps(ops []intent.Op, result state.Result) []intent.Op {
	if result.Repeated {
		return nil
	}
	ops = slices.Clone(ops)
	for i, effect := range result.Effects {
		if effect == intent.Unchanged {
			ops[i].Object = nil
		}
	}
	return ops
}
