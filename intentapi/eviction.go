package intentapi

import (
	"errors"
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/admission"
)

// addEviction lets a command evict the tenants' objects in its way, if the request has evict=true. The
// store finds the conflicts itself, but only this node can tell which units would become invalid.
func (r *request) addEviction(command *state.Command) error {
	evicts, err := r.BoolParameter("evict")
	if err != nil || !evicts {
		return err
	}
	if _, asksForWaves := r.Gin.GetQuery("rollout"); asksForWaves {
		return rest.InvalidParameter("evict", "can't be given with rollout, because tenants could go on changing their objects between the waves")
	}
	command.Eviction = &state.Eviction{}
	for r.Context.Err() == nil {
		next, result, err := r.applyLocally(*command)
		if err != nil {
			return err
		}
		_, err = admission.ValidateChanges(r.Context, r.Set, next, result.Changes, r.CanRead)
		invalid, ok := errors.AsType[*admission.UnitError](err)
		if !ok || !r.Set.CanEvict(invalid.Unit, command.Ops) {
			break
		}
		command.Eviction.Invalid = append(command.Eviction.Invalid, invalid.Unit)
	}
	return nil
}

// maxNamedEvictions is the largest number of evicted objects that the response to one write names.
const maxNamedEvictions = 100

// describeEvictions returns a warning for each evicted object, except those below a deleted one.
func describeEvictions(changes []state.Change) (out []string) {
	isDeleted := map[intent.Path]bool{}
	for _, c := range changes {
		if c.IsEviction {
			isDeleted[c.Path] = c.New == nil
		}
	}
	for _, c := range changes {
		if !c.IsEviction || isDeleted[c.Path.Parent()] {
			continue
		}
		if len(out) == maxNamedEvictions {
			return append(out, "the write evicts more objects, which a dry run and the audit show")
		}
		verb := "changes"
		if c.New == nil {
			verb = "deletes"
		}
		out = append(out, fmt.Sprintf("to make way, the write %s the %s %s", verb, c.Path.Kind().Noun(), c.Path))
	}
	return out
}
