package intentapi

import (
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// postTransaction applies a transaction's operations atomically.
func postTransaction(r *request) (*rest.Response, error) {
	body, err := r.ReadBody()
	if err != nil {
		return nil, err
	}
	codec.RestoreKeys(r.State, body, r.CanRead)
	ops, updates, err := decodeTransaction(r.decoder, body)
	if err != nil {
		return nil, err
	}
	options, err := r.updateOptions([]any{body})
	if err != nil {
		return nil, err
	}
	options.Consent.IsImplied = !slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Method != intent.Delete })
	if err := r.AuthorizeOps(ops); err != nil { // before a rejection can reveal the content of an object
		return nil, err
	}

	var warnings []string
	done, err := r.commit(func(st *state.State) (command rules.Command, err error) {
		command, warnings, err = resolveTransaction(st, ops, updates)
		return command, err
	}, options)
	done.Warnings = append(done.Warnings, warnings...)
	if err != nil || !done.isComplete() {
		return done.pendingResponse(), locateOperation(err, ops)
	}

	out := response.Transaction{Revision: done.Revision, Results: []response.OperationResult{}, Running: done.Running, Warnings: done.Warnings}
	for i, op := range ops {
		out.Results = append(out.Results, response.OperationResult{Path: op.Path, Effect: done.Effects[i], Object: objectBody(done.Objects[i])})
	}
	return &rest.Response{Status: http.StatusOK, Body: out, Revision: done.Revision}, nil
}

// resolveTransaction returns the command for ops. updates holds the partial updates, keyed by their index in
// ops.
func resolveTransaction(st *state.State, ops []intent.Op, updates map[int]*update) (rules.Command, []string, error) {
	resolved, warnings, err := resolveUpdates(st, ops, updates)
	return pipeline.Transaction(resolved...), warnings, err
}

// decodeTransaction decodes all operations. Operations that are partial updates have no object yet. The error
// lists all schema violations or, if there are none, all invalid values.
func decodeTransaction(decoder codec.Decoder, body any) ([]intent.Op, map[int]*update, error) {
	if violations := decoder.Document.Check("Transaction", body); len(violations) > 0 {
		return nil, nil, problem.Malformed(violations...)
	}
	list := body.(map[string]any)["operations"].([]any)
	if len(list) == 0 || len(list) > intent.MaxOps {
		return nil, nil, problem.Malformed(field.Violation{Field: "/operations", Message: "must contain 1 to " + strconv.Itoa(intent.MaxOps) + " operations, got " + strconv.Itoa(len(list))})
	}
	var ops []intent.Op
	updates := map[int]*update{}
	var form, values []field.Violation
	for i, item := range list {
		op, u, err := decodeOperation(decoder, item.(map[string]any))
		ops = append(ops, op)
		if u != nil {
			updates[i] = u
		}
		if err == nil {
			continue
		}
		p := problem.From(err)
		into := &form
		if p.Status == http.StatusUnprocessableEntity {
			into = &values
		}
		at := "/operations/" + strconv.Itoa(i)
		for _, v := range p.Errors {
			*into = append(*into, field.Violation{Field: at + v.Field, Message: v.Message})
		}
		if len(p.Errors) == 0 {
			*into = append(*into, field.Violation{Field: at + "/path", Message: p.Detail})
		}
	}
	switch {
	case len(form) > 0:
		return nil, nil, problem.Malformed(form...)
	case len(values) > 0:
		return nil, nil, invalidObjects(values)
	}
	return ops, updates, nil
}

func invalidObjects(violations []field.Violation) error {
	return problem.New(http.StatusUnprocessableEntity, "the transaction contains invalid objects", violations...)
}

// decodeOperation decodes one operation that has passed schema validation. The field pointers in its errors are
// relative to the operation.
func decodeOperation(decoder codec.Decoder, item map[string]any) (intent.Op, *update, error) {
	op := intent.Op{Method: intent.Method(item["method"].(string))}
	ifNoneMatch, _ := item["ifNoneMatch"].(string)
	op.Cascade, _ = item["cascade"].(bool)
	var err error
	if ifMatch, ok := item["ifMatch"].(string); ok {
		if op.IfMatch, err = parseIfMatch(ifMatch); err != nil {
			return op, nil, problem.Malformed(field.Violation{Field: "/ifMatch", Message: err.Error()})
		}
	}
	if op.IfNoneMatch, err = parseIfNoneMatch(ifNoneMatch); err != nil {
		return op, nil, problem.Malformed(field.Violation{Field: "/ifNoneMatch", Message: err.Error()})
	}
	text := item["path"].(string)
	if u, err := newUpdate(decoder, op.Method, text, item["body"]); u != nil || err != nil {
		if err != nil {
			return op, nil, inMember("/body", err)
		}
		op.Method, op.Path = intent.Put, u.part.Owner
		return op, u, nil
	}
	path, kind, err := intent.ParsePath(text)
	isCollection := false
	if err != nil && op.Method == intent.Create {
		var in intent.Path
		if in, kind, err = intent.ParsePath(text + "/" + codec.PlaceholderName); err == nil {
			path, isCollection = intent.Path(in.Collection()), true
		}
	}
	if err == nil && kind != intent.KindAgentCA && !slices.Contains(intent.Kinds, kind) {
		err = intent.Errorf(intent.Malformed, "%s can be written only by the hub", document.Name(path))
	}
	if err != nil {
		return op, nil, err
	}
	op.Path = path
	body, ok := item["body"]
	switch op.Method {
	case intent.Delete:
		if ok {
			return op, nil, problem.Malformed(field.Violation{Field: "/body", Message: "must be absent for a DELETE"})
		}
		return op, nil, nil
	case intent.Create, intent.Put:
		if !ok {
			return op, nil, problem.Malformed(field.Violation{Field: "/body", Message: "is missing"})
		}
	default:
		return op, nil, problem.Malformed(field.Violation{Field: "/method", Message: "must be POST, PUT or DELETE"})
	}
	op.Object, err = decoder.DecodeObject(kind, path, isCollection, body)
	if op.Object != nil {
		op.Path = op.Object.Path
	}
	if err != nil {
		return op, nil, inMember("/body", err)
	}
	return op, nil, nil
}

// transactionView is a State with a transaction's earlier operations applied. The transaction's partial updates
// read from it.
type transactionView struct {
	state   *state.State
	written map[intent.Path]*intent.Object // nil for a deleted object
}

func (v *transactionView) get(p intent.Path) *intent.Object {
	if o, isWritten := v.written[p]; isWritten {
		return o
	}
	return v.state.Get(p)
}

// LabeledClusters implements [emco.Clusters].
func (v *transactionView) LabeledClusters(provider, label string) []intent.Path {
	out := slices.DeleteFunc(v.state.LabeledClusters(provider, label), func(p intent.Path) bool { _, isWritten := v.written[p]; return isWritten })
	for p, o := range v.written {
		isProviderCluster := o != nil && o.Kind() == intent.KindCluster && p.Segment(2) == provider
		if isProviderCluster && slices.Contains(emco.LabelsOf(o), emco.ClusterLabel{ClusterLabel: label}) {
			out = append(out, p)
		}
	}
	slices.Sort(out)
	return out
}

// resolveUpdates returns ops with each partial update replaced by a write of the whole object. Each update sees
// the writes of the preceding operations.
func resolveUpdates(st *state.State, ops []intent.Op, updates map[int]*update) (resolved []intent.Op, warnings []string, err error) {
	resolved = slices.Clone(ops)
	view := &transactionView{state: st, written: map[intent.Path]*intent.Object{}}
	for i := range resolved {
		op := &resolved[i]
		if u := updates[i]; u != nil {
			next, more, err := u.next(view.get(op.Path), view)
			if rejection, ok := errors.AsType[*intent.Error](err); ok {
				rejection.Op, rejection.Path = i, op.Path
			}
			if err != nil {
				return nil, nil, err
			}
			op.Object, warnings = next, append(warnings, more...)
		}
		view.written[op.Path] = op.Object
	}
	return resolved, warnings, nil
}
