package document

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
)

// Decoded is one of the REST objects that a document describes. Its values have not been validated yet: the hub
// validates them like any other request body.
type Decoded struct {
	Path     intent.Path
	Metadata map[string]any
	Spec     map[string]any
	State    any // the state of an exported object, or nil

	// IsImplied is true for a traffic group that the document requires but does not describe. The caller should
	// create the traffic group if it does not exist.
	IsImplied bool
	// IsWhole is true if the document describes all of this object's descendants.
	IsWhole bool

	// Defaults describes the default applied to each field that the document omits, keyed by the field's JSON
	// pointer in the REST body.
	Defaults map[string]string

	sources map[string]string // maps JSON pointers in the REST body to JSON pointers in the document
}

// Source maps pointer, a JSON pointer into the object's REST body, to the JSON pointer of the document field
// that it came from. The pointer "" refers to the whole object.
func (d *Decoded) Source(pointer string) string {
	prefix := pointer
	for {
		if source, ok := d.sources[prefix]; ok {
			return source + pointer[len(prefix):]
		}
		if prefix == "" {
			return pointer
		}
		prefix = prefix[:max(0, strings.LastIndexByte(prefix, '/'))]
	}
}

// Decode returns the objects that document describes, parents first. document is a decoded JSON object, and
// Decode modifies it. If the document is malformed, Decode returns no objects and up to [MaxViolations]
// violations, whose Field is a JSON pointer into document.
func Decode(document map[string]any) ([]*Decoded, []field.Violation) {
	var d decoder
	d.decode(document)
	if len(d.violations) > 0 {
		return nil, d.violations
	}
	return d.objects, nil
}

// MaxViolations is the number of violations after which the rest of the input is not checked.
const MaxViolations = 100

// maxEntries limits the total number of clients, access points and routes in one document.
const maxEntries = 20_000

// decoder collects the results for one document.
type decoder struct {
	objects    []*Decoded
	violations []field.Violation
}

// draft is an object whose spec still contains shorthands.
type draft struct {
	*Decoded
	*decoder
	at string // JSON pointer to the object's spec in the document
}

func (d *decoder) refuse(pointer, format string, args ...any) {
	if len(d.violations) < MaxViolations {
		d.violations = append(d.violations, field.Violation{Field: pointer, Message: fmt.Sprintf(format, args...)})
	}
}

func (d *decoder) decode(document map[string]any) {
	if document["apiVersion"] != APIVersion {
		d.refuse("/apiVersion", "must be %s. To apply an Istio object, put it in spec.resource of an IstioResource", APIVersion)
		return
	}
	form := findForm(func(f Form) bool { return f.Name == document["kind"] })
	if form == nil {
		var names []string
		for _, f := range Forms {
			names = append(names, f.Name)
		}
		d.refuse("/kind", "must be one of %s", strings.Join(names, ", "))
		return
	}
	d.checkFields("", document, []string{"apiVersion", "kind", "metadata", "spec", "state"})
	metadata := d.object("/metadata", document["metadata"])
	path := d.takePath(form, metadata)
	if path == "" {
		return
	}
	if slices.ContainsFunc(form.Scopes, func(s Scope) bool { return s.Field == trafficGroupScope.Field }) && form.List == "" {
		parent := path.Parent()
		d.objects = append(d.objects, &Decoded{Path: parent, Metadata: map[string]any{"name": parent.Name()}, Spec: map[string]any{}, IsImplied: true})
	}
	top := &Decoded{Path: path, Metadata: metadata, Spec: d.object("/spec", document["spec"]), IsWhole: len(form.Children()) > 0, sources: map[string]string{}}
	first := len(d.objects)
	d.add(form, top, "/spec")
	within := d.objects[first+1:]
	if form.Kind == intent.KindService {
		d.inferProtocols(top, within)
	}
	if set, isInSet := mapOf(metadata["labels"])[intent.SetLabel]; isInSet {
		for _, o := range within {
			o.joinSet(set)
		}
	}
	if document["state"] != nil {
		state := d.object("/state", document["state"])
		listed, _ := take(state, "within")
		states := d.object("/state/within", listed)
		if len(state) > 0 {
			top.State = state
		}
		for _, o := range within {
			o.State = states[relativePath(path, o.Path)]
		}
	}
}

// joinSet labels the object as a member of its document's apply set, unless it already has an apply set label.
func (d *Decoded) joinSet(set any) {
	if d.Metadata["labels"] == nil {
		d.Metadata["labels"] = map[string]any{}
	}
	if labels := mapOf(d.Metadata["labels"]); labels != nil && labels[intent.SetLabel] == nil {
		labels[intent.SetLabel] = set
	}
}

func relativePath(top, p intent.Path) string { return string(p[len(top)+1:]) }

// PathOf returns the path of the object that a document describes, or "" if its kind or metadata are invalid.
func PathOf(document map[string]any) intent.Path {
	form := findForm(func(f Form) bool { return f.Name == document["kind"] })
	if form == nil {
		return ""
	}
	return new(decoder).takePath(form, maps.Clone(mapOf(document["metadata"])))
}

// takePath removes the scope fields from metadata and returns the path that they specify, or "" if any of them
// is invalid.
func (d *decoder) takePath(form *Form, metadata map[string]any) intent.Path {
	known := slices.Clone(MetadataFields)
	for _, s := range form.Scopes {
		known = append(known, s.Field)
	}
	d.checkFields("/metadata", metadata, known)
	var names []string
	isValid := true
	for _, s := range form.Scopes {
		value, isPresent := take(metadata, s.Field)
		if !isPresent {
			value = s.Default
		}
		segments, fault := s.split(value)
		if fault != "" {
			d.refuse("/metadata/"+s.Field, "%s", fault)
			isValid = false
		}
		names = append(names, segments...)
	}
	if !isValid {
		return ""
	}
	return fillTemplate(form.Kind, names)
}

// add adds o and the child objects listed in its spec.
func (d *decoder) add(form *Form, o *Decoded, at string) {
	d.objects = append(d.objects, o)
	o.Metadata["name"], o.Defaults = o.Path.Name(), map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(form.Replaced)) {
		if _, isPresent := take(o.Spec, name); isPresent {
			d.refuse(at+"/"+name, "is not allowed in a document: use %s instead", form.Replaced[name])
		}
	}
	d.checkFields(at, o.Spec, form.SpecFields())
	if form.expand != nil {
		form.expand(&draft{o, d, at})
	}
	for _, child := range form.Children() {
		if entries, _ := take(o.Spec, child.List); entries != nil {
			for i, entry := range d.list(at+"/"+child.List, entries) {
				if len(d.objects) > maxEntries {
					d.refuse(at+"/"+child.List, "exceeds the limit of %d entries in one document", maxEntries)
					return
				}
				d.addEntry(child, o.Path, entry, at+"/"+child.List+"/"+strconv.Itoa(i))
			}
		}
	}
	for _, def := range form.Defaults {
		if _, isPresent := o.Spec[def.Field]; !isPresent {
			if value := def.value(o.Path, o.Spec); value != nil {
				o.Spec[def.Field], o.Defaults["/spec/"+def.Field] = value, def.Description
			}
		}
	}
}

// addEntry adds the object that a list entry describes. A client entry may be just a name.
func (d *decoder) addEntry(form *Form, parent intent.Path, entry any, at string) {
	if name, isName := entry.(string); isName && form.Kind == intent.KindClient {
		entry = map[string]any{"name": name}
	}
	spec, isObject := entry.(map[string]any)
	if !isObject {
		d.refuse(at, "must be an object with a name")
		return
	}
	name, _ := take(spec, "name")
	segments, fault := nameScope.split(name)
	if fault != "" {
		d.refuse(at+"/name", "%s", fault)
		return
	}
	o := newEntry(form.Kind, parent, segments[0], at)
	for _, key := range MetadataFields {
		if value, isPresent := take(spec, key); isPresent {
			o.Metadata[key] = value
		}
	}
	o.Spec = spec
	d.add(form, o, at)
}

// newEntry returns a child of parent for the list entry at the JSON pointer at. The entry holds both the
// metadata and the spec fields.
func newEntry(kind intent.Kind, parent intent.Path, name, at string) *Decoded {
	return &Decoded{
		Path:     fillTemplate(kind, append(namesOf(parent), name)),
		Metadata: map[string]any{"name": name},
		sources:  map[string]string{"": at, "/metadata": at, "/spec": at},
	}
}

// object returns value as a map. It records a violation if value is neither an object nor nil.
func (d *decoder) object(at string, value any) map[string]any {
	if fields, ok := value.(map[string]any); ok {
		return fields
	}
	if value != nil {
		d.refuse(at, "must be an object")
	}
	return map[string]any{}
}

// list returns value as a slice. It records a violation if value is not a list.
func (d *decoder) list(at string, value any) []any {
	items, ok := value.([]any)
	if !ok {
		d.refuse(at, "must be a list")
	}
	return items
}

// checkFields records a violation for each field that is not in known.
func (d *decoder) checkFields(at string, fields map[string]any, known []string) {
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains(known, name) && len(d.violations) < MaxViolations {
			d.refuse(at+"/"+problem.EscapePointer(field.Clip(name)), "is not a known field%s", suggestField(name, known))
		}
	}
}

// suggestField returns the hint that is appended to the message about an unknown field.
func suggestField(name string, known []string) string {
	if similar := FindSimilar(name, known); len(similar) > 0 {
		return ": did you mean " + similar[0] + "?"
	}
	if len(known) == 0 {
		return ": this object has no fields"
	}
	return ": valid fields are " + strings.Join(slices.Compact(slices.Sorted(slices.Values(known))), ", ")
}
