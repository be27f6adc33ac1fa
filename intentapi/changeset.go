package intentapi

import (
	"errors"
	"maps"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/documents"
	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// A ChangeSet turns parsed documents into the operations of one write. It is not safe for concurrent use.
type ChangeSet struct {
	entries []changeEntry
	set     string // the apply set that the objects join, or ""

	// Each call of Operations sets these fields.
	written  []*documents.Document // the source of each operation
	existing []intent.Path         // objects that are to be created only if absent, and already exist
	Warnings []string
}

// A changeEntry is a decoded object, or an update of an object.
type changeEntry struct {
	*documents.Document
	op     intent.Op
	update *update
}

// NewChangeSet decodes and validates each object in isolation. The error is a [problem.Problem] that lists all
// violations with their file positions. stored returns an object's current version if the caller may read it,
// and nil otherwise.
func NewChangeSet(objects []documents.Document, set string, stored func(intent.Path) *intent.Object) (*ChangeSet, error) {
	contract, err := openapi.Load()
	if err != nil {
		return nil, err
	}
	isDescribed := map[intent.Path]bool{}
	for _, d := range objects {
		isDescribed[d.Path] = isDescribed[d.Path] || d.Action == documents.Put
	}

	c := &ChangeSet{set: set}
	status := http.StatusUnprocessableEntity
	var violations []field.Violation
	for i := 0; i < len(objects) && len(violations) < document.MaxViolations; i++ {
		d := &objects[i]
		if d.Action == documents.CreateIfAbsent && isDescribed[d.Path] {
			continue
		}
		isDescribed[d.Path] = true

		if d.Violations != nil {
			status, violations = http.StatusBadRequest, append(violations, d.Violations...)
			continue
		}
		entry, err := decodeEntry(codec.Decoder{Document: contract}, d, set, stored(d.Path))
		if err != nil {
			p := problem.From(err)
			status, violations = min(status, p.Status), append(violations, locateInDocument(d, p.Detail, p.Errors)...)
		}
		c.entries = append(c.entries, entry)
	}
	if len(violations) > 0 {
		return nil, problem.New(status, "the documents are invalid", violations...)
	}
	return c, nil
}

func decodeEntry(decoder codec.Decoder, d *documents.Document, set string, stored *intent.Object) (changeEntry, error) {
	e, kind := changeEntry{Document: d, op: intent.Op{Method: intent.Put, Path: d.Path}}, d.Path.Kind()
	hasState := d.State != nil || d.Decoded != nil && d.Decoded.State != nil
	if document.FormOf(kind) == nil || kind == intent.KindGeneratorResult && !hasState {
		return e, intent.Errorf(intent.Malformed, "%s can be written only by the hub", document.Name(d.Path))
	}
	// Setting the state requires the admin role, so include it only where it has an effect.
	setsState := hasState && (stored == nil || kind == intent.KindGeneratorResult)
	if d.Decoded != nil {
		err := e.setDecoded(set, stored, setsState)
		return e, err
	}

	body, err := manifest.DecodeJSON(d.Body)
	if err != nil {
		return e, intent.Errorf(intent.Malformed, "the document %v", err)
	}
	if d.Part == "" && set != "" {
		addLabel(body, intent.SetLabel, set)
	}
	codec.RestoreKey(stored, body)

	method := intent.Put
	if d.Action == documents.PostPart {
		method = intent.Create
	}
	if e.update, err = newUpdate(decoder, method, string(d.Path)+d.Part, body); e.update != nil || err != nil {
		return e, err
	}
	if d.Part != "" {
		return e, intent.Errorf(intent.Malformed, "the name must not contain a slash")
	}
	if e.op.Object, err = decoder.DecodeObject(kind, d.Path, false, body); err != nil {
		return e, err
	}

	if setsState {
		if e.op.State, err = decodeState(decoder, d); err != nil {
			return e, inMember("/state", err)
		}
	}
	return e, nil
}

// setDecoded validates the object of a document with apiVersion and kind, and makes it the entry's operation.
func (e *changeEntry) setDecoded(set string, stored *intent.Object, setsState bool) error {
	o := *codec.WithStoredKey(stored, e.Decoded.Object)
	if set != "" {
		o.Metadata.Labels = maps.Clone(o.Metadata.Labels)
		o.Metadata.AddLabel(intent.SetLabel, set)
	}
	e.op.Object = &o
	if err := o.Validate(); err != nil || !setsState {
		return err
	}
	e.op.State = e.Decoded.State
	if err := intent.ValidateState(e.op.State, e.Path); err != nil {
		return inMember("/state", err)
	}
	return nil
}

// addLabel sets a label in the body of an object. Labels of the wrong type are left for the schema to reject.
func addLabel(body any, name, value string) {
	metadata := body.(map[string]any)["metadata"].(map[string]any)
	if metadata["labels"] == nil {
		metadata["labels"] = map[string]any{}
	}
	if labels, ok := metadata["labels"].(map[string]any); ok {
		labels[name] = value
	}
}

func decodeState(decoder codec.Decoder, d *documents.Document) (*v1.ObjectState, error) {
	saved, err := decodePart[v1.ObjectState](decoder, "ObjectState", d.State)
	switch {
	case saved == nil:
		return nil, err
	case err != nil:
		return nil, problem.Malformed(field.Violation{Message: "contains an invalid time or address"})
	}
	return saved, intent.ValidateState(saved, d.Path)
}

// Operations implements [pipeline.Operations].
func (c *ChangeSet) Operations(st *state.State) (command rules.Command, err error) {
	var ops []intent.Op
	updates := map[int]*update{}
	c.written, c.existing = nil, nil
	for _, e := range c.entries {
		if e.Action == documents.CreateIfAbsent && st.Get(e.Path) != nil {
			if !e.IsImplied {
				c.existing = append(c.existing, e.Path)
			}
			continue
		}
		if e.update != nil {
			updates[len(ops)] = e.update
		}
		ops, c.written = append(ops, e.op), append(c.written, e.Document)
	}
	if err := checkSetOwnership(st, c.written, c.set); err != nil {
		return command, err
	}
	command, c.Warnings, err = resolveTransaction(st, ops, updates)
	return command, err
}

// paths returns the objects that the documents describe.
func (c *ChangeSet) paths() (paths []intent.Path) {
	for _, e := range c.entries {
		paths = append(paths, e.Path)
	}
	return paths
}

// replaced returns the objects whose documents describe all of their children.
func (c *ChangeSet) replaced() (paths []intent.Path) {
	for _, e := range c.entries {
		if e.IsWhole {
			paths = append(paths, e.Path)
		}
	}
	return paths
}

// Locate adds the rejected object's line and field to a pipeline error. It also returns that object's document,
// or nil if the error does not concern any of the documents.
func (c *ChangeSet) Locate(err error) (*documents.Document, error) {
	return locateRejection(err, c.written)
}

// locateRejection implements [ChangeSet.Locate]. sources contains the documents of the write's first operations.
func locateRejection(err error, sources []*documents.Document) (*documents.Document, error) {
	rejection, ok := errors.AsType[*intent.Error](err)
	if !ok || rejection.Path == "" {
		return nil, err
	}
	var d *documents.Document
	if rejection.Op < len(sources) {
		d = sources[rejection.Op]
	}
	if d == nil || d.Path != rejection.Path { // Istio's validation reports only the path
		if i := slices.IndexFunc(sources, func(other *documents.Document) bool { return other.Path == rejection.Path }); i >= 0 {
			d = sources[i]
		}
	}

	p := problem.From(rejection)
	if d != nil && d.IsImplied && rejection.Kind == intent.NotFound { // the traffic group is implicit, so report the missing group instead
		p.Detail = document.Name(d.Path.Group()) + " not found"
		p.Errors = []field.Violation{d.Place.Violation("/metadata/group", "correct metadata.project and metadata.group, or add a Group document")}
		return d, p
	}
	p.Detail = document.Name(rejection.Path) + ": " + p.Detail
	if d == nil || d.Path != rejection.Path {
		p.Errors = describeViolations(rejection, "")
	}
	if d != nil {
		p.Errors = locateInDocument(d, rejection.Detail, p.Errors)
	}
	return d, p
}

// locateInDocument adds file positions to violations. If there are no violations, it reports detail at the
// start of the document.
func locateInDocument(d *documents.Document, detail string, violations []field.Violation) (located []field.Violation) {
	if len(violations) == 0 {
		return []field.Violation{d.Place.Violation("", detail)}
	}
	for _, v := range violations[:min(len(violations), document.MaxViolations)] {
		located = append(located, d.Place.Violation(v.Field, v.Message))
	}
	return located
}
