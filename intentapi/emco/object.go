package emco

import (
	"encoding/json"
	"errors"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/intentapi/secrets"
	"github.com/meshwright/meshwright/internal/manifest"
)

// Object is an object in EMCO's format, without its private keys.
type Object struct {
	Metadata Metadata `json:"metadata"`
	Spec     any      `json:"spec"`
	Warnings []string `json:"warnings,omitempty"` // only in the response to a write
}

// Metadata is the metadata of an [Object]. Its name has no qualifier.
type Metadata struct {
	intent.Metadata
	UserData1 string `json:"userData1,omitempty"`
	UserData2 string `json:"userData2,omitempty"`
}

// userDataPrefix starts the names of the annotations that store userData1 and userData2.
const userDataPrefix = "emco.meshwright.io/"

// userData returns the fields that are stored as annotations, by name.
func (m *Metadata) userData() map[string]*string {
	return map[string]*string{"userData1": &m.UserData1, "userData2": &m.UserData2}
}

// ObjectOf returns o in EMCO's format, or nil if o is nil.
func ObjectOf(o *intent.Object) *Object {
	if o == nil {
		return nil
	}
	m := Metadata{Metadata: o.Metadata}
	m.Name = o.Path.BaseName()
	m.Annotations = maps.Clone(m.Annotations)
	for name, value := range m.userData() {
		*value = m.Annotations[userDataPrefix+name]
		delete(m.Annotations, userDataPrefix+name)
	}
	return &Object{Metadata: m, Spec: SpecOf(secrets.RedactKeys(o).Spec)}
}

// readOnlyMetadata lists the metadata fields that the store sets. They are ignored in requests, so that a
// client can send back an object that it has read.
var readOnlyMetadata = []string{"resourceVersion", "generation", "createdAt", "updatedAt", "quarantinedAt", "retiredAt"}

// placeholderName stands in for an unknown or invalid name, so that the rest of a URL or an object can be validated.
const placeholderName = "x"

// decodeObject sets w's object from body. w.Path is the object's path or, if isNameInBody is true, the result of
// [ParseCollection].
func (w *Write) decodeObject(body any, isNameInBody bool) error {
	kind := w.Path.Kind()
	dropServerFields(kind, body)
	if !isNameInBody {
		defaultName(body, w.Path.BaseName())
	}
	var violations []field.Violation
	w.aliases, violations = replaceAliases(kind, body)
	if err := CheckSchema(schemaOf(kind), body, violations...); err != nil {
		w.aliases.restoreIn(problem.From(err).Errors)
		problem.SortViolations(problem.From(err).Errors)
		return err
	}

	members := body.(map[string]any)
	for _, name := range readOnlyMetadata {
		delete(members["metadata"].(map[string]any), name)
	}
	decoded := Object{Spec: SpecOf(intent.NewSpec(kind))}
	if err := convert(members, &decoded); err != nil {
		return err
	}
	if decoded.Spec == nil { // "spec": null
		decoded.Spec = intent.NewSpec(kind)
	}

	m := &decoded.Metadata
	w.nameFault = field.CheckName(m.Name)
	if w.nameFault == "" && isNameInBody {
		w.Path = intent.Path(strings.TrimSuffix(string(w.Path), placeholderName) + m.Name)
	} else if w.nameFault == "" && m.Name != w.Path.BaseName() {
		w.nameFault = describeNameMismatch(m.Name, w.Path.BaseName())
	}
	m.Name = w.Path.Name()
	for name, value := range m.userData() {
		if *value != "" {
			m.Annotations = withEntry(m.Annotations, userDataPrefix+name, *value)
			w.aliases["/metadata/annotations/"+problem.EscapePointer(userDataPrefix+name)] = "/metadata/" + name
		}
	}
	w.Object = &intent.Object{Path: w.Path, Metadata: m.Metadata}
	var faults field.Violations
	w.Object.Spec = storedSpec(decoded.Spec, faults.In("spec"))
	w.specFaults = faults.All()
	w.aliases["/spec/labels"] = "/spec/appLabel"
	w.isClusterRecord = kind == intent.KindCluster
	w.isInbound = kind == intent.KindService
	w.isClient = kind == intent.KindClient
	w.Object.Normalize()
	return nil
}

// withEntry returns a copy of m, which may be nil, with one more entry.
func withEntry(m map[string]string, key, value string) map[string]string {
	out := map[string]string{}
	maps.Copy(out, m)
	out[key] = value
	return out
}

// CheckSchema returns a problem with status 400 if body violates the named schema of the OpenAPI document, or if there
// are other violations.
func CheckSchema(schema string, body any, others ...field.Violation) error {
	contract, err := openapi.Load()
	if err != nil {
		return err
	}
	if violations := append(others, contract.Check(schema, body)...); len(violations) > 0 {
		return problem.Malformed(violations...)
	}
	return nil
}

// convert decodes a body that has passed schema validation into out.
func convert(body, out any) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	err = json.Unmarshal(text, out)
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok { // only a number such as 1e99 can cause this
		names := slices.DeleteFunc(strings.Split(mismatch.Field, "."), token.IsExported) // without the embedded structs
		pointer := "/" + strings.Join(names, "/")
		return problem.Malformed(field.Violation{Field: pointer, Message: "must be an integer within the supported range"})
	}
	return err
}

// defaultName sets metadata.name in a body that omits it. A body of the wrong shape is left for the schema to reject.
func defaultName(body any, name string) {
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
