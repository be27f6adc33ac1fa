package importer

import (
	"encoding/json"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// specOf returns the spec of an object as JSON, or nil if it has none.
func specOf(o *unstructured.Unstructured) json.RawMessage {
	if o.Object["spec"] == nil {
		return nil
	}
	text, err := json.Marshal(o.Object["spec"])
	if err != nil {
		panic("encode an object that was JSON: " + err.Error())
	}
	return text
}

// equalSpecs reports whether two specs of one kind mean the same in a namespace, however they are
// written.
func equalSpecs(t *resource.Type, namespace, clusterDomain string, a, b json.RawMessage) bool {
	x, y := decodeSpec(t, namespace, clusterDomain, a), decodeSpec(t, namespace, clusterDomain, b)
	return x != nil && y != nil && proto.Equal(x, y)
}

// decodeSpec reads a spec, and normalizes values that have several spellings. It returns nil if the
// spec is not one of the type.
func decodeSpec(t *resource.Type, namespace, clusterDomain string, text json.RawMessage) proto.Message {
	spec := t.NewSpec()
	if len(text) > 0 && protojson.Unmarshal(text, spec) != nil {
		return nil
	}
	resource.CompleteHosts(spec, namespace, clusterDomain)
	return spec
}
