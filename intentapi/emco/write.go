package emco

import (
	"errors"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/secrets"
	"github.com/meshwright/meshwright/internal/state"
)

// A Write is a decoded request to one of EMCO's URLs. It is either an operation on one object, or an update, which
// computes an object's next version from its current version. EMCO's clients write cluster labels, gateways and
// placements with updates.
type Write struct {
	intent.Op // for an update, a PUT that [Resolve] completes

	Part      Part       // the zero value unless the URL is that of a part
	AppIntent *AppIntent // the body, if the part is an app intent

	update          func(old *intent.Object, clusters Clusters) (next *intent.Object, warnings []warning.Warning, err error)
	keepsPlacements bool // see [mergeGroup]
	isClusterRecord bool // the object is a cluster record in EMCO's format
	isInbound       bool // the object is a service in EMCO's format
	isClient        bool // the object is a client in EMCO's format
	aliases         aliasNames
	nameFault       string
	specFaults      []field.Violation // the invalid values that the object can't express
}

// Decode decodes a request. body is nil for a DELETE, and may be modified. The error is a problem with status 400 that
// lists all schema violations, or an [intent.Error]. Call [Write.Validate] next.
func Decode(method intent.Method, url string, body any) (w *Write, err error) {
	if part, isPart := ParsePart(url); isPart {
		if (part.Name == "") != (method == intent.Create) {
			return nil, intent.Errorf(intent.Malformed,
				"%s is not supported for %s; use POST on the collection, and PUT or DELETE on its items",
				method, url)
		}
		w = &Write{Op: intent.Op{Method: intent.Put, Path: part.Owner}, Part: part}
		return w, w.decodePart(method, body)
	}

	w = &Write{Op: intent.Op{Method: method}}
	isCollection := method == intent.Create && KindOf(url) == "" && IsCollection(url)
	if isCollection {
		url += "/" + placeholderName
	}
	if w.Path, err = ParseURL(url); err != nil || method == intent.Delete {
		return w, err
	}
	if kind := w.Path.Kind(); kind != intent.KindAgentCA && !slices.Contains(intent.Kinds, kind) {
		return nil, intent.Errorf(intent.Malformed, "%s can be written only by the hub", document.Name(w.Path))
	}
	if method == intent.Put && w.Path.Kind() == intent.KindGroup && isPartialGroup(body) {
		w.keepsPlacements = true
	}
	return w, w.decodeObject(body, isCollection)
}

// IsUpdate reports whether the write's effect depends on the stored object.
func (w *Write) IsUpdate() bool { return w.update != nil || w.keepsPlacements }

// Validate checks the written object in isolation, and returns an [intent.Error] with all invalid values, whose fields
// are spelled as in the request. stored is the argument of [secrets.WithStoredKey].
func (w *Write) Validate(stored *intent.Object) error {
	if w.Object == nil {
		return nil
	}
	w.Object = secrets.WithStoredKey(stored, w.Object)
	err := w.Object.Validate()
	if err == nil && w.nameFault == "" && len(w.specFaults) == 0 {
		return nil
	}

	rejection, isRejection := errors.AsType[*intent.Error](err)
	if !isRejection {
		rejection = &intent.Error{Kind: intent.Invalid, Detail: "the " + w.Path.Kind().Noun() + " is invalid"}
	}
	w.respell(rejection.Violations)
	rejection.Violations = append(rejection.Violations, w.specFaults...)
	if w.nameFault != "" {
		rejection.Violations = slices.Insert(rejection.Violations, 0, field.Violation{Field: "/metadata/name", Message: w.nameFault})
	}
	return rejection
}

// RespellFields changes the fields in a rejection of w's object to the spelling of the request.
func (w *Write) RespellFields(rejection *intent.Error) {
	if rejection.Path == w.Path {
		w.respell(rejection.Violations)
	}
}

func (w *Write) respell(violations []field.Violation) {
	if w.aliases == nil { // the object comes from a document, or there is none
		return
	}
	for i, v := range violations {
		violations[i].Field = pointerOf(w.Object.Spec, v.Field)
	}
	w.aliases.restoreIn(violations)
}

// decodePart sets the update for a request to w.Part.
func (w *Write) decodePart(method intent.Method, body any) (err error) {
	var add func(old *intent.Object, clusters Clusters) (*intent.Object, []warning.Warning, error)
	switch {
	case method == intent.Delete:
		w.update = func(old *intent.Object, _ Clusters) (*intent.Object, []warning.Warning, error) {
			if !w.Part.IsIn(old) {
				return nil, nil, w.Part.NotFound()
			}
			return w.Part.removeFrom(old), nil, nil
		}
		return nil
	case w.Part.Collection == KeyValues:
		pairs, fields, err := decodeKeyValues(body)
		w.update = func(old *intent.Object, _ Clusters) (*intent.Object, []warning.Warning, error) {
			next, err := setKeyValues(w.Path, old, pairs, fields)
			return next, nil, err
		}
		return err
	case w.Part.Collection == Labels:
		var label ClusterLabel
		if err = decodeAs("ClusterLabel", body, &label); err == nil {
			err = w.setPartName("/clusterLabel", label.ClusterLabel, field.CheckLabelKey(label.ClusterLabel))
		}
		add = func(old *intent.Object, _ Clusters) (*intent.Object, []warning.Warning, error) { //nolint:unparam // A label has no warnings.
			next, err := withLabel(old, w.Part.Name)
			return next, nil, err
		}
	default:
		if w.Part.Name != "" {
			defaultName(body, w.Part.Name)
		}
		w.AppIntent = &AppIntent{}
		if err = decodeAs("AppIntent", body, w.AppIntent); err == nil {
			err = w.setPartName("/metadata/name", w.AppIntent.Metadata.Name, field.CheckName(w.AppIntent.Metadata.Name))
		}
		add = func(old *intent.Object, clusters Clusters) (*intent.Object, []warning.Warning, error) {
			return withAppIntent(old, w.Part, w.AppIntent, clusters)
		}
	}

	w.update = func(old *intent.Object, clusters Clusters) (*intent.Object, []warning.Warning, error) {
		if old == nil {
			return nil, nil, notFound(w.Path)
		}
		if method == intent.Create && w.Part.IsIn(old) {
			return nil, nil, intent.Errorf(intent.Conflict, "%s already exists; use PUT to replace it", w.Part.Name)
		}
		next, warnings, err := add(old, clusters)
		if err == nil {
			err = next.Validate()
		}
		return next, warnings, err
	}
	return err
}

// decodeAs validates body against the named schema, and decodes it into out.
func decodeAs(schema string, body, out any) error {
	if err := CheckSchema(schema, body); err != nil {
		return err
	}
	return convert(body, out)
}

// setPartName sets the part's name from the field at pointer in the request body. For a PUT, it must match the name in
// the URL. fault is the name's validation error, if any.
func (w *Write) setPartName(pointer, name, fault string) error {
	if fault == "" && w.Part.Name != "" && w.Part.Name != name {
		fault = describeNameMismatch(name, w.Part.Name)
	}
	if fault != "" {
		return &intent.Error{
			Kind:       intent.Invalid,
			Detail:     "the name is invalid",
			Violations: []field.Violation{{Field: pointer, Message: fault}},
		}
	}
	w.Part.Name = name
	return nil
}

func describeNameMismatch(inBody, inURL string) string {
	return fmt.Sprintf("%q does not match the name in the path, %q", inBody, inURL)
}

func notFound(p intent.Path) error {
	return intent.Errorf(intent.NotFound, "%s does not exist", document.Name(p))
}

// Resolve returns one operation for each write. An update becomes a PUT of the whole object, and sees the preceding
// writes.
func Resolve(st *state.State, writes []*Write) (ops []intent.Op, warnings []warning.Warning, err error) {
	v := &view{state: st, written: map[intent.Path]*intent.Object{}}
	for i, w := range writes {
		op := w.Op
		if w.keepsPlacements {
			op.Object = mergeGroup(v.get(op.Path), op.Object)
		}
		if w.isClusterRecord {
			op.Object = WithStatedValues(st, op.Object)
		}
		var more []warning.Warning
		switch {
		case w.isInbound:
			op.Object, err = withOtherHosts(st, v.get(op.Path), withAnyTargetPorts(v.get(op.Path), op.Object))
		case w.isClient:
			op.Object, err = withStoredAdmittedBy(v.get(op.Path), op.Object)
		case w.update != nil:
			op.Object, more, err = w.update(v.get(op.Path), v)
		}
		if rejection, ok := errors.AsType[*intent.Error](err); ok {
			rejection.Op = i
			rejection.Path = op.Path
			if w.isInbound {
				w.respell(rejection.Violations)
			}
		}
		if err != nil {
			return nil, nil, err
		}
		warnings = append(warnings, more...)
		ops = append(ops, op)
		v.written[op.Path] = op.Object
	}
	return ops, warnings, nil
}

// A view is a State with the earlier operations of a transaction applied.
type view struct {
	state   *state.State
	written map[intent.Path]*intent.Object // nil for a deleted object
}

func (v *view) get(p intent.Path) *intent.Object {
	if o, isWritten := v.written[p]; isWritten {
		return o
	}
	return v.state.Get(p)
}

// LabeledClusters implements [Clusters].
func (v *view) LabeledClusters(provider, label string) []intent.Path {
	out := slices.DeleteFunc(v.state.LabeledClusters(provider, label), func(p intent.Path) bool {
		_, isWritten := v.written[p]
		return isWritten
	})
	for p, o := range v.written {
		isProviderCluster := o != nil && o.Kind() == intent.KindCluster && p.Segment(2) == provider
		if isProviderCluster && slices.Contains(labelsOf(o), ClusterLabel{ClusterLabel: label}) {
			out = append(out, p)
		}
	}
	slices.Sort(out)
	return out
}
