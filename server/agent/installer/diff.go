package installer

import (
	"encoding/json"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// diff returns the JSON merge patch between two states of an object, or nil if they are the
// same. It leaves out the fields that the API server sets, and the values of a Secret.
func diff(before, after *unstructured.Unstructured) ([]byte, error) {
	var texts [2][]byte
	for i, o := range []*unstructured.Unstructured{before, after} {
		o = o.DeepCopy()
		for _, field := range []string{"managedFields", "resourceVersion", "generation", "uid", "creationTimestamp"} {
			unstructured.RemoveNestedField(o.Object, "metadata", field)
		}
		text, err := json.Marshal(o.Object)
		if err != nil {
			return nil, err
		}
		texts[i] = text
	}
	patch, err := jsonpatch.CreateMergePatch(texts[0], texts[1])
	if err != nil || string(patch) == "{}" {
		return nil, err
	}
	if !isSecret(before) {
		return patch, nil
	}
	var changes map[string]any
	if err := json.Unmarshal(patch, &changes); err != nil {
		return nil, err
	}
	for _, field := range []string{"data", "stringData"} {
		values, _ := changes[field].(map[string]any)
		for name, value := range values {
			if value != nil { // nil means that the key is removed
				values[name] = "(changed)"
			}
		}
	}
	return json.Marshal(changes)
}
