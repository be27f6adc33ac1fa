package document

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Object is a stored object to be encoded as a document.
type Object struct {
	Path     intent.Path
	Metadata intent.Metadata // only user-writable fields are encoded
	Spec     intent.Spec
	State    *v1.ObjectState // set only for exports
}

// FromStored converts stored objects into input for [Encode] and [Marshal]. It does not redact private keys.
func FromStored(objects ...*intent.Object) []Object {
	out := make([]Object, len(objects))
	for i, o := range objects {
		out[i] = Object{Path: o.Path, Metadata: o.Metadata, Spec: o.Spec}
	}
	return out
}

// Encode returns the documents for objects as JSON values, in input order. A client, access point or route is
// nested in its parent's document if the parent is also in objects and belongs to the same apply set. A service
// or client document is treated as complete when applied, so objects must include all of its descendants.
// Encode returns an error for kinds that have no document form.
func Encode(objects []Object) ([]map[string]any, error) {
	e := encoder{children: map[intent.Path][]*Object{}}
	byPath, hasChildren := map[intent.Path]*Object{}, map[intent.Path]bool{}
	for i, o := range objects {
		if FormOf(o.Path.Kind()) == nil {
			return nil, fmt.Errorf("%s is managed by the hub and has no document form", Name(o.Path))
		}
		byPath[o.Path], hasChildren[o.Path.Parent()] = &objects[i], true
	}
	var tops []*Object
	for i, o := range objects {
		switch parent := byPath[o.Path.Parent()]; {
		case parent != nil && FormOf(o.Path.Kind()).List != "" && isInSameSet(parent, &o):
			e.children[parent.Path] = append(e.children[parent.Path], &objects[i])
		case o.Path.Kind() == intent.KindTrafficGroup && hasChildren[o.Path] && o.State == nil && reflect.ValueOf(userMetadata(o.Metadata)).IsZero():
			// Omit the traffic group: its children's documents imply it.
		default:
			tops = append(tops, &objects[i])
		}
	}
	documents := make([]map[string]any, len(tops))
	for i, o := range tops {
		var err error
		if documents[i], err = e.encode(o); err != nil {
			return nil, fmt.Errorf("write the document of %s: %w", Name(o.Path), err)
		}
	}
	return documents, nil
}

// EncodeOne returns the document for objects[0], with the remaining objects nested as list entries. Unlike
// [Encode], it nests an entry even if the entry belongs to a different apply set, so that information is lost.
func EncodeOne(objects []Object) (map[string]any, error) {
	e := encoder{children: map[intent.Path][]*Object{}}
	for i, o := range objects {
		e.children[o.Path.Parent()] = append(e.children[o.Path.Parent()], &objects[i])
	}
	return e.encode(&objects[0])
}

func isInSameSet(a, b *Object) bool {
	ours, isInSet := a.Metadata.Labels[intent.SetLabel]
	theirs, isInOther := b.Metadata.Labels[intent.SetLabel]
	return ours == theirs && isInSet == isInOther
}

// encoder writes documents.
type encoder struct {
	children map[intent.Path][]*Object // nested list entries, keyed by parent path
}

// childrenOf returns the objects that are nested in the object at p, sorted by path.
func (e *encoder) childrenOf(p intent.Path) []*Object {
	return slices.SortedFunc(slices.Values(e.children[p]), func(a, b *Object) int { return cmp.Compare(a.Path, b.Path) })
}

func (e *encoder) encode(o *Object) (map[string]any, error) {
	state := v1.State{Within: map[string]v1.ObjectState{}}
	if o.State != nil {
		state.ObjectState = *o.State
	}
	e.collectStates(o.Path, o.Path, state.Within)

	form := FormOf(o.Path.Kind())
	document := map[string]any{"apiVersion": v1.APIVersion, "kind": form.Name}
	for name, value := range map[string]any{"metadata": userMetadata(o.Metadata), "spec": e.specOf(o), "state": state} {
		fields, err := toMap(value)
		if err != nil {
			return nil, err
		}
		if name == "metadata" {
			form.addScopes(fields, o.Path)
		}
		if len(fields) > 0 {
			document[name] = fields
		}
	}
	return document, nil
}

// collectStates adds the state of each descendant of p to into, keyed by the descendant's path relative to top.
func (e *encoder) collectStates(top, p intent.Path, into map[string]v1.ObjectState) {
	for _, child := range e.children[p] {
		if child.State != nil {
			into[relativePath(top, child.Path)] = *child.State
		}
		e.collectStates(top, child.Path, into)
	}
}

// specOf returns the spec of o's document, without the fields that have their default values.
func (e *encoder) specOf(o *Object) any {
	switch spec := o.Spec.(type) {
	case *v1.ClusterSpec:
		return shortenCluster(spec, !o.Metadata.RetiredAt.IsZero())
	case *intent.GroupSpec:
		return shortenGroup(o.Path, spec)
	case *v1.ServiceSpec:
		return e.shortenService(o.Path, spec)
	case *intent.ClientSpec:
		return e.shortenClient(o.Path, spec)
	case *v1.ExternalServiceSpec:
		return shortenExternalService(o.Path, spec)
	case *intent.IstioResourceSpec:
		return v1.IstioResourceSpec{ClusterSelector: shortenSelector(spec.Clusters), Resource: spec.Resource}
	case *v1.LogicalCloudSpec:
		var defaults v1.LogicalCloudSpec
		defaults.Normalize()
		return withoutDefaults(*spec, defaults)
	case *v1.GeneratorSpec:
		var defaults v1.GeneratorSpec
		defaults.Normalize()
		return withoutDefaults(*spec, defaults)
	}
	return o.Spec
}

// withoutDefaults returns a copy of the struct value, in which the fields that equal those of defaults are zero.
func withoutDefaults[T any](value, defaults T) T {
	ours, theirs := reflect.ValueOf(&value).Elem(), reflect.ValueOf(defaults)
	for i := range ours.NumField() {
		if reflect.DeepEqual(ours.Field(i).Interface(), theirs.Field(i).Interface()) {
			ours.Field(i).SetZero()
		}
	}
	return value
}

// userMetadata returns the metadata fields that users write, other than the name. Empty maps are nil.
func userMetadata(m intent.Metadata) v1.Metadata {
	metadata := v1.Metadata{Description: m.Description, Labels: m.Labels, Annotations: m.Annotations, UserData1: m.UserData1, UserData2: m.UserData2}
	return withoutDefaults(metadata, v1.Metadata{Labels: map[string]string{}, Annotations: map[string]string{}})
}

// entryMetadata returns the metadata of a list entry, which inherits the apply set of its document.
func entryMetadata(o *Object) v1.Metadata {
	metadata := o.Metadata
	metadata.Labels = maps.Clone(metadata.Labels)
	delete(metadata.Labels, intent.SetLabel)
	return userMetadata(metadata)
}

// toMap converts value to a new JSON object. Numbers are kept as [json.Number] to preserve their precision.
func toMap(value any) (map[string]any, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	out := map[string]any{}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	return out, decoder.Decode(&out)
}
