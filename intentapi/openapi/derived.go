package openapi

import (
	"bytes"
	"slices"

	jsonyaml "sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
)

// putPlaceholder is the line of openapi.yaml that the schemas of PUT bodies replace.
const putPlaceholder = "    # The schemas of PUT bodies are inserted here; see derived.go.\n"

const schemaPrefix = "#/components/schemas/"

type object = map[string]any

// addDerivedSchemas completes the source with the schemas of PUT bodies. Only clients need these schemas, so [Load]
// does not compute them.
func addDerivedSchemas(source []byte) ([]byte, error) {
	var base struct {
		Components struct{ Schemas map[string]object }
	}
	if err := jsonyaml.Unmarshal([]byte(baseYAML), &base); err != nil {
		return nil, err
	}
	text, err := jsonyaml.Marshal(putSchemas(base.Components.Schemas))
	return bytes.Replace(source, []byte(putPlaceholder), []byte(indentSchemas(string(text))), 1), err
}

// putSchemas returns the schemas of PUT bodies, such as ClusterPut, in which the name is optional. It modifies base.
func putSchemas(base map[string]object) object {
	schemas := object{"MetadataPut": makeOptional(base["Metadata"], "name")}
	for _, kind := range slices.Concat(intent.Kinds, []intent.Kind{intent.KindAgentCA, "AppIntent"}) {
		s := makeOptional(base[string(kind)], "metadata")
		s["description"] = "Like " + string(kind) + ", but `metadata.name` defaults to the name in the path."
		s["properties"].(object)["metadata"] = object{"$ref": schemaPrefix + "MetadataPut"}
		schemas[string(kind)+"Put"] = s
	}
	return schemas
}

func makeOptional(schema object, property string) object {
	schema["required"] = slices.DeleteFunc(schema["required"].([]any), func(name any) bool { return name == property })
	return schema
}
