package openapi

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/problem"
)

// schema is the part of a JSON schema that is about form: the type of a value,
// its properties, and which of them are required. What a schema says about values,
// such as a range, is for readers: [intent.Object.Validate] judges values, and
// explains a refusal better.
type schema struct {
	ref        *schema  // what $ref points to; then all below is empty
	types      []string // empty: any
	properties map[string]*schema
	required   []string
	additional *schema  // of properties that are not listed; nil: they are refused
	items      *schema  // of a list
	keys       []string // the fields that tell the items of a list apart: server-side apply merges such lists
}

// anything is the schema of every value.
var anything = func() *schema {
	s := &schema{}
	s.additional = s
	return s
}()

// compileSchemas reads the schemas of the document. The error names a keyword that
// it does not know.
func compileSchemas(definitions map[string]any) (map[string]*schema, error) {
	named := map[string]*schema{}
	for name := range definitions {
		named[name] = &schema{}
	}
	for name, definition := range definitions {
		s, err := compileSchema(definition, named)
		if err != nil {
			return nil, fmt.Errorf("schema %s: %w", name, err)
		}
		*named[name] = *s
	}
	return named, nil
}

func compileSchema(definition any, named map[string]*schema) (*schema, error) {
	keywords, ok := definition.(map[string]any)
	if !ok { // true or false
		if definition == false {
			return nil, nil
		}
		return anything, nil
	}
	if ref, ok := keywords["$ref"].(string); ok {
		return &schema{ref: named[strings.TrimPrefix(ref, "#/components/schemas/")]}, nil
	}
	s := &schema{additional: anything, properties: map[string]*schema{}}
	var err error
	for keyword, value := range keywords {
		switch keyword {
		case "type":
			s.types = stringList(value)
			slices.Sort(s.types)
		case "required":
			s.required = stringList(value)
		case "properties":
			for name, property := range value.(map[string]any) {
				if s.properties[name], err = compileSchema(property, named); err != nil {
					return nil, fmt.Errorf("%s: %w", name, err)
				}
			}
		case "additionalProperties":
			s.additional, err = compileSchema(value, named)
		case "x-list-map-keys":
			s.keys = stringList(value)
		case "items":
			s.items, err = compileSchema(value, named)
		case "allOf", "anyOf", "oneOf", "not", "patternProperties", "unevaluatedProperties":
			err = fmt.Errorf("the keyword %s is not supported", keyword)
		}
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// stringList reads a string, or a list of strings.
func stringList(value any) []string {
	list, ok := value.([]any)
	if !ok {
		return []string{value.(string)}
	}
	var out []string
	for _, v := range list {
		out = append(out, v.(string))
	}
	return out
}

// check returns where a value differs from the schema, sorted by field.
func (s *schema) check(value any) []field.Violation {
	var violations []field.Violation
	s.compare(value, &violations)
	problem.SortViolations(violations)
	return violations
}

// compare adds the violations of a value. Their fields are completed on the way
// up, so that a value without violations costs nothing.
func (s *schema) compare(value any, violations *[]field.Violation) {
	for s.ref != nil {
		s = s.ref
	}
	if !s.allowsType(value) {
		var want []string
		for _, t := range s.types {
			want = append(want, withArticle(t))
		}
		*violations = append(*violations, field.Violation{Message: "must be " + strings.Join(want, " or ") + ", is " + withArticle(typeOf(value))})
		return
	}
	switch value := value.(type) {
	case map[string]any:
		s.compareObject(value, violations)
	case []any:
		if s.items == nil {
			return
		}
		for i, item := range value {
			before := len(*violations)
			s.items.compare(item, violations)
			problem.PrefixFields((*violations)[before:], strconv.Itoa(i))
		}
	}
}

func (s *schema) compareObject(object map[string]any, violations *[]field.Violation) {
	for name, value := range object {
		property, known := s.properties[name]
		if !known {
			property = s.additional
		}
		before := len(*violations)
		if property == nil {
			*violations = append(*violations, field.Violation{Message: "is not a known field"})
		} else {
			property.compare(value, violations)
		}
		problem.PrefixFields((*violations)[before:], name)
	}
	for _, name := range s.required {
		if _, ok := object[name]; !ok {
			*violations = append(*violations, field.Violation{Field: "/" + problem.EscapePointer(name), Message: "is missing"})
		}
	}
}

func (s *schema) allowsType(value any) bool {
	return len(s.types) == 0 || slices.Contains(s.types, typeOf(value)) || slices.Contains(s.types, "integer") && isWhole(value)
}

// isWhole reports whether a value is a whole number, also when it is written as
// 1.0 or 1e3.
func isWhole(value any) bool {
	n, ok := value.(json.Number)
	if !ok {
		return false
	}
	f, err := n.Float64()
	return err == nil && f == math.Trunc(f)
}

// typeOf returns the JSON type of a value.
func typeOf(value any) string {
	switch value.(type) {
	case nil:
		return "null"
	case bool:
		return "boolean"
	case string:
		return "string"
	case json.Number:
		return "number"
	case []any:
		return "array"
	}
	return "object"
}

// withArticle returns the name of a JSON type as it stands in a sentence.
func withArticle(jsonType string) string {
	switch jsonType {
	case "null":
		return "null"
	case "integer":
		return "a whole number"
	case "array", "object":
		return "an " + jsonType
	}
	return "a " + jsonType
}
