package intentapi

import (
	"errors"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/parse"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// An editFunc returns the new text of a document. current is the stored document, and may be modified.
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
	resp, err := r.editDocument(patch, func(current map[string]any) ([]document.File, error) {
		if current["kind"] == document.FormOf(intent.KindCluster).Name {
			clearWithEmptyValues(patch)
		}
		text, err := manifest.EncodeJSON(mergePatch(current, patch))
		return []document.File{{Data: text}}, err
	})
	if p, ok := errors.AsType[*problem.Problem](err); ok {
		p.DropPositions() // the caller has not seen the patched text
	}
	return resp, err
}

// editDocument edits the document that the URL names.
func (r *request) editDocument(body any, edit editFunc) (*rest.Response, error) {
	p, err := r.namedDocument(http.MethodPut, response.WithoutDeleted)
	if err != nil {
		return nil, err
	}
	options, err := r.documentOptions(body)
	if err != nil {
		return nil, err
	}

	var sources []*parse.Item
	done, err := r.commitDocuments(func(st *state.State) (command rules.Command, err error) {
		if st.Stored(p) == nil {
			return command, rest.NotFound(p)
		}
		if err := r.checkDocumentVersion(st, p); err != nil {
			return command, err
		}
		objects, err := r.parseEdit(st.Get(p), edit)
		if err != nil {
			return command, err
		}
		change, err := NewChangeSet(objects, "", r.readableIn(st))
		if err != nil {
			return command, err
		}

		resolved, err := change.Resolve(st)
		command, sources = resolved.Command, resolved.Sources
		for i, op := range command.Ops {
			old := st.Stored(op.Path)
			command.Ops[i].IsIncidental = old != nil && op.Object != nil && document.HaveSameContent(old, op.Object)
		}
		return command, err
	}, options)
	if _, err := LocateRejection(err, sources); err != nil {
		return nil, err
	}
	return documentResponse(&done), nil
}

// parseEdit returns the objects of the stored object's document after an edit.
func (r *request) parseEdit(stored *intent.Object, edit editFunc) ([]parse.Item, error) {
	current, err := encodeDocument(stored)
	if err != nil {
		return nil, err
	}
	files, err := edit(current)
	if err != nil {
		return nil, err
	}
	docs, err := parse.Files(files, r.DocumentLimits())
	if err != nil {
		return nil, err
	}
	isForeign := func(d parse.Item) bool { return d.EMCO != nil || d.Path.Document() != stored.Path }
	if len(docs.Items) == 0 || len(docs.Skipped) > 0 || slices.ContainsFunc(docs.Items, isForeign) {
		return nil, problem.New(http.StatusBadRequest, "the document must describe only "+document.Name(stored.Path)+", and must describe it completely")
	}
	return docs.Items, nil
}

// clearWithEmptyValues replaces the nulls in a patch of a cluster record for the fields that would keep their values if
// the document only omitted them.
func clearWithEmptyValues(patch any) {
	members, _ := patch.(map[string]any)
	spec, _ := members["spec"].(map[string]any)
	for name, empty := range map[string]any{"network": "", "reportFailedCalls": false} {
		if value, isPresent := spec[name]; isPresent && value == nil {
			spec[name] = empty
		}
	}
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
