package generators

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/generatorpb"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// readResponse converts a generator's response to a store object. It returns an error if the response is
// malformed.
func readResponse(path intent.Path, question *generatorpb.GenerateRequest, response *generatorpb.GenerateResponse) (*intent.Object, error) {
	asked := map[string]bool{}
	for _, o := range question.Intents {
		asked[o.Path] = true
	}
	spec := &v1.GeneratorResultSpec{Objects: []v1.GeneratedObject{}}
	for i, o := range response.Objects {
		object := v1.GeneratedObject{}
		if err := readManifest(o.GetManifest(), &object.Resource); err != nil {
			return nil, fmt.Errorf("the manifest of object %d %w", i, err)
		}
		for _, p := range o.GetIntents() {
			if !asked[p] {
				return nil, fmt.Errorf("object %d refers to intent %q, which was not in the request", i, p)
			}
			object.Intents = append(object.Intents, p)
		}
		spec.Objects = append(spec.Objects, object)
	}
	slices.SortStableFunc(spec.Objects, func(a, b v1.GeneratedObject) int { // so that reordering does not count as a change
		return cmp.Or(cmp.Compare(a.Resource.Kind, b.Resource.Kind),
			cmp.Compare(a.Resource.Metadata.Namespace, b.Resource.Metadata.Namespace),
			cmp.Compare(a.Resource.Metadata.Name, b.Resource.Metadata.Name))
	})
	result := &intent.Object{Path: path, Metadata: intent.Metadata{Name: path.Name()}, Spec: spec}
	result.Normalize()
	return result, result.Validate()
}

// readManifest reads the manifest of a Kubernetes object. Like the REST API, it ignores
// the fields that an API server adds to an object.
func readManifest(text string, into *v1.KubernetesObject) error {
	object, err := manifest.DecodeJSON([]byte(text))
	if err != nil {
		return err
	}
	manifest.DropServerFields(object)
	data, err := json.Marshal(object)
	if err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return fmt.Errorf("is not a Kubernetes object: %w", err)
	}
	return nil
}

// storeError wraps an error from the store, to distinguish it from a generator failure.
type storeError struct{ error }

func (e *storeError) Unwrap() error { return e.error }

// store writes result to the store unless it is unchanged. A result without objects is represented by the
// absence of a stored object.
func (w *worker) store(ctx context.Context, st *state.State, result *intent.Object) error {
	old := st.Get(result.Path)
	op := intent.Op{Method: intent.Put, Path: result.Path, Object: result}
	switch isEmpty := len(result.GeneratorResultSpec().Objects) == 0; {
	case old == nil && isEmpty, old != nil && sameSpec(old, result):
		return nil
	case old == nil:
		op.IfNoneMatch = true
	default:
		op.IfMatch = []string{old.Metadata.ResourceVersion} // a former leader may still be writing
		if isEmpty {
			op.Method = intent.Delete
			op.Object = nil
		}
	}
	if _, err := rules.Commit(ctx, w.config.Store, rules.Command{Kind: rules.Transact, At: time.Now(), Ops: []intent.Op{op}}); err != nil {
		return &storeError{err}
	}
	return nil
}

// sameSpec reports whether a and b have the same spec in stored form, in which an empty list equals a missing
// one.
func sameSpec(a, b *intent.Object) bool {
	first, err := json.Marshal(a.Spec)
	second, err2 := json.Marshal(b.Spec)
	return err == nil && err2 == nil && bytes.Equal(first, second)
}
