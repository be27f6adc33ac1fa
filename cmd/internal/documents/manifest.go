package documents

import (
	"encoding/json"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/internal/manifest"
)

// ReadManifests reads the Kubernetes objects of an input. It takes
// lists apart. An object without a namespace gets the one that kubectl would give it.
func ReadManifests(in Input) ([]unstructured.Unstructured, []Omission, error) {
	files, omissions, err := in.read(manifestKey)
	if err != nil {
		return nil, nil, err
	}
	var out []unstructured.Unstructured
	var errs []error
	for _, f := range files {
		nodes, err := splitStream(f.data)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", f.name, err))
		}
		for i, node := range nodes {
			place := Place{file: f.name, index: i + 1, node: node}
			object, err := readManifest(place)
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", place, err))
				continue
			}
			out = append(out, object)
		}
	}
	return out, omissions, errors.Join(errs...)
}

func readManifest(place Place) (out unstructured.Unstructured, err error) {
	value, err := manifest.DecodeYAML(place.node, maxBytes)
	if err != nil {
		return out, err
	}
	text, err := json.Marshal(value)
	if err != nil {
		return out, err
	}
	if err := out.UnmarshalJSON(text); err != nil || out.GetName() == "" || out.GetAPIVersion() == "" {
		return out, errors.New("is no Kubernetes object: it must have apiVersion, kind and metadata.name")
	}
	if out.GetNamespace() == "" {
		out.SetNamespace("default")
	}
	return out, nil
}
