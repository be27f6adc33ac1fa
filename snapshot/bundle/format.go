package bundle

import (
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/manifest"
)

// Encode encodes objects in format, which must be one of the Formats.
func Encode(format string, cluster intent.Path, objects []map[string]any) ([]byte, error) {
	switch format {
	case "application/json":
		return manifest.EncodeJSON(map[string]any{"apiVersion": "v1", "kind": "List", "items": objects})
	case "application/yaml":
		return encodeYAML(objects)
	}
	c, err := newChart(cluster, objects)
	if err != nil {
		return nil, err
	}
	return c.archive, nil
}

// encodeYAML writes objects as the documents of one YAML stream.
func encodeYAML(objects []map[string]any) ([]byte, error) {
	documents := make([][]byte, len(objects))
	for i, object := range objects {
		var err error
		if documents[i], err = yaml.Marshal(object); err != nil {
			return nil, err
		}
	}
	return manifest.JoinDocuments(documents), nil
}
