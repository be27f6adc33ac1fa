package openapi

import (
	"bytes"
	"slices"

	jsonyaml "sigs.k8s.io/yaml"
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
	text, err := jsonyaml.Marshal(putSchemas(source, base.Components.Schemas))
	return bytes.Replace(source, []byte(putPlaceholder), []byte(indentSchemas(string(text))), 1), err
}

// putSchemas returns the schemas of the PUT bodies that source refers to, such as ClusterPut, in which the name is
// optional. It modifies base.
func putSchemas(source []byte, base map[string]object) object {
	schemas := object{"MetadataPut": makeOptional(base["Metadata"], "name")}
	for name, s := range base {
		if !bytes.Contains(source, []byte(schemaPrefix+name+"Put'")) {
			continue
		}
		makeOptional(s, "metadata")
		s["description"] = "Like " + name + ", but `metadata.name` defaults to the name in the path."
		s["properties"].(object)["metadata"] = object{"$ref": schemaPrefix + "MetadataPut"}
		schemas[name+"Put"] = s
	}
	return schemas
}

func makeOptional(schema object, property string) object {
	schema["required"] = slices.DeleteFunc(schema["required"].([]any), func(name any) bool { return name == property })
	return schema
}
