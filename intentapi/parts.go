package intentapi

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// update is a partial write, which computes an object's next version from its current version. EMCO's clients
// write cluster labels, gateways and placements this way.
type update struct {
	part emco.Part
	next func(old *intent.Object, clusters emco.Clusters) (next *intent.Object, warnings []string, err error)
}

// newUpdate returns the update for a write to path, or nil if the write replaces a whole object.
func newUpdate(decoder codec.Decoder, method intent.Method, path string, body any) (*update, error) {
	part, isPart := emco.ParsePart(path)
	if !isPart {
		return newGroupUpdate(decoder, method, path, body)
	}
	if (part.Name == "") != (method == intent.Create) {
		return nil, intent.Errorf(intent.Malformed, "%s is not supported for %s; use POST on the collection, and PUT or DELETE on its items", method, path)
	}
	u := &update{part: part}
	if method == intent.Delete {
		u.next = func(old *intent.Object, _ emco.Clusters) (*intent.Object, []string, error) {
			next := removePart(old, part)
			if next == nil {
				return nil, nil, partNotFound(part)
			}
			return next, nil, nil
		}
		return u, nil
	}
	var write func(old *intent.Object, clusters emco.Clusters) (*intent.Object, []string, error)
	switch part.Collection {
	case emco.KeyValues:
		pairs, fields, err := decodeKeyValues(decoder, body)
		u.next = func(old *intent.Object, _ emco.Clusters) (*intent.Object, []string, error) {
			next, err := setKeyValues(part.Owner, old, pairs, fields)
			return next, nil, err
		}
		return u, err
	case emco.Labels:
		label, err := decodePart[emco.ClusterLabel](decoder, "ClusterLabel", body)
		if err != nil {
			return nil, err
		}
		if err := u.setName("/clusterLabel", label.ClusterLabel, field.CheckLabelKey(label.ClusterLabel)); err != nil {
			return nil, err
		}
		write = func(old *intent.Object, _ emco.Clusters) (*intent.Object, []string, error) { //nolint:unparam // A label has no warnings.
			next, err := emco.WithLabel(old, u.part.Name)
			return next, nil, err
		}
	default:
		if part.Name != "" {
			codec.DefaultName(body, part.Name)
		}
		app, err := decodePart[emco.AppIntent](decoder, "AppIntent", body)
		if err != nil {
			return nil, err
		}
		if err := u.setName("/metadata/name", app.Metadata.Name, field.CheckName(app.Metadata.Name)); err != nil {
			return nil, err
		}
		write = func(old *intent.Object, clusters emco.Clusters) (*intent.Object, []string, error) {
			return emco.WithAppIntent(old, u.part, app, clusters)
		}
	}
	u.next = func(old *intent.Object, clusters emco.Clusters) (*intent.Object, []string, error) {
		if old == nil {
			return nil, nil, objectNotFound(part.Owner)
		}
		if method == intent.Create && removePart(old, u.part) != nil {
			return nil, nil, intent.Errorf(intent.Conflict, "%s already exists; use PUT to replace it", u.part.Name)
		}
		next, warnings, err := write(old, clusters)
		if err == nil {
			err = next.Validate()
		}
		return next, warnings, err
	}
	return u, nil
}

// setName sets the part's name from the request body. For a PUT, it must match the name in the path. message is
// the name's validation error, if any.
func (u *update) setName(pointer, name, message string) error {
	if message == "" && u.part.Name != "" && u.part.Name != name {
		message = strconv.Quote(name) + " does not match the name in the path, " + strconv.Quote(u.part.Name)
	}
	if message != "" {
		return &intent.Error{Kind: intent.Invalid, Detail: "the name is invalid", Violations: []field.Violation{{Field: pointer, Message: message}}}
	}
	u.part.Name = name
	return nil
}

// newGroupUpdate returns the update for a PUT of a group in EMCO's format, or nil for any other write.
func newGroupUpdate(decoder codec.Decoder, method intent.Method, path string, body any) (*update, error) {
	p, kind, err := intent.ParsePath(path)
	if err != nil || kind != intent.KindGroup || method != intent.Put || !codec.IsEMCOGroup(body) {
		return nil, nil //nolint:nilerr // The ordinary write reports a wrong path.
	}
	o, err := decoder.DecodeObject(kind, p, false, body)
	if err != nil {
		return nil, err
	}
	return &update{part: emco.Part{Owner: p}, next: func(old *intent.Object, _ emco.Clusters) (*intent.Object, []string, error) {
		if old == nil {
			return o, nil, nil
		}
		return emco.MergeGroup(old, o), nil, nil
	}}, nil
}

// decodePart validates body against the named schema and decodes it.
func decodePart[T any](decoder codec.Decoder, schema string, body any) (*T, error) {
	if violations := decoder.Document.Check(schema, body); len(violations) > 0 {
		return nil, problem.Malformed(violations...)
	}
	text, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	var out T
	return &out, json.Unmarshal(text, &out)
}

// removePart returns a copy of old without part, or nil if old does not contain part.
func removePart(old *intent.Object, part emco.Part) *intent.Object {
	if old == nil {
		return nil
	}
	switch spec := old.Spec.(type) {
	case *v1.ClusterSpec:
		if value, ok := old.Metadata.Labels[part.Name]; ok && value == "" && part.Collection == emco.Labels {
			return emco.WithoutLabel(old, part.Name)
		}
	case *intent.GroupSpec:
		if slices.ContainsFunc(spec.Placements, func(p intent.Placement) bool { return p.IntentName() == part.Above+"/"+part.Name }) {
			return emco.WithoutAppIntent(old, part)
		}
	}
	return nil
}

func partNotFound(part emco.Part) error {
	return intent.Errorf(intent.NotFound, "%s does not exist in the %s of %s", part.Name, part.Collection, document.Name(part.Owner))
}

// writePart changes a part of an object.
func writePart(r *request) (*rest.Response, error) {
	p, err := r.FillPath(r.Route.Template)
	if err != nil {
		return nil, err
	}
	var body any
	if r.Route.Method != http.MethodDelete {
		if body, err = r.ReadBody(); err != nil {
			return nil, err
		}
	}
	u, err := newUpdate(r.decoder, intent.Method(r.Route.Method), string(p), body)
	if err != nil {
		return nil, err
	}
	done, isNew, err := r.commitUpdate(u, []any{r.Route.Method, p, body})
	if err != nil || !done.isComplete() {
		return done.pendingResponse(), err
	}
	if r.Route.Method == http.MethodDelete {
		return &rest.Response{Status: http.StatusNoContent, Warnings: done.Warnings, Revision: done.Revision}, nil
	}
	resp, err := objectResponse(done)
	if err != nil {
		return nil, err
	}
	resp.Status, resp.Body = http.StatusOK, findPart(r.Store.State(), done.Objects[0], u.part, done.Warnings)
	if isNew {
		resp.Status, resp.Location = http.StatusCreated, string(p)
		if r.Route.Method == http.MethodPost {
			resp.Location += "/" + u.part.Name
		}
	}
	return resp, nil
}

// commitUpdate commits an update. isNew reports whether the part did not exist before.
func (r *request) commitUpdate(u *update, content []any) (done commitResult, isNew bool, err error) {
	var warnings []string
	done, err = r.updateObject(u.part.Owner, content, impliedConsent, func(st *state.State, old *intent.Object) (*intent.Object, error) {
		isNew = removePart(old, u.part) == nil
		var next *intent.Object
		var err error
		next, warnings, err = u.next(old, st)
		return next, err
	})
	done.Warnings = append(done.Warnings, warnings...)
	return done, isNew, err
}

// getPart returns a part of an object, or all parts in a collection.
func getPart(r *request) (*rest.Response, error) {
	p, err := r.FillPath(r.Route.Template)
	if err != nil {
		return nil, err
	}
	part, _ := emco.ParsePart(string(p))
	owner := r.State.Get(part.Owner)
	if owner == nil {
		return nil, objectNotFound(part.Owner)
	}
	body := findPart(r.State, owner, part, nil)
	if body == nil {
		return nil, partNotFound(part)
	}
	return &rest.Response{Status: http.StatusOK, Body: body, ETag: owner.Metadata.ResourceVersion}, nil
}

// findPart returns a part of owner in EMCO's format, or all parts if part names a collection. It returns nil if
// the part does not exist.
func findPart(st *state.State, owner *intent.Object, part emco.Part, warnings []string) any {
	if part.Collection == emco.Labels {
		labels := emco.LabelsOf(owner)
		if part.Name == "" {
			return labels
		}
		if slices.Contains(labels, emco.ClusterLabel{ClusterLabel: part.Name}) {
			return emco.ClusterLabel{ClusterLabel: part.Name}
		}
		return nil
	}
	apps := emco.AppIntentsOf(st, owner, part.Above)
	if part.Name == "" {
		return apps
	}
	for _, a := range apps {
		if a.Metadata.Name == part.Name {
			a.Warnings = warnings
			return a
		}
	}
	return nil
}
