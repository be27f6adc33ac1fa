package intentapi

import (
	"crypto/sha256"
	"encoding/base64"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// updateObject replaces the object at p with the result of update, which receives the current object, or nil if
// there is none. If the object changes concurrently, update is called again. content is passed to
// [request.updateOptions].
func (r *request) updateObject(p intent.Path, content []any, consent pipeline.Consent, update func(st *state.State, old *intent.Object) (*intent.Object, error)) (commitResult, error) {
	ifMatch, ifNoneMatch, err := r.readConditions()
	if err != nil {
		return commitResult{}, err
	}
	options, err := r.updateOptions(append(content, ifMatch))
	if err != nil {
		return commitResult{}, err
	}
	options.Consent = consent

	done, err := r.commit(func(st *state.State) (_ rules.Command, err error) {
		op := intent.Op{Method: intent.Put, Path: p, IfMatch: ifMatch, IfNoneMatch: ifNoneMatch}
		op.Object, err = update(st, st.Stored(p))
		return pipeline.Transaction(op), err
	}, options)
	return done, locateViolations(err, p)
}

// updateOptions returns the options for a write whose operations depend on the stored objects. The
// Idempotency-Key is bound to the request's content, not to the resulting objects.
func (r *request) updateOptions(content []any) (pipeline.Options, error) {
	key, err := r.IdempotencyKey()
	if err != nil || key == "" {
		return pipeline.Options{}, err
	}
	text, err := manifest.EncodeJSON(content)
	sum := sha256.Sum256(text)
	return pipeline.Options{IdempotencyKey: key, Digest: base64.RawStdEncoding.EncodeToString(sum[:])}, err
}
