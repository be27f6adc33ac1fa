package openapi

import (
	"bytes"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"sigs.k8s.io/yaml"
)

func TestDerivedSchemas(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	document, err := Load()
	must(err)
	text, err := document.JSON()
	must(err)
	tree, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	must(err)
	compiler := jsonschema.NewCompiler()
	must(compiler.AddResource("urn:openapi", tree))

	const named = "apiVersion: meshwright.io/v1, metadata: {name: a}, "
	for _, c := range []struct {
		schema, fields string
		isValid        bool
	}{
		{"Document", named + "kind: Service, spec: {port: 80, protocol: HTTP, clients: [b, {name: c, allow: [GET /]}]}", true},
		{"Document", named + "kind: Service, spec: {port: http}", false},
		{"Document", named + "kind: Cluster, spec: {port: 80}", false},
		{"ClusterPut", "", true},
		{"ClusterPut", "metadata: {description: a}", true},
		{"ClientPut", "", false}, // the spec is still required
		{"Cluster", "", false},
		{"Cluster", "metadata: {description: a}", false},
	} {
		schema, err := compiler.Compile("urn:openapi" + schemaPrefix + c.schema)
		must(err)
		var value any
		must(yaml.Unmarshal([]byte("{"+c.fields+"}"), &value))
		if err := schema.Validate(value); (err == nil) != c.isValid {
			t.Errorf("%s {%s}: got error %v, want valid=%t", c.schema, c.fields, err, c.isValid)
		}
	}
}
