package openapi

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	jsonyaml "sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

// derivedPlaceholder is the line of openapi.yaml that the derived schemas replace.
const derivedPlaceholder = "    Document: {} # see derived.go\n"

const schemaPrefix = "#/components/schemas/"

type object = map[string]any

// addDerivedSchemas completes the source with the schemas of documents and of PUT bodies. Only clients need these
// schemas, so [Load] does not compute them.
func (d *Document) addDerivedSchemas(source []byte) ([]byte, error) {
	schemas, err := d.documentSchemas()
	if err != nil {
		return nil, err
	}
	var base struct {
		Components struct{ Schemas map[string]object }
	}
	if err := jsonyaml.Unmarshal([]byte(baseYAML), &base); err != nil {
		return nil, err
	}
	maps.Copy(schemas, putSchemas(base.Components.Schemas))

	text, err := jsonyaml.Marshal(schemas)
	if err != nil {
		return nil, err
	}
	var indented bytes.Buffer
	for line := range strings.Lines(string(text)) {
		indented.WriteString("    " + line)
	}
	return bytes.Replace(source, []byte(derivedPlaceholder), indented.Bytes(), 1), nil
}

// documentSchemas returns a schema for each kind of document, such as ServiceDocument, and their union Document.
func (d *Document) documentSchemas() (object, error) {
	schemas, mapping := object{}, object{}
	var alternatives []object
	for i, form := range document.Forms {
		s, err := d.ShortForm(&document.Forms[i])
		if err != nil {
			return nil, err
		}
		name := form.Name + "Document"
		schemas[name], mapping[form.Name] = s.keywords(), schemaPrefix+name
		alternatives = append(alternatives, object{"$ref": schemaPrefix + name})
	}
	schemas["Document"] = object{"oneOf": alternatives, "discriminator": object{"propertyName": "kind", "mapping": mapping}}
	return schemas, nil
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
