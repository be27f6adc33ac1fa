package openapi

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

// The schema of a short document is that of its REST body, with the differences that its [document.Form]
// declares. So a new field of a spec needs no change here.

// summaries says what the documents of each kind are for.
var summaries = map[intent.Kind]string{
	intent.KindCluster:         "A Kubernetes cluster with Istio: its labels, its network and its gateways.",
	intent.KindProject:         "The grants and the quota of a project's editors.",
	intent.KindLogicalCloud:    "A namespace that several groups of a project share, as in EMCO.",
	intent.KindGroup:           "A namespace, and the clusters on which its apps run.",
	intent.KindTrafficGroup:    "A named set of intents within a group. Other documents create it if it is absent.",
	intent.KindService:         "A service that others may call, with all its clients and routes.",
	intent.KindClient:          "An app that may call a service, with all its access points.",
	intent.KindAccessPoint:     "Calls that a client may make, or may not make.",
	intent.KindRoutingRule:     "How calls of a service are routed: splits, retries, timeouts and more.",
	intent.KindExternalService: "A service outside the mesh that an app calls.",
	intent.KindIstioResource:   "Any other Istio object, and the clusters that get it.",
	intent.KindRoleBinding:     "A role for users and groups.",
	intent.KindGenerator:       "A gRPC server that gives clusters objects of its own.",
	intent.KindGeneratorResult: "The last objects of a generator for one cluster. Only an export has it.",
	intent.KindAgentCA:         "The CA that issues the certificates of agents.",
}

// ShortForm returns the schema of the documents of a form.
func (d *Document) ShortForm(form *document.Form) (*Schema, error) {
	spec, err := d.shortSpec(form)
	if err != nil {
		return nil, err
	}
	metadata := newObject("The name of the object and its place, and data for people and tools.")
	for _, scope := range form.Scopes {
		metadata.add(scope.Field, &Schema{Types: []string{"string"}, Description: scope.Description, Default: scope.Default, Pattern: d.scopePattern()}, scope.Default == "")
	}
	d.addMetadata(metadata)
	state := shorten(d.schemas["ObjectState"])
	if len(form.Children()) > 0 {
		state.add("within", &Schema{Types: []string{"object"}, additional: shorten(d.schemas["ObjectState"]), Description: "The states of the objects within this one."}, false)
	}
	state.Description = "`meshwright export` writes it. " + state.Description

	s := newObject(summaries[form.Kind])
	s.add("apiVersion", &Schema{Types: []string{"string"}, Enum: []string{document.APIVersion}, Description: "The version of the notation."}, true)
	s.add("kind", &Schema{Types: []string{"string"}, Enum: []string{form.Name}, Description: "The kind of the document."}, true)
	s.add("metadata", metadata, len(metadata.Required) > 0)
	s.add("spec", spec, len(spec.Required) > 0)
	s.add("state", state, false)
	return s, nil
}

// scopePattern matches names that slashes join.
func (d *Document) scopePattern() string {
	name := strings.Trim(d.schemas["Name"].Pattern, "^$")
	return "^" + name + "(/" + name + ")*$"
}

func (d *Document) addMetadata(s *Schema) {
	for _, name := range document.MetadataFields {
		s.add(name, shorten(d.schemas["Metadata"].Properties[name]), false)
	}
}

func (d *Document) shortSpec(form *document.Form) (*Schema, error) {
	body := d.schemas[string(form.Kind)]
	rest := body.Properties["spec"]
	spec := shorten(rest)
	spec.Description = strings.TrimSpace(summaries[form.Kind] + "\n\n" + cmp.Or(shorten(body).Description, spec.Description))
	for _, shorthand := range form.Shorthands {
		var node yaml.Node
		if err := yaml.Unmarshal([]byte(strings.ReplaceAll(shorthand.Schema, "\t", " ")), &node); err != nil {
			return nil, fmt.Errorf("read the schema of %s.spec.%s: %w", form.Name, shorthand.Field, err)
		}
		s, err := schemaReader{allowsAnyOf: true}.read(node.Content[0], &Schema{})
		if err != nil {
			return nil, fmt.Errorf("read the schema of %s.spec.%s: %w", form.Name, shorthand.Field, err)
		}
		if shorthand.Field == "placements" {
			for _, name := range document.PlacementFields() {
				s.Items.add(name, shorten(rest.Properties["placements"].Items.Properties[name]), false)
			}
		}
		spec.add(shorthand.Field, s, false)
	}
	maps.DeleteFunc(spec.Properties, func(name string, _ *Schema) bool { return form.Replaced[name] != "" })
	spec.PropertyNames = slices.DeleteFunc(spec.PropertyNames, func(name string) bool { return form.Replaced[name] != "" })
	for _, def := range form.Defaults {
		s := spec.Properties[def.Field]
		s.Description = strings.TrimSpace(s.Description) + " Default: " + def.Description + "."
		spec.add(def.Field, s, false)
	}
	if form.Kind == intent.KindService { // further ports have the same default
		spec.Properties["ports"].Items.add("protocol", spec.Properties["protocol"], false)
	}
	for _, child := range form.Children() {
		entry, err := d.shortSpec(child)
		if err != nil {
			return nil, err
		}
		name := shorten(d.schemas["Name"])
		name.Description = "The name of the entry, which is unique in its list. " + name.Description
		entry.PropertyNames = slices.Insert(entry.PropertyNames, 0, "name")
		entry.add("name", name, true)
		d.addMetadata(entry)
		description := entry.Description + "\n\nThe list is complete: applying the document deletes a stored entry that no document describes."
		if child.Kind == intent.KindClient {
			entry = &Schema{AnyOf: []*Schema{name, entry}}
			description += " An entry that is only a name may make every call."
		}
		spec.add(child.List, &Schema{Types: []string{"array"}, Items: entry, Description: description}, false)
	}
	return spec, nil
}

func newObject(description string) *Schema {
	return &Schema{Types: []string{"object"}, Description: description, Properties: map[string]*Schema{}}
}

// add adds or replaces a property.
func (s *Schema) add(name string, property *Schema, isRequired bool) {
	if s.Properties[name] = property; !slices.Contains(s.PropertyNames, name) {
		s.PropertyNames = append(s.PropertyNames, name)
	}
	if s.Required = slices.DeleteFunc(s.Required, func(known string) bool { return known == name }); isRequired {
		s.Required = append(s.Required, name)
	}
}

// shorten returns a deep copy of a schema, without the fields and the words that only REST has.
func shorten(s *Schema) *Schema {
	if s == nil || s == anything {
		return s
	}
	out := *s
	out.Properties, out.PropertyNames, out.Required = maps.Clone(s.Properties), nil, slices.Clone(s.Required)
	out.Items, out.additional = shorten(s.Items), shorten(s.additional)
	for _, name := range s.PropertyNames {
		if p := s.Properties[name]; p.ReadOnly {
			delete(out.Properties, name)
		} else {
			out.Properties[name], out.PropertyNames = shorten(p), append(out.PropertyNames, name)
		}
	}
	for _, word := range restWords {
		out.Description = word.pattern.ReplaceAllString(out.Description, word.replacement)
	}
	out.Description = strings.TrimSpace(out.Description)
	return &out
}

// restWords translates descriptions. The short form has no aliases and no HTTP statuses.
var restWords = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile("^(Accepted aliases|`application` and|EMCO's clients also send)(.|\n)*?(\n\n|$)"), ""},
	{regexp.MustCompile(`\s+\(4\d\d\)|\s+with 409`), ""},
	{regexp.MustCompile(`is a 409`), "is refused"},
	{regexp.MustCompile(`See InboundSpec`), "See the description of spec"},
}
