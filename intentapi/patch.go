package intentapi

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/state"
)

// patchObject applies a JSON merge patch to an existing object.
func patchObject(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	patch, err := r.ReadBody()
	if err != nil {
		return nil, err
	}
	codec.RestoreKey(r.State, p, patch)
	done, err := r.updateObject(p, []any{"patch", p, patch}, pipeline.Consent{}, func(_ *state.State, old *intent.Object) (*intent.Object, error) {
		if old == nil {
			return nil, objectNotFound(p)
		}
		text, err := manifest.EncodeJSON(response.Object{Metadata: old.Metadata, Spec: old.Spec})
		if err != nil {
			return nil, err
		}
		body, err := manifest.DecodeJSON(text)
		if err != nil {
			return nil, err
		}
		return r.decoder.DecodeObject(p.Kind(), p, false, mergePatch(body, patch))
	})
	if err != nil || !done.isStored() {
		return done.pendingResponse(), err
	}
	return objectResponse(done)
}

// mergePatch implements RFC 7396, and may modify target. The json-patch library is not used here
// because its running time is quadratic in the number of keys, which the client controls.
func mergePatch(target, patch any) any {
	changes, ok := patch.(map[string]any)
	if !ok {
		return patch
	}
	merged, ok := target.(map[string]any)
	if !ok {
		merged = map[string]any{}
	}
	for name, value := range changes {
		if value == nil {
			delete(merged, name)
		} else {
			merged[name] = mergePatch(merged[name], value)
		}
	}
	return merged
}
