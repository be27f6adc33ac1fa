package restapi

import (
	"cmp"
	"errors"
	"net/http"
	"path"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// writeResource creates, replaces or deletes an object or a part.
func writeResource(r *Request) (_ *rest.Response, err error) {
	var body any
	if r.Route.Method != http.MethodDelete {
		if body, err = r.ReadBody(); err != nil {
			return nil, err
		}
	}
	return r.writeBody(body)
}

func (r *Request) writeBody(body any) (*rest.Response, error) {
	w, err := r.decodeWrite(body)
	if err != nil {
		return nil, err
	}
	options, err := r.UpdateOptions([]any{r.Route.Method, w.Path, w.Part, w.IfMatch, w.IfNoneMatch, w.Cascade, body})
	if err != nil {
		return nil, err
	}
	if w.Method == intent.Delete || w.IsUpdate() {
		options.Consent = rest.ImpliedConsent
	}

	hadPart := false
	done, err := r.commitWrites([]*emco.Write{w}, options, func(st *state.State) { hadPart = w.Part.IsIn(st.Get(w.Path)) })
	switch {
	case err != nil || !done.IsComplete():
		return done.PendingResponse(), rest.LocateViolations(err, w.Path)
	case r.Route.Method == http.MethodDelete:
		return &rest.Response{Status: http.StatusNoContent, Warnings: warning.Strings(done.Warnings), Revision: done.Revision}, nil
	}
	resp, err := ObjectResponse(done)
	if err != nil || w.Part.Collection == "" {
		return resp, err
	}

	if w.Part.Collection != emco.KeyValues {
		resp.Body = w.Part.Find(r.Latest(), done.Objects[0], warning.Strings(done.Warnings))
	}
	if !hadPart {
		resp.Status = http.StatusCreated
	}
	if url, _ := r.url(); !hadPart && w.Part.Name != "" {
		resp.Location = url
		if r.Route.Method == http.MethodPost {
			resp.Location = path.Join(url, w.Part.Name)
		}
	}
	return resp, nil
}

// decodeWrite returns the valid write that the request's URL, headers and body describe.
func (r *Request) decodeWrite(body any) (*emco.Write, error) {
	url, err := r.url()
	if err != nil {
		return nil, err
	}
	w, err := emco.Decode(intent.Method(r.Route.Method), url, body)
	if err != nil {
		return nil, err
	}
	var stored *intent.Object
	if w.Method == intent.Put {
		stored = r.State.Get(w.Path)
	}
	if err := w.Validate(stored); err != nil {
		return nil, err
	}
	// A cluster that EMCO registers brings its own Istio installation, even if the hub issues CAs.
	if w.Method == intent.Create && w.Path.Kind() == intent.KindCluster {
		if spec := w.Object.Spec.(*v1.ClusterSpec); spec.MeshCA == "" {
			spec.TrustDomain = cmp.Or(spec.TrustDomain, intent.IstioTrustDomain)
		}
	}

	if w.Cascade, err = r.BoolParameter("cascade"); err != nil {
		return nil, err
	}
	w.IfMatch, w.IfNoneMatch, err = r.ReadConditions()
	return w, err
}

// commitWrites commits writes in one transaction. The result's Objects and Effects, and the Op of a rejection, refer to
// writes. inspect is called with the State of each attempt.
func (r *Request) commitWrites(writes []*emco.Write, options pipeline.Options, inspect func(*state.State)) (rest.Committed, error) {
	options.IsFromEMCO = true
	var warnings []warning.Warning
	var sources []int // for each operation, the index of its write
	done, err := r.Commit(func(st *state.State) (_ rules.Command, err error) {
		inspect(st)
		sources = nil
		if r.IsRepeated(st, options) { // the receipt has one effect for each write, so only the paths matter
			return pipeline.Transaction(opsOf(writes)...), nil
		}

		var ops []intent.Op
		if ops, warnings, err = emco.Resolve(st, writes); err != nil {
			return rules.Command{}, err
		}
		if ops, sources, err = emco.EnforceTrafficGroups(st, ops); err != nil {
			return rules.Command{}, err
		}

		// The deletion of a traffic group becomes several operations. The last one determines the write's result.
		command := pipeline.Transaction(ops...)
		command.ReceiptOps = make([]int, len(writes))
		for i, source := range sources {
			command.ReceiptOps[source] = i
		}
		return command, nil
	}, options)
	if rejection, ok := errors.AsType[*intent.Error](err); ok && rejection.Op < len(sources) {
		rejection.Op = sources[rejection.Op]
		writes[rejection.Op].RespellFields(rejection)
	}
	if err != nil {
		return done, err
	}

	done.Warnings = append(done.Warnings, warnings...)
	for i, source := range sources { // sources[i] <= i
		done.Objects[source] = done.Objects[i]
		done.Effects[source] = done.Effects[i]
	}
	return done, nil
}

// opsOf returns the operation of each write, as the request states it.
func opsOf(writes []*emco.Write) []intent.Op {
	ops := make([]intent.Op, len(writes))
	for i, w := range writes {
		ops[i] = w.Op
	}
	return ops
}

// ObjectResponse returns the response to a write of one object.
func ObjectResponse(done rest.Committed) (*rest.Response, error) {
	o := done.Objects[0]
	if o == nil {
		return nil, problem.New(http.StatusGone,
			"this write was already applied at revision "+done.Revision.String()+", and the object has since been deleted")
	}
	body := emco.ObjectOf(o)
	body.Warnings = warning.Strings(done.Warnings)
	// If the write was retried after someone else changed the object, the original ETag keeps the client from
	// overwriting that change.
	resp := &rest.Response{Status: http.StatusOK, Body: body, ETag: min(o.Revision(), done.Revision).String(), Revision: done.Revision}
	if done.Effects[0] == intent.Created {
		resp.Status = http.StatusCreated
		resp.Location = emco.URLOf(o.Path)
	}
	return resp, nil
}
