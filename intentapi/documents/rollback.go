package documents

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// rollBack restores a document to its version at a revision or time. With cascade=true, it restores everything
// in a group.
func rollBack(r *request) (*rest.Response, error) {
	if err := r.CatchUp(); err != nil { // the revision may come from another node
		return nil, err
	}
	p, err := r.NamedObject(http.MethodPut)
	if err != nil {
		return nil, err
	}
	cascade, err := r.BoolParameter("cascade")
	if err != nil {
		return nil, err
	} else if cascade && p.Kind() != intent.KindGroup && p.Kind() != intent.KindService {
		return nil, rest.InvalidParameter("cascade", "is only supported for groups")
	}
	var body struct {
		To any `json:"to"` // a revision as a number or a string, or a time
	}
	if err := r.ReadForm("Rollback", &body); err != nil {
		return nil, err
	}
	restore, err := r.findRollback(p, fmt.Sprint(body.To), cascade || p.Kind() == intent.KindService)
	if err != nil {
		return nil, rest.LocateViolations(err, "")
	}
	options, err := r.documentOptions(body)
	if err != nil {
		return nil, err
	}
	options.IsRollback = true
	options.RoleFor = nil // the role for p also covers its children and their saved state

	done, err := r.commitDocuments(func(st *state.State) (rules.Command, error) {
		if err := r.checkDocumentVersion(st, p); err != nil {
			return rules.Command{}, err
		}
		command, err := restore(st)
		command.Ops = withCurrentApplySets(st, command.Ops)
		return command, err
	}, options)
	if err != nil {
		return nil, rest.LocateViolations(err, "")
	}
	done.Warnings = append(done.Warnings, warnOfRestoredClients(done.Diff)...)
	return documentResponse(&done), nil
}

// withCurrentApplySets returns ops without any change to the apply set of an existing object. An earlier version may be from
// before the object has joined or left a set.
func withCurrentApplySets(st *state.State, ops []intent.Op) []intent.Op {
	ops = slices.Clone(ops)
	for i, op := range ops {
		if current := st.Stored(op.Path); current != nil && op.Object != nil && !op.Path.IsEntry() {
			ops[i].Object = op.Object.WithApplySet(current.ApplySet())
		}
	}
	return ops
}

// maxRestoredClients limits the clients that the warning of a rollback names.
const maxRestoredClients = 20

// warnOfRestoredClients names the clients to which a rollback gives access. Its author has not seen a document that lists them.
func warnOfRestoredClients(d *diff.Diff) []warning.Warning {
	undone := d.New.ChangesTo(d.Old, state.ChangedPaths(d.Changes))
	clients := slices.DeleteFunc(rules.RevokedAccess(d.New, d.Old, undone), func(p intent.Path) bool {
		return p.Kind() != intent.KindClient || d.New.Get(p) == nil
	})
	if len(clients) == 0 {
		return nil
	}
	return []warning.Warning{warning.New(warning.RevocationReverted, clients[0],
		"the rollback gives access back to "+pipeline.JoinNames(clients, maxRestoredClients)+
			": to revoke a client again, run `meshwright delete client`")}
}

// findRollback returns the operations that restore the object at p to its version at moment.
func (r *request) findRollback(p intent.Path, moment string, withChildren bool) (pipeline.Operations, error) {
	// The history may contain a version of a single object from before its oldest complete revision.
	old := r.State.Version(p, moment)
	if old == nil || withChildren {
		earlier, err := r.StateAt("", moment, "/to")
		if err != nil {
			return nil, err
		}
		old = earlier.Stored(p)
		if old == nil {
			return nil, intent.Errorf(intent.NotFound, "%s did not exist at revision %s: see its history",
				document.Name(p), earlier.Revision())
		}
		if withChildren {
			return func(st *state.State) (rules.Command, error) {
				ops, err := restoreOperations(st, earlier, p)
				return pipeline.Transaction(ops...), err
			}, nil
		}
	}
	// The rules may have changed since.
	return pipeline.Fixed(pipeline.Transaction(intent.Op{Method: intent.Put, Path: p, Object: old})), old.Validate()
}

// restoreOperations returns the operations that restore the intent at top and its descendants to their versions
// in earlier. It fails if they are no longer valid.
func restoreOperations(st, earlier *state.State, top intent.Path) ([]intent.Op, error) {
	ops := rules.OpsToRestore(st, earlier, top)
	for _, op := range ops {
		if op.Object == nil {
			continue
		}
		if err := op.Object.Validate(); err != nil { // the rules may have changed since
			return nil, err
		}
	}
	return ops, nil
}
