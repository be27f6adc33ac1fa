package document

import (
	"fmt"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Decoded is one of the objects that a document describes.
type Decoded struct {
	// Object has its defaults, but has not been validated.
	Object *intent.Object
	// State is the state of an exported object, or nil.
	State *v1.ObjectState
	// Violations are the faults in the object's part of the document. Their fields are JSON pointers into the
	// document. If there are any, Object is incomplete, and must not be stored.
	Violations []field.Violation

	// Defaults describes the default applied to each field that the document omits, keyed by the field's JSON
	// pointer in the object.
	Defaults map[string]string

	sources map[string]string // maps JSON pointers in the object to JSON pointers in the document
}

// Source maps pointer, a JSON pointer into the object, to the JSON pointer of the document field that it came from.
// The pointer "" refers to the whole object.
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

const (
	// MaxViolations is the number of violations after which the rest of the input is not checked.
	MaxViolations = 100
	// MaxBytes limits one document, and each object in it, as JSON.
	MaxBytes = 1 << 20
	// maxEntries limits each list in a document, and the total number of its clients, rules and routes.
	maxEntries = 20_000
)

// Decode returns the object that a document describes, followed by its entries.
// document is a decoded JSON object, with
// numbers as [json.Number].
//
// If it is unclear which object the document describes, Decode returns only violations, whose fields are JSON
// pointers into document. Faults in the spec are returned with the objects instead, so that the caller can report
// them together with the invalid values of other objects.
func Decode(document map[string]any) ([]*Decoded, []field.Violation) {
	form, path, violations := Identify(document)
	if len(violations) > 0 {
		return nil, violations
	}
	d := decoder{maxObjects: maxEntries + 1}
	typed := reflect.New(form.Type).Elem()
	d.decode("", document, typed)
	isInBody := func(v field.Violation) bool { return isWithin(v.Field, "/spec") || isWithin(v.Field, "/state") }
	if slices.ContainsFunc(d.violations, func(v field.Violation) bool { return !isInBody(v) }) {
		return nil, d.violations
	}

	d.addDocument(path, typed)
	d.assignViolations()
	return d.objects, nil
}

// Identify returns a document's form and the path of its object, or else the violations in its apiVersion, kind and
// names.
func Identify(document map[string]any) (*Form, intent.Path, []field.Violation) {
	if document["apiVersion"] != v1.APIVersion {
		message := "must be " + v1.APIVersion + ". To apply an Istio object, put it in spec.resource of an IstioResource"
		return nil, "", []field.Violation{{Field: "/apiVersion", Message: message}}
	}
	form := findForm(func(f Form) bool { return f.Name == document["kind"] })
	if form == nil {
		kind, _ := document["kind"].(string)
		return nil, "", []field.Violation{{Field: "/kind", Message: suggestKind(kind)}}
	}
	metadata, _ := document["metadata"].(map[string]any)
	path, violations := form.pathOf(metadata)
	return form, path, violations
}

// PathOf returns the path of the object that a document describes, or "" if its kind or metadata are invalid.
func PathOf(document map[string]any) intent.Path {
	_, path, _ := Identify(document)
	return path
}

// isWithin reports whether the JSON pointer at refers to parent, or to a value within it.
func isWithin(at, parent string) bool {
	rest, hasPrefix := strings.CutPrefix(at, parent)
	return hasPrefix && (rest == "" || rest[0] == '/')
}

// decoder converts one document into objects.
type decoder struct {
	strictDecoder
	objects    []*Decoded
	maxObjects int
}

// refuse adds a violation, unless it may only follow from an earlier one.
func (d *decoder) refuse(at, format string, args ...any) {
	isRelated := func(v field.Violation) bool { return isWithin(at, v.Field) || isWithin(v.Field, at) }
	if len(d.violations) < MaxViolations && !slices.ContainsFunc(d.violations, isRelated) {
		d.add(at, fmt.Sprintf(format, args...))
	}
}

// addDocument adds the objects of a document. Each document type has the fields Metadata, Spec and State.
func (d *decoder) addDocument(path intent.Path, fields reflect.Value) {
	metadata := fields.FieldByName("Metadata").Interface().(interface{ Common() v1.Metadata }).Common()
	top := d.newObject(path, metadata)
	d.setSpec(top, fields.FieldByName("Spec").Addr().Interface(), "/spec")
	if state := fields.FieldByName("State").Interface().(v1.ObjectState); state != (v1.ObjectState{}) {
		top.State = &state
	}
}

// newObject adds an object without a spec.
func (d *decoder) newObject(path intent.Path, m v1.Metadata) *Decoded {
	metadata := intent.Metadata{Name: path.Name(), Description: m.Description, Labels: m.Labels, Annotations: m.Annotations}
	o := &Decoded{Object: &intent.Object{Path: path, Metadata: metadata}, Defaults: map[string]string{}, sources: map[string]string{}}
	d.objects = append(d.objects, o)
	return o
}

// addEntry adds the object of a list entry, which is at the JSON pointer at, and holds both metadata and spec fields.
// It returns the object, or nil if it adds a violation instead.
func (d *decoder) addEntry(kind intent.Kind, parent *Decoded, at, name string, metadata v1.Metadata, spec any) *Decoded {
	if fault := field.CheckName(name); fault != "" {
		d.refuse(at+"/name", "%s", fault)
		return nil
	}
	if len(d.objects) >= d.maxObjects {
		d.refuse(path.Dir(at), "exceeds the limit of %d entries in one document", maxEntries)
		return nil
	}
	o := d.newObject(parent.Object.Path.Child(kind, name), metadata)
	o.sources[""] = at
	o.sources["/metadata"] = at
	o.sources["/spec"] = at
	o.sources["/metadata/labels"] = at + "/emco/labels"
	d.setSpec(o, spec, at)
	return o
}

// joinMetadata returns the metadata of an entry's object.
func joinMetadata(m v1.EntryMetadata, emco v1.EMCOEntry) v1.Metadata {
	return v1.Metadata{Description: m.Description, Annotations: m.Annotations, Labels: emco.Labels}
}

// setSpec sets o's spec from a pointer to a spec of package [v1], which is at the JSON pointer at. It adds the objects
// of the spec's entries.
func (d *decoder) setSpec(o *Decoded, spec any, at string) {
	switch spec := spec.(type) {
	case *v1.ServiceDocumentSpec:
		nameRoutes(spec.Routes)
		standardizeTimes(spec.Clients)
		o.Object.Document = encodeService(spec) // before the defaults are filled in
		d.setService(o, spec)
		return
	case *v1.ExternalServiceSpec:
		setExternalService(o, spec)
		return
	case *v1.GroupSpec:
		o.Object.Spec = d.expandGroup(o, spec)
	case *v1.ClientSpec:
		o.Object.Spec = d.expandClient(o, spec, at)
	case *v1.IstioResourceSpec:
		o.Object.Spec = &intent.IstioResourceSpec{Clusters: d.expandSelector(at, spec.ClusterSelector, spec.EMCO), Resource: spec.Resource}
		o.addSelectorSources("/spec/clusters", at, spec.ClusterSelector, spec.EMCO)
	case intent.Spec:
		addProviders(spec)
		o.Object.Spec = spec
	}
	o.Object.Normalize()
}

// nameRoutes numbers the routes that have no name. The names are stored, because [Expand] is part of the store's format.
func nameRoutes(routes []v1.RouteEntry) {
	isTaken := map[string]bool{}
	for _, route := range routes {
		isTaken[route.Name] = true
	}
	number := 0
	for i := range routes {
		for routes[i].Name == "" {
			number++
			if name := "route-" + strconv.Itoa(number); !isTaken[name] {
				routes[i].Name = name
			}
		}
	}
}

// defaultToName sets the spec field that value points to, if it is empty, to the object's name.
func (d *Decoded) defaultToName(name string, value *string) {
	if *value == "" {
		*value = d.Object.Path.BaseName()
		d.Defaults["/spec/"+name] = "the object's name"
	}
}

// assignViolations gives each violation to the innermost object whose part of the document contains it.
func (d *decoder) assignViolations() {
	for _, v := range d.violations {
		owner := d.objects[0]
		for _, o := range d.objects { // a child follows its parent
			if isWithin(v.Field, o.sources[""]) {
				owner = o
			}
		}
		owner.Violations = append(owner.Violations, v)
	}
}
