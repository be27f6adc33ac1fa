package openapi

import (
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
)

// check returns value's violations of the schema, sorted by field.
func (s *Schema) check(value any) []field.Violation {
	var violations []field.Violation
	s.compare(value, &violations)
	problem.SortViolations(violations)
	return violations
}

// compare appends value's violations. Their field pointers are built as the recursion unwinds, so a valid value
// incurs no cost for them.
func (s *Schema) compare(value any, violations *[]field.Violation) {
	if !s.allowsType(value) {
		var want []string
		for _, t := range slices.Sorted(slices.Values(s.Types)) {
			want = append(want, withArticle(t))
		}
		*violations = append(*violations, field.Violation{
			Message: "must be " + strings.Join(want, " or ") + ", got " + withArticle(typeOf(value)),
		})
		return
	}
	switch value := value.(type) {
	case map[string]any:
		s.compareObject(value, violations)
	case []any:
		if s.Items == nil {
			return
		}
		for i, item := range value {
			before := len(*violations)
			s.Items.compare(item, violations)
			problem.PrefixFields((*violations)[before:], strconv.Itoa(i))
		}
	}
}

func (s *Schema) compareObject(object map[string]any, violations *[]field.Violation) {
	for name, value := range object {
		property, known := s.Properties[name]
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
	for _, name := range s.Required {
		if _, ok := object[name]; !ok {
			*violations = append(*violations, field.Violation{Field: "/" + problem.EscapePointer(name), Message: "is missing"})
		}
	}
}

func (s *Schema) allowsType(value any) bool {
	if len(s.Types) == 0 || slices.Contains(s.Types, typeOf(value)) {
		return true
	}
	return slices.Contains(s.Types, "integer") && isWhole(value)
}

// isWhole reports whether value is an integer, even if it is written as 1.0 or 1e3.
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

// withArticle returns the name of a JSON type with its indefinite article, for use in messages.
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
