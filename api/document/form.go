package document

import (
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// APIVersion is the apiVersion of all documents.
const APIVersion = "meshwright.io/v1"

// Form describes how the documents of one kind differ from the corresponding REST bodies.
type Form struct {
	Name string      // the document kind
	Kind intent.Kind // the REST object kind

	// Scopes are the metadata fields that determine the object's path, in path order. The last scope is name.
	Scopes []Scope
	// List is the field in the parent's spec that lists objects of this kind, or "" if they cannot be nested.
	List string
	// Defaults are the defaults for omitted spec fields, in the order in which they are applied.
	Defaults []Default
	// Shorthands are the spec fields that the REST body lacks or represents differently.
	Shorthands []Shorthand
	// Replaced maps each REST field that is not allowed in a document to the syntax that replaces it.
	Replaced map[string]string

	expand  func(*draft)                             // replaces the shorthands with REST fields
	shorten func(p intent.Path, spec map[string]any) // the inverse of expand
}

// Scope is a metadata field that supplies one or more path segments.
type Scope struct {
	Field       string
	Default     string // "" if the field is required
	Description string

	prefix []string // default leading segments for a value without slashes
	syntax string   // expected syntax, for error messages
}

// Default is the value used for a spec field that a document omits.
type Default struct {
	Field       string
	Description string // describes the default value

	value func(p intent.Path, spec map[string]any) any // returns nil if no default applies
}

// Shorthand is a spec field with a document-specific syntax.
type Shorthand struct {
	Field  string
	Schema string // JSON Schema, in JSON
}

var (
	projectScope      = Scope{Field: "project", Default: DefaultName, Description: "The project."}
	groupScope        = Scope{Field: "group", Default: DefaultName, Description: "The name of the group. For a group that came from EMCO, write COMPOSITE-APP/VERSION/NAME.", prefix: []string{DefaultName, DefaultVersion}, syntax: "NAME or COMPOSITE-APP/VERSION/NAME"}
	trafficGroupScope = Scope{Field: "trafficGroup", Default: DefaultName, Description: "The traffic group, a named set of intents within the group. It is created if it does not exist."}
	serviceScope      = Scope{Field: "service", Description: "The name of the service."}
	clientScope       = Scope{Field: "client", Description: "The name of the client."}
	generatorScope    = Scope{Field: "generator", Description: "The name of the generator."}
	nameScope         = Scope{Field: "name", Description: "The name of the object."}
	groupNameScope    = Scope{Field: "name", Description: groupScope.Description, prefix: groupScope.prefix, syntax: groupScope.syntax}
	clusterNameScope  = Scope{Field: "name", Description: "The name of the cluster. To use a provider other than the default (edge), write PROVIDER/NAME.", prefix: []string{intent.DefaultProvider}, syntax: "NAME or PROVIDER/NAME"}
)

func inTrafficGroup(scopes ...Scope) []Scope {
	return append([]Scope{projectScope, groupScope, trafficGroupScope}, scopes...)
}

func objectName(p intent.Path, _ map[string]any) any { return p.Name() }

var appDefault = Default{"app", "the object's name", objectName}

// Forms contains the form of each kind that can be exported. Callers must not modify it.
var Forms = []Form{
	{Name: "Cluster", Kind: intent.KindCluster, Scopes: []Scope{clusterNameScope}, shorten: shortenGateways},
	{Name: "Project", Kind: intent.KindProject, Scopes: []Scope{nameScope}, expand: expandProject},
	{Name: "LogicalCloud", Kind: intent.KindLogicalCloud, Scopes: []Scope{projectScope, nameScope}},
	{
		Name: "Group", Kind: intent.KindGroup, Scopes: []Scope{projectScope, groupNameScope},
		Defaults: []Default{{"namespace", "the name of the project, or the namespace of the logical cloud", func(p intent.Path, spec map[string]any) any {
			if cloud, _ := spec["logicalCloud"].(string); cloud != "" {
				return nil
			}
			return p.Project().Name()
		}}},
		Shorthands: []Shorthand{{"placements", placementsSchema}, {"apps", appsSchema}, {"clients", groupClientsSchema}},
		Replaced:   map[string]string{"serviceAccounts": "apps: {APP: {serviceAccount: NAME}}", "appLabels": "apps: {APP: {labels: {KEY: VALUE}}}"},
		expand:     expandGroup, shorten: shortenGroup,
	},
	{Name: "TrafficGroup", Kind: intent.KindTrafficGroup, Scopes: []Scope{projectScope, groupScope, nameScope}},
	{
		Name: "Service", Kind: intent.KindService, Scopes: inTrafficGroup(nameScope),
		Defaults: []Default{
			appDefault,
			{"serviceName", "the object's name", objectName},
			// See inferProtocols. Encode always writes the protocol, so editing the rules in an exported
			// document can't change the protocol.
			{"protocol", protocolDefault, func(intent.Path, map[string]any) any { return nil }},
		},
		expand: expandService,
		shorten: func(_ intent.Path, spec map[string]any) {
			dropEqual(spec, map[string]any{"authorization": intent.AuthorizeClients}) // the store fills it in
		},
	},
	{
		Name: "Client", Kind: intent.KindClient, Scopes: inTrafficGroup(serviceScope, nameScope), List: "clients",
		Defaults:   []Default{appDefault},
		Shorthands: []Shorthand{{"allow", allowSchema}, {"project", clientProjectSchema}, {"group", clientGroupSchema}},
		expand:     expandClient, shorten: shortenClient,
	},
	{Name: "AccessPoint", Kind: intent.KindAccessPoint, Scopes: inTrafficGroup(serviceScope, clientScope, nameScope), List: "accessPoints"},
	{Name: "Route", Kind: intent.KindRoutingRule, Scopes: inTrafficGroup(serviceScope, nameScope), List: "routes", expand: expandRoute},
	{
		Name: "ExternalService", Kind: intent.KindExternalService, Scopes: inTrafficGroup(nameScope),
		Defaults: []Default{
			{"externalServiceName", "the object's name", objectName},
			{"protocol", "HTTPS for port 443, HTTP for port 80 with resolution NONE, and otherwise TCP", externalProtocol},
		},
	},
	{
		Name: "IstioResource", Kind: intent.KindIstioResource, Scopes: inTrafficGroup(nameScope),
		Shorthands: []Shorthand{{"clusters", clustersSchema}, {"selector", selectorSchema}},
		expand:     expandIstioResource, shorten: shortenIstioResource,
	},
	{Name: "RoleBinding", Kind: intent.KindRoleBinding, Scopes: []Scope{nameScope}, expand: func(d *draft) { expandClusterField(d.Spec) }},
	{Name: "Generator", Kind: intent.KindGenerator, Scopes: []Scope{nameScope}},
	{Name: "GeneratorResult", Kind: intent.KindGeneratorResult, Scopes: []Scope{generatorScope, clusterNameScope}},
	{Name: "AgentAuthority", Kind: intent.KindAgentCA},
}

// FormOf returns the form for kind, or nil if kind has no document form.
func FormOf(kind intent.Kind) *Form {
	return findForm(func(f Form) bool { return f.Kind == kind })
}

func findForm(matches func(Form) bool) *Form {
	if i := slices.IndexFunc(Forms, matches); i >= 0 {
		return &Forms[i]
	}
	return nil
}

// Children returns the forms whose objects can be nested in the spec of f.
func (f *Form) Children() (out []*Form) {
	for i, child := range Forms {
		if child.List != "" && child.Kind.Parent() == f.Kind {
			out = append(out, &Forms[i])
		}
	}
	return out
}

// MetadataFields are the user-writable metadata fields other than the scopes. In a list entry, these fields and
// name appear next to the spec fields.
var MetadataFields = []string{"description", "labels", "userData1", "userData2"}

// SpecFields returns the names of the fields that are allowed in the document's spec.
func (f *Form) SpecFields() []string {
	out := fieldNames(reflect.TypeOf(intent.NewSpec(f.Kind)).Elem())
	out = slices.DeleteFunc(out, func(name string) bool { return f.Replaced[name] != "" })
	for _, s := range f.Shorthands {
		out = append(out, s.Field)
	}
	for _, child := range f.Children() {
		out = append(out, child.List)
	}
	return out
}

// fieldNames returns the JSON field names of the struct type t.
func fieldNames(t reflect.Type) (out []string) {
	for field := range t.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		out = append(out, name)
	}
	return out
}
