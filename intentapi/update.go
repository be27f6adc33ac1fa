package intentapi

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// updateObject replaces the object at p with the result of update, which receives the current object, or nil if
// there is none. If the object changes concurrently, update is called again. content is passed to
// [request.UpdateOptions].
func (r *request) updateObject(
	p intent.Path,
	content []any,
	consent pipeline.Consent,
	update func(st *state.State, old *intent.Object) (*intent.Object, error),
) (rest.Committed, error) {
	ifMatch, ifNoneMatch, err := r.ReadConditions()
	if err != nil {
		return rest.Committed{}, err
	}
	options, err := r.UpdateOptions(append(content, ifMatch))
	if err != nil {
		return rest.Committed{}, err
	}
	options.Consent = consent

	done, err := r.commit(func(st *state.State) (_ rules.Command, err error) {
		op := intent.Op{Method: intent.Put, Path: p, IfMatch: ifMatch, IfNoneMatch: ifNoneMatch}
		op.Object, err = update(st, st.Stored(p))
		return pipeline.Transaction(op), err
	}, options)
	return done, rest.LocateViolations(err, p)
}
