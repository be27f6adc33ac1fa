package document

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// MediaType asks the REST API for documents as JSON, even on the URLs whose default format is EMCO's.
const MediaType = "application/json;as=Document"

// Form describes the documents of one kind.
type Form struct {
	Name string       // the document kind
	Kind intent.Kind  // the kind of the stored object
	Type reflect.Type // the struct in package v1

	// Scopes are the metadata fields that determine the object's path, in path order. The last scope is name.
	Scopes []Scope
}

// newForm returns the form of the document type T, whose name is the document kind.
func newForm[T any](kind intent.Kind, scopes ...Scope) Form {
	t := reflect.TypeFor[T]()
	return Form{Name: t.Name(), Kind: kind, Type: t, Scopes: scopes}
}

// Scope is a metadata field that names the object, or an object that contains it.
type Scope struct {
	Field   string
	Default string // "" if the field is required

	kind intent.Kind // the kind of the named object, if its names have a special form
}

var (
	projectScope     = Scope{Field: "project", Default: intent.DefaultName}
	groupScope       = Scope{Field: "group", Default: intent.DefaultName, kind: intent.KindGroup}
	nameScope        = Scope{Field: "name"}
	intentNameScope  = Scope{Field: "name", kind: intent.KindService}
	clusterNameScope = Scope{Field: "name", kind: intent.KindCluster}
)

// Forms contains the form of each kind of document. Callers must not modify it.
var Forms = []Form{
	newForm[v1.Cluster](intent.KindCluster, clusterNameScope),
	newForm[v1.Project](intent.KindProject, nameScope),
	newForm[v1.Group](intent.KindGroup, projectScope, Scope{Field: "name", kind: intent.KindGroup}),
	newForm[v1.Service](intent.KindService, projectScope, groupScope, intentNameScope),
	newForm[v1.ExternalService](intent.KindExternalService, projectScope, groupScope, intentNameScope),
	newForm[v1.IstioResource](intent.KindIstioResource, projectScope, groupScope, intentNameScope),
	newForm[v1.RoleBinding](intent.KindRoleBinding, nameScope),
	newForm[v1.Generator](intent.KindGenerator, nameScope),
	newForm[v1.LogicalCloud](intent.KindLogicalCloud, projectScope, nameScope),
	newForm[v1.GeneratorResult](intent.KindGeneratorResult, Scope{Field: "generator"}, clusterNameScope),
	newForm[v1.AgentCA](intent.KindAgentCA),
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

// NoFormError explains why kind, for which [FormOf] returns nil, has no documents.
func NoFormError(kind intent.Kind) error {
	switch plural := NounOf(kind).Plural; {
	case kind.IsEntry():
		return fmt.Errorf("%s are not documents: they are part of their service's document", plural)
	case kind == intent.KindTrafficGroup:
		return fmt.Errorf("%s are not documents: they exist only on EMCO's paths", plural)
	default:
		return fmt.Errorf("%s are not documents: they are managed by the hub", plural)
	}
}
