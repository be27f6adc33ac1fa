package intentcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/internal/intent"
)

// schemas are the schemas of the OpenAPI document, by name.
type schemas map[string]*schema

// schema is what a schema tells readers. Package openapi checks bodies with the same ones.
type schema struct {
	Ref                  string    `yaml:"$ref"`
	Type                 yaml.Node `yaml:"type"`
	Description          string    `yaml:"description"`
	Properties           yaml.Node `yaml:"properties"`
	AdditionalProperties yaml.Node `yaml:"additionalProperties"`
	Required             []string  `yaml:"required"`
	Items                *schema   `yaml:"items"`
	Enum                 []string  `yaml:"enum"`
	Default              string    `yaml:"default"`
	Minimum              string    `yaml:"minimum"`
	Maximum              string    `yaml:"maximum"`
	ReadOnly             bool      `yaml:"readOnly"`

	all schemas
}

// property is a field of an object.
type property struct {
	name       string
	schema     *schema
	isRequired bool
}

// readSchemas reads the OpenAPI document of this release.
func readSchemas() (schemas, error) {
	var document struct {
		Components struct {
			Schemas schemas `yaml:"schemas"`
		} `yaml:"components"`
	}
	if err := yaml.Unmarshal(openapi.YAML, &document); err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	all := document.Components.Schemas
	for _, s := range all {
		s.all = all
	}
	return all, nil
}

// field is a place in the objects of a kind.
type field struct {
	kind   intent.Kind
	path   string // with dots between the names, "" for the whole object
	schema *schema
}

// find returns the field that a user names: a kind, and maybe names of fields, with dots
// between them.
func (s schemas) find(text string) (field, error) {
	names := strings.Split(text, ".")
	kind, ok := findKind(names[0])
	if !ok {
		return field{}, fmt.Errorf("%q is no kind of object: `meshwright explain` lists them", names[0])
	}
	at := field{kind: kind, schema: s[string(kind)].resolve()}
	if at.schema == nil {
		return field{}, errors.New("the OpenAPI document does not describe " + string(kind))
	}
	for i, name := range names[1:] {
		all := at.schema.properties()
		p := slices.IndexFunc(all, func(p property) bool { return p.name == name })
		if p < 0 {
			known := []string{}
			for _, p := range all {
				known = append(known, p.name)
			}
			if len(known) == 0 {
				return field{}, fmt.Errorf("%s has no fields", strings.Join(names[:i+1], "."))
			}
			return field{}, fmt.Errorf("%s has no field %q: it has %s", strings.Join(names[:i+1], "."), name, strings.Join(known, ", "))
		}
		at.schema = all[p].schema
	}
	at.path = strings.Join(names[1:], ".")
	return at, nil
}

// resolve follows references.
func (s *schema) resolve() *schema {
	for s != nil && s.Ref != "" {
		s = s.all[strings.TrimPrefix(s.Ref, "#/components/schemas/")]
	}
	return s
}

// decode reads a schema within this one, nil if there is none.
func (s *schema) decode(node *yaml.Node) *schema {
	if node.Kind != yaml.MappingNode {
		return nil
	}
	out := &schema{}
	if node.Decode(out) != nil {
		return nil // the document is compiled into the program, and a test reads all of it
	}
	out.all = s.all
	return out
}

// element returns the schema of the items of a list or map, else s itself.
func (s *schema) element() *schema {
	s = s.resolve()
	if s.Items != nil {
		s.Items.all = s.all
		return s.Items.element()
	}
	if len(s.Properties.Content) == 0 {
		if values := s.decode(&s.AdditionalProperties); values != nil {
			return values.element()
		}
	}
	return s
}

// properties returns the fields of an object, or of the items of a list, in the order of the
// document. It leaves out those that writes ignore and those of the objects' older form.
func (s *schema) properties() []property {
	s = s.element()
	var out []property
	for i := 0; i+1 < len(s.Properties.Content); i += 2 {
		name := s.Properties.Content[i].Value
		if p := s.decode(s.Properties.Content[i+1]); p != nil && !p.resolve().ReadOnly {
			out = append(out, property{name, p, slices.Contains(s.Required, name)})
		}
	}
	return out
}

// typeName writes a type as kubectl explain does: string, []object, map[string]string.
func (s *schema) typeName() string {
	s = s.resolve()
	if s.Items != nil {
		s.Items.all = s.all
		return "[]" + s.Items.typeName()
	}
	if len(s.Properties.Content) == 0 {
		if values := s.decode(&s.AdditionalProperties); values != nil {
			return "map[string]" + values.typeName()
		}
	}
	if s.Type.Kind == yaml.SequenceNode {
		var names []string
		for _, node := range s.Type.Content {
			names = append(names, node.Value)
		}
		return strings.Join(names, " or ")
	}
	return s.Type.Value
}

// text returns what the document says of a field, or else of the items of the list.
func (s *schema) text() string {
	if s = s.resolve(); s.Description == "" {
		s = s.element()
	}
	return s.Description
}

// values says which values a field takes, and which one it has by default.
func (s *schema) values() string {
	byDefault := s.resolve().Default
	s = s.element()
	var out []string
	switch {
	case len(s.Enum) > 0:
		out = append(out, "Values: "+strings.Join(s.Enum, ", ")+".")
	case s.Minimum != "" && s.Maximum != "":
		out = append(out, "Values: "+s.Minimum+" to "+s.Maximum+".")
	}
	if byDefault != "" {
		out = append(out, "Default: "+byDefault+".")
	}
	return strings.Join(out, " ")
}
