package input

import (
	"encoding/json"
	"errors"
	"fmt"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/manifest"
)

// ReadManifests reads the Kubernetes objects from in, and expands Lists into their items. Objects without a
// namespace are assigned defaultNamespace.
func ReadManifests(in Input, defaultNamespace string) ([]unstructured.Unstructured, []Omission, error) {
	files, omissions, err := in.read(manifestKey)
	if err != nil {
		return nil, nil, err
	}
	var out []unstructured.Unstructured
	var errs []error
	for _, f := range files {
		nodes, err := manifest.SplitObjects(f.Data)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", f.Name, err))
		}
		for i, node := range nodes {
			place := field.Position{File: f.Name, Line: node.Line, Document: i + 1}
			object, err := readManifest(node)
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", place, err))
				continue
			}
			if object.GetNamespace() == "" {
				object.SetNamespace(defaultNamespace)
			}
			out = append(out, object)
		}
	}
	return out, omissions, errors.Join(errs...)
}

func readManifest(node *yaml.Node) (out unstructured.Unstructured, err error) {
	value, err := manifest.DecodeYAML(node, document.MaxBytes)
	if err != nil {
		return out, err
	}
	text, err := json.Marshal(value)
	if err != nil {
		return out, err
	}
	if err := out.UnmarshalJSON(text); err != nil || out.GetName() == "" || out.GetAPIVersion() == "" {
		return out, errors.New("not a Kubernetes object: apiVersion, kind and metadata.name are required")
	}
	return out, nil
}
