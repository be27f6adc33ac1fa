package openapi

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Schema is a JSON schema whose references are resolved.
//
// [Document.Check] enforces only the structure: types, properties, and required properties. Ranges and
// enumerations are only documentation, because [intent.Object.Validate] produces better errors for invalid
// values.
type Schema struct {
	Types         []string           `yaml:"-"` // empty: any type
	Properties    map[string]*Schema `yaml:"-"`
	PropertyNames []string           `yaml:"-"` // in the order of the document
	Required      []string
	Items         *Schema   `yaml:"-"` // the schema of a list's items
	AnyOf         []*Schema `yaml:"-"` // used only in documents, which Check does not validate

	Description, Pattern      string
	Enum                      []string
	AnyCase                   []string `yaml:"x-any-case"` // like Enum, but case-insensitive
	Default, Minimum, Maximum string
	MaxLength                 string `yaml:"maxLength"`
	MinLength                 string `yaml:"minLength"`
	MinItems                  string `yaml:"minItems"`
	MinProperties             string `yaml:"minProperties"`
	ReadOnly                  bool   `yaml:"readOnly"`

	additional *Schema // the schema of unlisted properties; if nil, they are rejected
}

// anything is the schema that accepts every value.
var anything = func() *Schema {
	s := &Schema{}
	s.additional = s
	return s
}()

// MapValues returns the schema of the values of a map, or nil if s does not describe a map.
func (s *Schema) MapValues() *Schema {
	if len(s.Properties) > 0 || s.additional == anything {
		return nil
	}
	return s.additional
}

// schemaReader reads the schemas of components/schemas.
type schemaReader struct {
	definitions map[string]yaml.Node
	named       map[string]*Schema
}

// readSchemas reads all definitions. The error names an unsupported keyword or a broken reference.
func readSchemas(definitions map[string]yaml.Node) (map[string]*Schema, error) {
	r := schemaReader{definitions: definitions, named: map[string]*Schema{}}
	for name := range definitions {
		if _, err := r.readNamed(name); err != nil {
			return nil, err
		}
	}
	return r.named, nil
}

func (r schemaReader) readNamed(name string) (s *Schema, err error) {
	if s, isRead := r.named[name]; isRead {
		return s, nil
	}
	definition, exists := r.definitions[name]
	if !exists {
		return nil, fmt.Errorf("the schema %s is not in components", name)
	}
	r.named[name] = &Schema{} // register it before reading it, because it may refer to itself
	if r.named[name], err = r.read(&definition, r.named[name]); err != nil {
		return nil, fmt.Errorf("schema %s: %w", name, err)
	}
	return r.named[name], nil
}

// readReference returns the shared schema that reference points to, or a copy if the reference has its own
// description. Therefore a recursive reference must not have a description.
func (r schemaReader) readReference(reference, description string) (*Schema, error) {
	shared, err := r.readNamed(strings.TrimPrefix(reference, schemaPrefix))
	if err != nil || description == "" {
		return shared, err
	}
	described := *shared
	described.Description = description
	return &described, nil
}

// read fills s and returns it. For a reference or a boolean it returns the shared schema instead.
func (r schemaReader) read(node *yaml.Node, s *Schema) (*Schema, error) {
	if node.Kind != yaml.MappingNode {
		if node.Value == "false" {
			return nil, nil
		}
		return anything, nil
	}
	s.additional = anything
	s.Properties = map[string]*Schema{}
	err := node.Decode(s)
	for i := 0; i < len(node.Content) && err == nil; i += 2 {
		keyword := node.Content[i].Value
		value := node.Content[i+1]
		switch keyword {
		case "$ref":
			return r.readReference(value.Value, s.Description)
		case "type":
			s.Types = []string{value.Value}
			if value.Kind == yaml.SequenceNode {
				err = value.Decode(&s.Types)
			}
		case "properties":
			for j := 0; j < len(value.Content) && err == nil; j += 2 {
				name := value.Content[j].Value
				s.PropertyNames = append(s.PropertyNames, name)
				s.Properties[name], err = r.read(value.Content[j+1], &Schema{})
			}
		case "additionalProperties":
			s.additional, err = r.read(value, &Schema{})
		case "items":
			s.Items, err = r.read(value, &Schema{})
		case "anyOf":
			s.AnyOf = make([]*Schema, len(value.Content))
			for j := 0; j < len(value.Content) && err == nil; j++ {
				s.AnyOf[j], err = r.read(value.Content[j], &Schema{})
			}
		case "oneOf": // only the union of all documents uses it
			if !slices.ContainsFunc(node.Content, func(key *yaml.Node) bool { return key.Value == "discriminator" }) {
				err = errors.New("the keyword oneOf requires a discriminator")
			}
		case "allOf", "not", "patternProperties", "unevaluatedProperties":
			err = fmt.Errorf("the keyword %s is not supported", keyword)
		}
	}
	return s, err
}
