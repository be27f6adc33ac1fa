// Package codec decodes request bodies into objects, and prepares objects for responses. It accepts the field
// spellings that EMCO's clients use, and redacts private keys.
package codec

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/internal/manifest"
)

// Decoder decodes the objects in requests, and validates their bodies against the schemas in Document.
type Decoder struct {
	Document *openapi.Document
}

// readOnlyMetadata lists the metadata fields that the store sets. They are ignored in requests, so that a
// client can send back an object that it has read.
var readOnlyMetadata = []string{"resourceVersion", "generation", "createdAt", "updatedAt", "quarantinedAt", "retiredAt"}

// PlaceholderName substitutes for an invalid name, so that the rest of an object can still be validated.
const PlaceholderName = "x"

// DecodeObject decodes the body of a write into an object. path is the object's path or, if isCollection is
// true, its collection's path, in which case the name comes from the body. The error is a problem with status
// 400 that lists all schema violations, or an *[intent.Error] that lists all invalid values.
func (d Decoder) DecodeObject(k intent.Kind, path intent.Path, isCollection bool, body any) (*intent.Object, error) {
	dropServerFields(k, body)
	if !isCollection {
		DefaultName(body, path.Name())
	}
	names, violations := replaceAliases(k, body)
	violations = append(violations, d.Document.Check(string(k), body)...)
	if len(violations) > 0 {
		names.restoreIn(violations)
		problem.SortViolations(violations)
		return nil, problem.Malformed(violations...)
	}
	members := body.(map[string]any)
	metadata := members["metadata"].(map[string]any)
	for _, name := range readOnlyMetadata {
		delete(metadata, name)
	}
	delete(members, "warnings") // the client may have copied them from a write's response
	invalidName := ""
	if isCollection {
		name := metadata["name"].(string)
		if invalidName = field.CheckName(name); invalidName != "" {
			name = PlaceholderName
		}
		metadata["name"] = name
		path += intent.Path("/" + name)
	}
	o, err := convertObject(path, members)
	if err != nil {
		return nil, err
	}
	o.Normalize()
	err = o.Validate()
	if invalidName != "" {
		err = addViolation(err, o, field.Violation{Field: "/metadata/name", Message: invalidName})
	}
	if rejection, ok := errors.AsType[*intent.Error](err); ok {
		names.restoreIn(rejection.Violations)
	}
	return o, err
}

// DefaultName sets metadata.name in a body that omits it. A body of the wrong shape is left for the schema to reject.
func DefaultName(body any, name string) {
	members, ok := body.(map[string]any)
	if ok && members["metadata"] == nil {
		members["metadata"] = map[string]any{}
	}
	if metadata, ok := members["metadata"].(map[string]any); ok && metadata["name"] == nil {
		metadata["name"] = name
	}
}

// dropServerFields removes the fields that a Kubernetes API server has added to an object, and to the
// Kubernetes object inside an IstioResource.
func dropServerFields(k intent.Kind, body any) {
	manifest.DropServerFields(body)
	if k != intent.KindIstioResource {
		return
	}
	object, _ := body.(map[string]any)
	if spec, ok := object["spec"].(map[string]any); ok {
		manifest.DropServerFields(spec["resource"])
	}
}

// convertObject converts a body that has passed schema validation into an object.
func convertObject(path intent.Path, members map[string]any) (*intent.Object, error) {
	text, err := json.Marshal(members)
	if err != nil {
		return nil, err
	}
	o, err := intent.DecodeObject(path, text)
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok { // only a number such as 1e99 can cause this
		pointer := "/" + strings.ReplaceAll(mismatch.Field, ".", "/")
		return nil, problem.Malformed(field.Violation{Field: pointer, Message: "must be an integer within the supported range"})
	}
	return o, err
}

// addViolation prepends v to the rejection err. If err is not a rejection, it creates one.
func addViolation(err error, o *intent.Object, v field.Violation) error {
	rejection, ok := err.(*intent.Error)
	if !ok {
		rejection = &intent.Error{Kind: intent.Invalid, Detail: "the " + o.Kind().Noun() + " is invalid"}
	}
	rejection.Violations = append([]field.Violation{v}, rejection.Violations...)
	return rejection
}
