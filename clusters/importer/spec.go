package importer

import (
	"encoding/json"
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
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
	namePorts(spec)
	return spec
}

// namePorts gives the ports of a ServiceEntry the names that generated ones have. Proxies never
// learn the names. Only WorkloadEntries that the ServiceEntry selects may refer to them.
func namePorts(spec proto.Message) {
	entry, ok := spec.(*networking.ServiceEntry)
	if !ok || entry.WorkloadSelector != nil {
		return
	}
	for _, port := range entry.Ports {
		name := fmt.Sprintf("%s-%d", strings.ToLower(port.Protocol), port.Number)
		for _, endpoint := range entry.Endpoints {
			if number, isNamed := endpoint.Ports[port.Name]; isNamed && name != port.Name {
				delete(endpoint.Ports, port.Name)
				endpoint.Ports[name] = number
			}
		}
		port.Name = name
	}
}
