package intentapi_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/intent"
)

// TestOpenAPIFields compares the schemas of the document with the Go types, in both
// directions: a field that a schema lacks can't be used.
func TestOpenAPIFields(t *testing.T) {
	s := start(t)
	for _, k := range append(slices.Clone(intent.Kinds), intent.KindRelayAuthority) {
		item := s.openapi.tree["paths"].(map[string]any)[k.Template()].(map[string]any)
		body, _ := s.openapi.resolve(item["put"].(map[string]any)["requestBody"])
		schema := body["content"].(map[string]any)["application/json"].(map[string]any)["schema"]
		object, _ := s.openapi.resolve(schema)
		spec := asMap(object["properties"])["spec"]
		diff(t, string(k), fields(reflect.TypeOf(intent.NewSpec(k)), "", nil), s.openapi.fields(spec, "", nil))
	}
}


// fields adds the JSON pointers of all members below a schema, in order; * is
// any index or key.
func (c *openapiChecker) fields(schema any, at string, list []string) []string {
	s, _ := c.resolve(schema)
	for name, p := range asMap(s["properties"]) {
		list = append(list, at+"/"+name)
		list = c.fields(p, at+"/"+name, list)
	}
	for _, inner := range []any{s["items"], s["additionalProperties"]} {
		if inner, ok := inner.(map[string]any); ok {
			list = c.fields(inner, at+"/*", list)
		}
	}
	slices.Sort(list)
	return list
}

// fields adds the JSON pointers of all members of a Go type, in order.
func fields(t reflect.Type, at string, list []string) []string {
	switch t.Kind() {
	case reflect.Pointer:
		return fields(t.Elem(), at, list)
	case reflect.Slice, reflect.Map:
		if t != reflect.TypeFor[json.RawMessage]() {
			return fields(t.Elem(), at+"/*", list)
		}
	case reflect.Struct:
		for i := range t.NumField() {
			name, _, _ := strings.Cut(t.Field(i).Tag.Get("json"), ",")
			list = append(list, at+"/"+name)
			list = fields(t.Field(i).Type, at+"/"+name, list)
		}
	}
	slices.Sort(list)
	return list
}

func asMap(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}
