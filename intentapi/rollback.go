package intentapi

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// rollBackObject writes an object as it was at an earlier version, like a PUT of that
// content. It brings back a deleted object.
func rollBackObject(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	body, err := r.ReadForm("Rollback")
	if err != nil {
		return nil, err
	}
	version := body["resourceVersion"].(string)
	old, err := r.findVersion(p, version)
	if err != nil {
		return nil, err
	}
	o, err := r.revalidateObject(old)
	if err != nil {
		return nil, describeVersion(err, version)
	}
	done, err := r.commitOperation(intent.Op{Method: intent.Put, Path: p, Object: o})
	if err != nil || !done.isStored() {
		return done.pendingResponse(), describeVersion(err, version)
	}
	return objectResponse(done)
}

// findVersion returns an object as it was at one of its versions. It asks for everything
// that is committed before it gives up: the client may know a version from another
// node.
func (r *request) findVersion(p intent.Path, version string) (*intent.Object, error) {
	if o := r.State.Version(p, version); o != nil {
		return o, nil
	}
	if err := r.Barrier(); err != nil {
		return nil, err
	}
	r.State = r.Store.State()
	if o := r.State.Version(p, version); o != nil {
		return o, nil
	}
	return nil, intent.Errorf(intent.NotFound, "version %q of the %s does not exist, or is no longer kept: see the object's history for its versions", version, p.Kind().Noun())
}

// revalidateObject decodes a stored object like the body of a write: the rules may have
// changed since it was stored.
func (a *API) revalidateObject(o *intent.Object) (*intent.Object, error) {
	text, err := manifest.EncodeJSON(o)
	if err != nil {
		return nil, err
	}
	body, err := manifest.DecodeJSON(text)
	if err != nil {
		return nil, err
	}
	return a.decoder.DecodeObject(o.Kind(), o.Path, false, body)
}

// restoreIntent writes an intent and everything below it as it was at a moment, in one transaction.
func restoreIntent(r *request) (*rest.Response, error) {
	top, err := r.Path()
	if err != nil {
		return nil, err
	}
	if err := r.catchUp(); err != nil { // the revision may be from another node
		return nil, err
	}
	body, err := r.ReadForm("IntentRestore")
	if err != nil {
		return nil, err
	}
	earlier, err := r.stateAt("", fmt.Sprint(body["to"]), "/to")
	if err != nil {
		return nil, err
	}
	if earlier.Get(top) == nil {
		return nil, intent.Errorf(intent.NotFound, "the %s did not exist at revision %s: see its history", top.Kind().Noun(), earlier.Revision())
	}
	options, err := r.updateOptions([]any{"restore", top, body})
	if err != nil {
		return nil, err
	}
	done, err := r.commit(func(st *state.State) (rules.Command, error) {
		ops, err := restoreOperations(st, earlier, top)
		return pipeline.Transaction(ops...), err
	}, options)
	if err != nil || !done.isStored() {
		return done.pendingResponse(), locateViolations(err, "")
	}
	out := response.Transaction{Revision: done.Revision, Results: []response.OperationResult{}, Warnings: done.Warnings}
	for _, c := range done.Changes {
		if c.Path.IsWithin(top) {
			out.Results = append(out.Results, response.OperationResult{Path: c.Path, Effect: c.Effect(), Object: objectBody(c.New)})
		}
	}
	return &rest.Response{Status: http.StatusOK, Body: out, Revision: done.Revision}, nil
}

// restoreOperations returns the operations that restore an intent, if they are legal.
func restoreOperations(st, earlier *state.State, top intent.Path) ([]intent.Op, error) {
	for _, o := range rolloutsWithin(st, top) {
		if o.RolloutSpec().Progress.Phase != waves.RollingBack {
			return nil, intent.Errorf(intent.Conflict, "rollout %s would change the %s again: abort it first", o.Path.Name(), top.Kind().Noun())
		}
	}
	// A service into which the store writes a limit is not restored with its client.
	ops := slices.DeleteFunc(rules.OpsToRestore(st, earlier, top), func(op intent.Op) bool { return !op.Path.IsWithin(top) })
	for _, op := range ops {
		if op.Object == nil {
			continue
		}
		if err := op.Object.Validate(); err != nil { // the rules may have changed since
			return nil, locateViolations(err, "")
		}
	}
	return ops, nil
}
