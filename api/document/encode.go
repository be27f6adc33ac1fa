package document

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// Object is a stored object to be encoded as a document.
type Object struct {
	Path     intent.Path
	Metadata intent.Metadata     // only user-writable fields are encoded
	Spec     any                 // an [intent.Spec], or its JSON value
	State    *intent.ObjectState // set only for exports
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
		case o.Path.Kind() == intent.KindTrafficGroup && hasChildren[o.Path] && o.State == nil && len(userMetadata(o.Metadata)) == 0:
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

func (e *encoder) encode(o *Object) (map[string]any, error) {
	form, metadata := FormOf(o.Path.Kind()), userMetadata(o.Metadata)
	form.addScopes(metadata, o.Path)
	spec, err := e.encodeSpec(form, o)
	if err != nil {
		return nil, err
	}
	state, err := toMap(o.State)
	if err != nil {
		return nil, err
	}
	within := map[string]*intent.ObjectState{}
	if e.collectStates(o.Path, o.Path, within); len(within) > 0 {
		if state["within"], err = toMap(within); err != nil {
			return nil, err
		}
	}
	document := map[string]any{"apiVersion": APIVersion, "kind": form.Name}
	for name, fields := range map[string]map[string]any{"metadata": metadata, "spec": spec, "state": state} {
		if len(fields) > 0 {
			document[name] = fields
		}
	}
	return document, nil
}

// collectStates adds the state of each descendant of p to into, keyed by the descendant's path relative to top.
func (e *encoder) collectStates(top, p intent.Path, into map[string]*intent.ObjectState) {
	for _, child := range e.children[p] {
		if child.State != nil {
			into[relativePath(top, child.Path)] = child.State
		}
		e.collectStates(top, child.Path, into)
	}
}

func (e *encoder) encodeSpec(form *Form, o *Object) (map[string]any, error) {
	spec, err := toMap(o.Spec)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(spec, func(_ string, value any) bool { return value == nil })
	defaults := serverDefaults(intent.NewSpec(form.Kind))
	maps.DeleteFunc(defaults, func(_ string, value any) bool { return value == "" || mapOf(value) != nil })
	for _, def := range form.Defaults {
		defaults[def.Field] = def.value(o.Path, spec)
	}
	dropEqual(spec, defaults)
	if !o.Metadata.RetiredAt.IsZero() {
		spec["retired"] = true
	}
	children := slices.Clone(e.children[o.Path])
	slices.SortFunc(children, func(a, b *Object) int { return cmp.Compare(a.Path, b.Path) })
	for _, child := range children {
		childForm := FormOf(child.Path.Kind())
		entry, err := e.encodeEntry(childForm, child)
		if err != nil {
			return nil, err
		}
		spec[childForm.List] = append(listOf(spec[childForm.List]), entry)
	}
	if form.shorten != nil {
		form.shorten(o.Path, spec)
	}
	return spec, nil
}

func (e *encoder) encodeEntry(form *Form, o *Object) (any, error) {
	entry, err := e.encodeSpec(form, o)
	if err != nil {
		return nil, err
	}
	metadata := o.Metadata
	metadata.Labels = maps.Clone(metadata.Labels)
	delete(metadata.Labels, intent.SetLabel)
	if maps.Copy(entry, userMetadata(metadata)); len(entry) == 0 && form.Kind == intent.KindClient {
		return o.Path.Name(), nil
	}
	entry["name"] = o.Path.Name()
	return entry, nil
}

// userMetadata returns the [MetadataFields] of an object.
func userMetadata(m intent.Metadata) map[string]any {
	fields, _ := toMap(m) // strings and valid times always encode
	maps.DeleteFunc(fields, func(name string, _ any) bool { return !slices.Contains(MetadataFields, name) })
	return fields
}

// serverDefaults fills in the defaults of spec as the hub would, and returns the result as a JSON object.
func serverDefaults(spec intent.Spec) map[string]any {
	(&intent.Object{Spec: spec}).Normalize()
	fields, _ := toMap(spec) // a spec without raw JSON always encodes
	return fields
}
