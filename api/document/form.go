package document

import (
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Form describes the documents of one kind.
type Form struct {
	Name string       // the document kind
	Kind intent.Kind  // the kind of the stored object
	Type reflect.Type // the struct in package v1

	// Scopes are the metadata fields that determine the object's path, in path order. The last scope is name.
	Scopes []Scope
	// List is the field in the parent's spec that lists objects of this kind, or "" if they cannot be nested.
	List string
}

// newForm returns the form of the document type T, whose name is the document kind.
func newForm[T any](kind intent.Kind, list string, scopes ...Scope) Form {
	t := reflect.TypeFor[T]()
	return Form{Name: t.Name(), Kind: kind, Type: t, Scopes: scopes, List: list}
}

// Scope is a metadata field that supplies one or more path segments.
type Scope struct {
	Field   string
	Default string // "" if the field is required

	prefix []string // default leading segments for a value without slashes
	syntax string   // expected syntax, for error messages
}

var (
	projectScope      = Scope{Field: "project", Default: DefaultName}
	groupScope        = Scope{Field: "group", Default: DefaultName, prefix: []string{DefaultName, DefaultVersion}, syntax: "NAME or COMPOSITE-APP/VERSION/NAME"}
	trafficGroupScope = Scope{Field: "trafficGroup", Default: DefaultName}
	serviceScope      = Scope{Field: "service"}
	clientScope       = Scope{Field: "client"}
	generatorScope    = Scope{Field: "generator"}
	nameScope         = Scope{Field: "name"}
	groupNameScope    = Scope{Field: "name", prefix: groupScope.prefix, syntax: groupScope.syntax}
	clusterNameScope  = Scope{Field: "name", prefix: []string{intent.DefaultProvider}, syntax: "NAME or PROVIDER/NAME"}
)

func inTrafficGroup(scopes ...Scope) []Scope {
	return append([]Scope{projectScope, groupScope, trafficGroupScope}, scopes...)
}

// Forms contains the form of each kind that can be exported. Callers must not modify it.
var Forms = []Form{
	newForm[v1.Cluster](intent.KindCluster, "", clusterNameScope),
	newForm[v1.Project](intent.KindProject, "", nameScope),
	newForm[v1.LogicalCloud](intent.KindLogicalCloud, "", projectScope, nameScope),
	newForm[v1.Group](intent.KindGroup, "", projectScope, groupNameScope),
	newForm[v1.TrafficGroup](intent.KindTrafficGroup, "", projectScope, groupScope, nameScope),
	newForm[v1.Service](intent.KindService, "", inTrafficGroup(nameScope)...),
	newForm[v1.Client](intent.KindClient, "clients", inTrafficGroup(serviceScope, nameScope)...),
	newForm[v1.AccessPoint](intent.KindAccessPoint, "accessPoints", inTrafficGroup(serviceScope, clientScope, nameScope)...),
	newForm[v1.Route](intent.KindRoutingRule, "routes", inTrafficGroup(serviceScope, nameScope)...),
	newForm[v1.ExternalService](intent.KindExternalService, "", inTrafficGroup(nameScope)...),
	newForm[v1.IstioResource](intent.KindIstioResource, "", inTrafficGroup(nameScope)...),
	newForm[v1.RoleBinding](intent.KindRoleBinding, "", nameScope),
	newForm[v1.Generator](intent.KindGenerator, "", nameScope),
	newForm[v1.GeneratorResult](intent.KindGeneratorResult, "", generatorScope, clusterNameScope),
	newForm[v1.AgentAuthority](intent.KindAgentCA, ""),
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
