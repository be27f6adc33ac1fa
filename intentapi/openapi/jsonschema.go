package openapi

import (
	"encoding/json"
	"slices"
	"strings"
	"unicode"

	"github.com/meshwright/meshwright/api/document"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// JSONSchema returns the schema of all documents, for editors.
func (d *Document) JSONSchema() ([]byte, error) { return d.jsonSchema() }

// renderJSONSchema uses draft 7, which is the newest that all releases of yaml-language-server read. With if and then,
// an editor shows the errors for the document's own kind, which it does not with oneOf.
func (d *Document) renderJSONSchema() ([]byte, error) {
	var kinds []string
	var cases []object
	for _, form := range document.Forms {
		kinds = append(kinds, form.Name)
		schema := d.DocumentSchema(form.Name).keywords()
		if form.Name == "Service" { // the OpenAPI document omits this rule, because generators of clients would make a union of it
			needsPort := object{"if": object{"required": []string{"ports"}}, "else": object{"required": []string{"port"}}}
			schema["allOf"] = []object{{"properties": object{"spec": needsPort}}}
		}
		cases = append(cases, object{
			"if":   object{"required": []string{"kind"}, "properties": object{"kind": object{"const": form.Name}}},
			"then": schema,
		})
	}
	text, err := json.MarshalIndent(object{
		"$schema":  "http://json-schema.org/draft-07/schema#",
		"title":    "Meshwright document",
		"type":     "object",
		"required": []string{"apiVersion", "kind"},
		"properties": object{
			"apiVersion": object{"enum": []string{v1.APIVersion}, "description": "The version of the document format."},
			"kind":       object{"enum": kinds, "description": "The kind of the document."},
		},
		"allOf": cases,
	}, "", "  ")
	return append(text, '\n'), err
}

// keywords returns a schema as a JSON value.
func (s *Schema) keywords() map[string]any {
	out := map[string]any{}
	put := func(keyword string, value any, isSet bool) {
		if isSet {
			out[keyword] = value
		}
	}
	if len(s.Types) == 1 {
		out["type"] = s.Types[0]
	}
	put("type", s.Types, len(s.Types) > 1)
	put("description", s.Description, s.Description != "")
	put("required", s.Required, len(s.Required) > 0)
	put("enum", s.Enum, len(s.Enum) > 0)
	put("pattern", s.Pattern, s.Pattern != "")

	limits := map[string]string{
		"minimum":       s.Minimum,
		"maximum":       s.Maximum,
		"minLength":     s.MinLength,
		"maxLength":     s.MaxLength,
		"minItems":      s.MinItems,
		"minProperties": s.MinProperties,
	}
	for keyword, number := range limits {
		put(keyword, json.Number(number), number != "")
	}

	if slices.Contains(s.Types, "string") {
		put("default", s.Default, s.Default != "")
	} else {
		put("default", json.RawMessage(s.Default), s.Default != "")
	}
	if len(s.AnyCase) > 0 { // editors suggest the examples, and the pattern accepts them in any case
		out["examples"] = s.AnyCase
		out["pattern"] = anyCasePattern(s.AnyCase)
		out["patternErrorMessage"] = "The value must be one of " + strings.Join(s.AnyCase, ", ") + "."
	}
	if s.Items != nil {
		out["items"] = s.Items.keywords()
	}
	var alternatives []any
	for _, alternative := range s.AnyOf {
		alternatives = append(alternatives, alternative.keywords())
	}
	put("anyOf", alternatives, alternatives != nil)
	properties := map[string]any{}
	for name, p := range s.Properties {
		properties[name] = p.keywords()
	}
	put("properties", properties, len(properties) > 0)
	if s.additional == nil {
		put("additionalProperties", false, slices.Contains(s.Types, "object"))
	} else if s.additional != anything {
		out["additionalProperties"] = s.additional.keywords()
	}
	return out
}

// anyCasePattern returns a pattern that matches words case-insensitively. JSON Schema patterns have no flag for
// that.
func anyCasePattern(words []string) string {
	var b strings.Builder
	for _, r := range strings.Join(words, "|") {
		if unicode.IsLetter(r) {
			b.WriteString("[" + string(r) + string(unicode.ToLower(r)) + "]")
		} else {
			b.WriteRune(r)
		}
	}
	return "^(" + b.String() + ")$"
}
