package intentapi

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// maxManagerName limits the length of a field manager's name.
const maxManagerName = 128

// applyFields merges the fields that one manager sends into an object, as server-side apply
// does in Kubernetes. The merge is made with the current object, and made again if somebody
// else changes that meanwhile.
func applyFields(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	manager := r.Gin.Query("fieldManager")
	if manager == "" || len(manager) > maxManagerName {
		return nil, rest.InvalidParameter("fieldManager", "must name the writer, in 1 to 128 bytes")
	}
	force, err := r.BoolParameter("force")
	if err != nil {
		return nil, err
	}
	fields, err := r.ReadBody()
	if err != nil {
		return nil, err
	}
	codec.RestoreKey(r.Set, p, fields)
	r.knowsManagers = true
	done, err := r.updateObject(p, []any{"apply", p, manager, force, fields}, func(old *intent.Object) (*intent.Object, error) {
		body, managers, err := r.merger.Apply(old, p, fields, manager, force)
		if err != nil {
			return nil, err
		}
		o, err := r.decoder.DecodeObject(p.Kind(), p, false, body)
		if o != nil {
			o.Metadata.ManagedFields = managers
		}
		return o, err
	})
	if err != nil || !done.isStored() {
		return done.pendingResponse(), err
	}
	return objectResponse(done)
}

// setManagers returns a command with the managers of the fields that it changes. It then holds
// only for the current versions of these objects. isConditional says whether that has added a condition.
func (r *request) setManagers(command state.Command) (managed state.Command, isConditional bool, err error) {
	if r.knowsManagers {
		return command, false, nil
	}
	seen := map[intent.Path]bool{}
	for i, op := range command.Ops {
		old := r.Set.Get(op.Path)
		if op.Object == nil || old == nil || len(old.Metadata.ManagedFields) == 0 || seen[op.Path] {
			continue
		}
		if len(seen) == 0 { // an idempotency key stands for the command without the managers
			if command, err = command.WithDigest(); err != nil {
				return command, false, err
			}
			command.Ops = slices.Clone(command.Ops)
		}
		seen[op.Path] = true
		o := *op.Object
		if o.Metadata.ManagedFields, err = r.merger.Update(old, op.Object, cmp.Or(r.Caller.Name, "unknown")); err != nil {
			return command, false, err
		}
		command.Ops[i].Object = &o
		if len(op.IfMatch) == 0 && !op.IfNoneMatch {
			command.Ops[i].IfMatch = []string{old.Metadata.ResourceVersion}
			isConditional = true
		}
	}
	return command, isConditional, nil
}
