package document

import (
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// APIVersion is the apiVersion of all documents.
const APIVersion = "meshwright.io/v1"

// Form says how the documents of one kind differ from the REST bodies of its objects.
type Form struct {
	Name string      // the kind of the documents
	Kind intent.Kind // of the objects

	// Scopes are the fields of metadata that determine the path, in its order. The last is name.
	Scopes []Scope
	// List is the field of the parent's spec that lists objects of this kind, or "".
	List string
	// Defaults are in the order in which they are filled in.
	Defaults []Default
	// Shorthands are the fields of spec that REST lacks, or has in another shape.
	Shorthands []Shorthand
	// Replaced maps the fields of REST that a document must not contain to what it contains instead.
	Replaced map[string]string

	expand  func(*draft)                             // replaces the shorthands with REST's fields
	shorten func(p intent.Path, spec map[string]any) // is its inverse
}

// Scope is a field of metadata that gives one or more segments of a path.
type Scope struct {
	Field       string
	Default     string // "" if the field is required
	Description string

	prefix []string // the segments before a value without slashes
	syntax string   // for errors
}

// Default is the value of a field of spec that a document leaves out.
type Default struct {
	Field       string
	Description string // of the value

	value func(p intent.Path, spec map[string]any) any // nil for none
}

// Shorthand is a field of spec with a notation of its own.
type Shorthand struct {
	Field  string
	Schema string // JSON Schema, in JSON
}

var (
	projectScope      = Scope{Field: "project", Default: DefaultName, Description: "The project."}
	groupScope        = Scope{Field: "group", Default: DefaultName, Description: "The group: NAME, or COMPOSITE-APP/VERSION/NAME for one of EMCO.", prefix: []string{DefaultName, DefaultVersion}, syntax: "NAME or COMPOSITE-APP/VERSION/NAME"}
	trafficGroupScope = Scope{Field: "trafficGroup", Default: DefaultName, Description: "The traffic group, a named set of intents within the group. It is created if it is absent."}
	serviceScope      = Scope{Field: "service", Description: "The name of the service."}
	clientScope       = Scope{Field: "client", Description: "The name of the client."}
	generatorScope    = Scope{Field: "generator", Description: "The name of the generator."}
	nameScope         = Scope{Field: "name", Description: "The name of the object."}
	groupNameScope    = Scope{Field: "name", Description: groupScope.Description, prefix: groupScope.prefix, syntax: groupScope.syntax}
	clusterNameScope  = Scope{Field: "name", Description: "The cluster: NAME for the provider edge, or PROVIDER/NAME.", prefix: []string{DefaultProvider}, syntax: "NAME or PROVIDER/NAME"}
)

func inTrafficGroup(scopes ...Scope) []Scope {
	return append([]Scope{projectScope, groupScope, trafficGroupScope}, scopes...)
}

func objectName(p intent.Path, _ map[string]any) any { return p.Name() }

var appDefault = Default{"app", "the name", objectName}

// Forms has a form for each kind that can be exported. Callers must not change it.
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
			{"serviceName", "the name", objectName},
			// See inferProtocols. Encode always writes the protocol, so editing the rules of its output can't change it.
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
			{"externalServiceName", "the name", objectName},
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

// FormOf returns the form of a kind's objects, or nil if it has none.
func FormOf(kind intent.Kind) *Form {
	return findForm(func(f Form) bool { return f.Kind == kind })
}

func findForm(matches func(Form) bool) *Form {
	if i := slices.IndexFunc(Forms, matches); i >= 0 {
		return &Forms[i]
	}
	return nil
}

// Children returns the forms whose objects are listed in the spec of this one.
func (f *Form) Children() (out []*Form) {
	for i, child := range Forms {
		if child.List != "" && child.Kind.Parent() == f.Kind {
			out = append(out, &Forms[i])
		}
	}
	return out
}

// MetadataFields are the fields of metadata that users write, besides the scopes. An entry of
// a list has them, and name, beside the fields of its spec.
var MetadataFields = []string{"description", "labels", "userData1", "userData2"}

// SpecFields returns the fields that a spec may have.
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

// fieldNames returns the names that the fields of a struct have in JSON.
func fieldNames(t reflect.Type) (out []string) {
	for field := range t.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		out = append(out, name)
	}
	return out
}
