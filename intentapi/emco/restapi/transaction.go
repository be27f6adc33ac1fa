package restapi

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// transactionResult is the response to a transaction. Its paths are URLs.
type transactionResult struct {
	Revision intent.Revision   `json:"revision"`
	Results  []operationResult `json:"results"`
	Running  []string          `json:"running,omitempty"` // rollouts that were already delivering some of the operations
	Warnings []string          `json:"warnings,omitempty"`
}

// An operation is one write of a transaction.
type operation struct {
	Method      intent.Method `json:"method"`
	Path        string        `json:"path"`
	Body        any           `json:"body"`
	Cascade     bool          `json:"cascade"`
	IfMatch     *string       `json:"ifMatch"`
	IfNoneMatch string        `json:"ifNoneMatch"`
}

type operationResult struct {
	Path   string        `json:"path"`
	Effect intent.Effect `json:"effect"`
	Object *emco.Object  `json:"object,omitempty"` // nil for a deletion
}

// postTransaction applies a transaction's operations atomically.
func postTransaction(r *Request) (*rest.Response, error) {
	var body struct {
		Operations []operation `json:"operations"`
	}
	if err := r.ReadForm("Transaction", &body); err != nil {
		return nil, err
	}
	writes, err := r.decodeTransaction(body.Operations)
	if err != nil {
		return nil, err
	}
	options, err := r.UpdateOptions([]any{body})
	if err != nil {
		return nil, err
	}
	ops := opsOf(writes)
	options.Consent.IsImplied = !slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Method != intent.Delete })
	if err := r.AuthorizeOps(ops); err != nil { // before a rejection can reveal the content of an object
		return nil, err
	}

	done, err := r.commitWrites(writes, options, func(*state.State) {})
	if err != nil || !done.IsComplete() {
		return done.PendingResponse(), rest.LocateOperation(err, ops)
	}
	out := transactionResult{Revision: done.Revision, Running: done.Running, Warnings: warning.Strings(done.Warnings)}
	for i, op := range ops {
		result := operationResult{Path: emco.URLOf(op.Path), Effect: done.Effects[i]}
		if op.Method != intent.Delete { // when a request is repeated, the object may have been created again
			result.Object = emco.ObjectOf(done.Objects[i])
		}
		out.Results = append(out.Results, result)
	}
	return &rest.Response{Status: http.StatusOK, Body: out, Revision: done.Revision}, nil
}

// decodeTransaction decodes all operations. The error lists all schema violations or, if there are none, all invalid
// values.
func (r *Request) decodeTransaction(operations []operation) (writes []*emco.Write, _ error) {
	if len(operations) == 0 || len(operations) > intent.MaxOps {
		return nil, problem.Malformed(field.Violation{
			Field:   "/operations",
			Message: fmt.Sprintf("must contain 1 to %d operations, got %d", intent.MaxOps, len(operations)),
		})
	}
	var form, values []field.Violation
	for i, item := range operations {
		w, err := r.decodeOperation(item)
		writes = append(writes, w)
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
		return nil, problem.Malformed(form...)
	case len(values) > 0:
		return nil, problem.New(http.StatusUnprocessableEntity, "the transaction contains invalid objects", values...)
	}
	return writes, nil
}

// decodeOperation decodes one operation that has passed schema validation. The field pointers in its errors are
// relative to the operation.
func (r *Request) decodeOperation(item operation) (*emco.Write, error) {
	malformed := func(at, message string) error { return problem.Malformed(field.Violation{Field: at, Message: message}) }
	method := item.Method
	switch hasBody := item.Body != nil; {
	case !slices.Contains([]intent.Method{intent.Create, intent.Put, intent.Delete}, method):
		return nil, malformed("/method", "must be POST, PUT or DELETE")
	case method == intent.Delete && hasBody:
		return nil, malformed("/body", "must be absent for a DELETE")
	case method != intent.Delete && !hasBody:
		return nil, malformed("/body", "is missing")
	}

	w, err := emco.Decode(method, item.Path, item.Body)
	if err != nil {
		return nil, rest.InMember("/body", err)
	}
	if kind := w.Path.Kind(); kind != intent.KindAgentCA && !slices.Contains(intent.Kinds, kind) {
		return nil, intent.Errorf(intent.Malformed, "%s can be written only by the hub", document.Name(w.Path))
	}
	w.Cascade = item.Cascade
	if item.IfMatch != nil {
		if w.IfMatch, err = rest.ParseIfMatch(*item.IfMatch); err != nil {
			return nil, malformed("/ifMatch", err.Error())
		}
	}
	if w.IfNoneMatch, err = rest.ParseIfNoneMatch(item.IfNoneMatch); err != nil {
		return nil, malformed("/ifNoneMatch", err.Error())
	}

	var stored *intent.Object
	if r.CanRead(w.Path) {
		stored = r.State.Get(w.Path)
	}
	if err := w.Validate(stored); err != nil {
		return nil, rest.InMember("/body", err)
	}
	return w, nil
}
