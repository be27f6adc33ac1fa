package intentapi

import (
	"errors"
	"maps"
	"net/http"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/documents"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// An editFunc returns the new text of a document. It may modify its argument.
type editFunc func(current map[string]any) ([]document.File, error)

// putDocument replaces an existing document.
func putDocument(r *request) (*rest.Response, error) {
	files, err := r.ReadFiles()
	if err != nil {
		return nil, err
	}
	return r.editDocument(files, func(map[string]any) ([]document.File, error) { return files, nil })
}

// patchDocument applies a JSON merge patch to an existing document.
func patchDocument(r *request) (*rest.Response, error) {
	patch, err := r.ReadBody()
	if err != nil {
		return nil, err
	}
	resp, err := r.editDocument(patch, func(current map[string]any) ([]document.File, error) { return jsonFile(mergePatch(current, patch)) })
	if p, ok := errors.AsType[*problem.Problem](err); ok {
		p.DropPositions() // the caller has not seen the patched text
	}
	return resp, err
}

func jsonFile(value any) ([]document.File, error) {
	text, err := manifest.EncodeJSON(value)
	return []document.File{{Data: text}}, err
}

// editDocument edits the document that the URL names. It writes only the objects that the edit changes.
func (r *request) editDocument(body any, edit editFunc) (*rest.Response, error) {
	p, err := r.namedObject(http.MethodPut, response.WithoutDeleted)
	if err != nil {
		return nil, err
	}
	options, err := r.documentOptions(body)
	if err != nil {
		return nil, err
	}

	var sources []*documents.Document
	done, err := r.commitDocuments(func(st *state.State) (command rules.Command, err error) {
		if st.Stored(p) == nil {
			return command, objectNotFound(p)
		}
		if err := r.checkDocumentVersion(st, p); err != nil {
			return command, err
		}
		objects, isChanged, err := r.compareEdit(st, p, edit)
		if err != nil {
			return command, err
		}
		objects = slices.DeleteFunc(objects, func(d documents.Document) bool { return !isChanged[d.Path] })
		change, err := NewChangeSet(objects, "", r.readableIn(st))
		if err != nil {
			return command, err
		}

		command, err = change.Operations(st)
		sources = change.written
		for _, d := range objects {
			delete(isChanged, d.Path)
		}
		for _, removed := range slices.Backward(slices.Sorted(maps.Keys(isChanged))) {
			command.Ops = append(command.Ops, intent.Op{Method: intent.Delete, Path: removed})
		}
		return command, err
	}, options)
	if _, err := locateRejection(err, sources); err != nil {
		return nil, err
	}
	return done.documentResponse(), nil
}

// compareEdit returns the objects of a document after an edit, and the paths that the edit adds, changes or removes.
func (r *request) compareEdit(st *state.State, p intent.Path, edit editFunc) ([]documents.Document, map[intent.Path]bool, error) {
	before, err := r.parseEdit(st, p, func(current map[string]any) ([]document.File, error) { return jsonFile(current) })
	if err != nil {
		return nil, nil, err
	}
	after, err := r.parseEdit(st, p, edit)
	if err != nil {
		return nil, nil, err
	}

	stored, isChanged := map[intent.Path]*intent.Object{}, map[intent.Path]bool{}
	for _, d := range before {
		stored[d.Path], isChanged[d.Path] = d.Decoded.Object, true
	}
	for _, d := range after {
		if d.Decoded != nil && d.Violations == nil && reflect.DeepEqual(d.Decoded.Object, stored[d.Path]) {
			delete(isChanged, d.Path)
		} else {
			isChanged[d.Path] = true
		}
	}
	return after, isChanged, nil
}

func (r *request) parseEdit(st *state.State, p intent.Path, edit editFunc) ([]documents.Document, error) {
	current, err := encodeDocument(st, st.Get(p))
	if err != nil {
		return nil, err
	}
	files, err := edit(current)
	if err != nil {
		return nil, err
	}
	docs, err := documents.Parse(files, r.DocumentLimits())
	if err != nil {
		return nil, err
	}

	objects := slices.DeleteFunc(docs.Objects, func(d documents.Document) bool { return d.IsImplied })
	isOutside := func(d documents.Document) bool { return d.Action != documents.Put || !isInDocument(d.Path, p) }
	describesWhole := len(objects) > 0 && objects[0].Path == p && objects[0].IsWhole == hasEntries(p)
	if !describesWhole || len(docs.Skipped) > 0 || slices.ContainsFunc(objects, isOutside) {
		return nil, problem.New(http.StatusBadRequest, "the document must describe only "+document.Name(p)+", and must describe it completely")
	}
	return objects, nil
}

// mergePatch implements RFC 7396, and may modify target. The json-patch library is not used here
// because its running time is quadratic in the number of keys, which the client controls.
func mergePatch(target, patch any) any {
	changes, ok := patch.(map[string]any)
	if !ok {
		return patch
	}
	merged, ok := target.(map[string]any)
	if !ok {
		merged = map[string]any{}
	}
	for name, value := range changes {
		if value == nil {
			delete(merged, name)
		} else {
			merged[name] = mergePatch(merged[name], value)
		}
	}
	return merged
}
