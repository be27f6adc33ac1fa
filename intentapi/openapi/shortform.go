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

// A short document's schema is derived from the schema of its REST body, with the differences that its
// [document.Form] declares. Adding a field to a spec therefore requires no change here.

// summaries describes the purpose of each kind of document.
var summaries = map[intent.Kind]string{
	intent.KindCluster:         "A Kubernetes cluster with Istio: its labels, its network and its gateways.",
	intent.KindProject:         "A project's grants and quota, which limit what its editors can do.",
	intent.KindLogicalCloud:    "A namespace that several groups of a project share, as in EMCO.",
	intent.KindGroup:           "A namespace, and the clusters on which its apps run.",
	intent.KindTrafficGroup:    "A named set of intents within a group. It is created automatically when another document needs it.",
	intent.KindService:         "A service that others may call, with all its clients and routes.",
	intent.KindClient:          "An app that may call a service, and the calls that it may make.",
	intent.KindAccessPoint:     "Calls that a client is allowed or forbidden to make.",
	intent.KindRoutingRule:     "How calls to a service are routed: traffic splits, retries, timeouts and more.",
	intent.KindExternalService: "A service outside the mesh that an app calls.",
	intent.KindIstioResource:   "An Istio object that you write yourself, and the clusters that receive it.",
	intent.KindRoleBinding:     "Grants a role to users and groups.",
	intent.KindGenerator:       "An external gRPC server that generates additional objects for clusters.",
	intent.KindGeneratorResult: "The objects that a generator last returned for one cluster. This kind appears only in exports.",
	intent.KindAgentCA:         "The CA that issues the agents' certificates.",
}

// ShortForm returns the schema of the documents of a form.
func (d *Document) ShortForm(form *document.Form) (*Schema, error) {
	spec, err := d.shortSpec(form)
	if err != nil {
		return nil, err
	}
	metadata := newObject("The object's name, the objects that it belongs to, and descriptive data for people and tools.")
	for _, scope := range form.Scopes {
		metadata.add(scope.Field, &Schema{Types: []string{"string"}, Description: scope.Description, Default: scope.Default, Pattern: d.scopePattern()}, scope.Default == "")
	}
	d.addMetadata(metadata)
	state := shorten(d.schemas["ObjectState"])
	if len(form.Children()) > 0 {
		state.add("within", &Schema{Types: []string{"object"}, additional: shorten(d.schemas["ObjectState"]), Description: "The states of the objects that this object contains."}, false)
	}
	state.Description = "Written by `meshwright export`. " + state.Description

	s := newObject(summaries[form.Kind])
	s.add("apiVersion", &Schema{Types: []string{"string"}, Enum: []string{document.APIVersion}, Description: "The version of the document format."}, true)
	s.add("kind", &Schema{Types: []string{"string"}, Enum: []string{form.Name}, Description: "The kind of the document."}, true)
	s.add("metadata", metadata, len(metadata.Required) > 0)
	s.add("spec", spec, len(spec.Required) > 0)
	s.add("state", state, false)
	return s, nil
}

// scopePattern returns a pattern that matches slash-separated names.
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
	if form.Kind == intent.KindService { // additional ports have the same default
		spec.Properties["ports"].Items.add("protocol", spec.Properties["protocol"], false)
	}
	for _, child := range form.Children() {
		entry, err := d.shortSpec(child)
		if err != nil {
			return nil, err
		}
		name := shorten(d.schemas["Name"])
		name.Description = "The entry's name, which must be unique in its list. " + name.Description
		entry.PropertyNames = slices.Insert(entry.PropertyNames, 0, "name")
		entry.add("name", name, true)
		d.addMetadata(entry)
		description := entry.Description + "\n\nApplying the document replaces the whole list: stored entries that no document describes are deleted."
		if child.Kind == intent.KindClient {
			entry = &Schema{AnyOf: []*Schema{name, entry}}
			description += " A client that is given only as a name is allowed to make all calls."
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
	s.Properties[name] = property
	if !slices.Contains(s.PropertyNames, name) {
		s.PropertyNames = append(s.PropertyNames, name)
	}
	s.Required = slices.DeleteFunc(s.Required, func(known string) bool { return known == name })
	if isRequired {
		s.Required = append(s.Required, name)
	}
}

// shorten returns a deep copy of s without the fields and the wording that apply only to the REST API.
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

// restWords rewrites descriptions for the short form, which has no aliases and no HTTP status codes.
var restWords = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile("^(Accepted aliases|`application` and|EMCO's clients also send)(.|\n)*?(\n\n|$)"), ""},
	{regexp.MustCompile(`\s+\(4\d\d\)|\s+with 409`), ""},
	{regexp.MustCompile(`See InboundSpec`), "See the description of spec"},
}
