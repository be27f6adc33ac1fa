package openapi

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/intent"
)

// YAML is the document as it is written.
//
//go:embed openapi.yaml
var YAML []byte

// Document is the OpenAPI document in a form that requests are checked with.
type Document struct {
	JSON       []byte // the whole document
	operations map[string]Operation
	schemas    map[string]*schema
	page       func() ([]byte, error)
}

// Operation is what the document says of one method of one path.
type Operation struct {
	Query []string      // names of the query parameters
	Roles []intent.Role // that may call it
}

// Load reads the document. The error says what in it is not understood.
func Load() (*Document, error) {
	text, err := yaml.YAMLToJSONStrict(YAML)
	if err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	var tree map[string]any
	if err := json.Unmarshal(text, &tree); err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	components := tree["components"].(map[string]any)
	schemas, err := compileSchemas(components["schemas"].(map[string]any))
	if err != nil {
		return nil, fmt.Errorf("compile the schemas of the OpenAPI document: %w", err)
	}
	d := &Document{JSON: append(text, '\n'), operations: map[string]Operation{}, schemas: schemas, page: newPage(text)}
	for template, item := range tree["paths"].(map[string]any) {
		for method, operation := range item.(map[string]any) {
			if operation, ok := operation.(map[string]any); ok {
				d.operations[strings.ToUpper(method)+" "+template] = Operation{queryNames(operation, components), rolesOf(operation)}
			}
		}
	}
	return d, nil
}

// Operation returns what the document says of a method of a path template. It is
// empty for an operation that the document does not have.
func (d *Document) Operation(method, template string) Operation {
	return d.operations[method+" "+template]
}

// Check returns where a value, as manifest.DecodeJSON returns it, differs in form
// from the schema of a name.
func (d *Document) Check(schema string, value any) []field.Violation {
	return d.schemas[schema].check(value)
}

// rolesOf lists the roles that may call an operation: only admins when it does
// not say.
func rolesOf(operation map[string]any) []intent.Role {
	list, _ := operation["x-roles"].([]any)
	if len(list) == 0 {
		return []intent.Role{intent.Admin}
	}
	var roles []intent.Role
	for _, role := range list {
		roles = append(roles, intent.Role(role.(string)))
	}
	return roles
}

// queryNames lists the query parameters of an operation.
func queryNames(operation, components map[string]any) []string {
	names := []string{}
	list, _ := operation["parameters"].([]any)
	for _, item := range list {
		p := item.(map[string]any)
		if ref, ok := p["$ref"].(string); ok {
			name := strings.TrimPrefix(ref, "#/components/parameters/")
			p = components["parameters"].(map[string]any)[name].(map[string]any)
		}
		if p["in"] == "query" {
			names = append(names, p["name"].(string))
		}
	}
	return names
}
