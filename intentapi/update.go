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

// updateObject replaces an object with the result of update for the current one, which is
// nil if there is none. If somebody else changes the object meanwhile, it calls update
// again. content is as for [request.updateOptions].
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
		ops := []intent.Op{{Method: intent.Put, Path: p, IfMatch: ifMatch, IfNoneMatch: ifNoneMatch}}
		preferRolloutContent(st, ops, func(staged *state.State) ([]intent.Op, error) {
			o, err := update(st, staged.Stored(p))
			return []intent.Op{{Method: intent.Put, Path: p, Object: o}}, err
		})
		if ops[0].Object == nil {
			ops[0].Object, err = update(st, st.Stored(p))
		}
		return pipeline.Transaction(ops...), err
	}, options)
	return done, locateViolations(err, p)
}

// updateOptions returns the options for a write whose operations depend on the stored objects. Its
// Idempotency-Key stands for the content of the request, and not for the objects that follow from it.
func (r *request) updateOptions(content []any) (pipeline.Options, error) {
	key, err := r.IdempotencyKey()
	if err != nil || key == "" {
		return pipeline.Options{}, err
	}
	text, err := manifest.EncodeJSON(content)
	sum := sha256.Sum256(text)
	return pipeline.Options{IdempotencyKey: key, Digest: base64.RawStdEncoding.EncodeToString(sum[:])}, err
}
