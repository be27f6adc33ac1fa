package importer

import (
	"encoding/json"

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

// equalSpecs reports whether the specs a and b, both of type t, are semantically equal in namespace.
func equalSpecs(t *resource.Type, namespace, clusterDomain string, a, b json.RawMessage) bool {
	x, y := decodeSpec(t, namespace, clusterDomain, a), decodeSpec(t, namespace, clusterDomain, b)
	return x != nil && y != nil && proto.Equal(x, y)
}

// decodeSpec parses a spec and normalizes values that can be written in several ways. It returns nil if text is
// not a valid spec for t.
func decodeSpec(t *resource.Type, namespace, clusterDomain string, text json.RawMessage) proto.Message {
	spec, err := t.ParseSpec(text)
	if err != nil {
		return nil
	}
	resource.CompleteHosts(spec, namespace, clusterDomain)
	return spec
}
