package intentapi

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/state"
)

// getDocument returns the document of the object that the URL names.
func getDocument(r *request) (*rest.Response, error) {
	p, err := r.namedObject(http.MethodGet, response.WithoutDeleted)
	if err != nil {
		return nil, err
	}
	o := r.State.Get(p)
	if o == nil && hasIntent(r.State, p) {
		return nil, intent.Errorf(intent.NotFound, "%s", describeUngranted(p))
	} else if o == nil {
		return nil, r.notFound(referenceTo(p), response.WithoutDeleted)
	}
	doc, err := encodeDocument(r.State, o)
	if err != nil {
		return nil, err
	}
	return r.asYAMLIfAccepted(&rest.Response{Status: http.StatusOK, Body: doc, ETag: documentVersion(r.State, o)}, doc)
}

// describeUngranted explains why a project that contains intents has no document.
func describeUngranted(p intent.Path) string {
	return document.Name(p) + " has no document, because it has no grants"
}

// maxPageObjects is the number of objects after which a page of documents ends, even if its limit has not been
// reached.
const maxPageObjects = 10_000

// listDocuments returns a page of the documents of a kind, or watches them.
func listDocuments(r *request) (*rest.Response, error) {
	q, err := r.listQuery()
	if err != nil {
		return nil, err
	}
	if watch, err := r.BoolParameter("watch"); err != nil {
		return nil, err
	} else if watch && r.Present != nil {
		return nil, rest.InvalidParameter("at", "cannot be used with watch; use sinceRevision")
	} else if watch && r.Gin.Request.Method != http.MethodHead {
		return r.watch(func(transactions []state.Transaction) eventSeq { return r.documentEvents(&q, transactions) })
	}

	list := &response.DocumentList{Kind: "List", Items: []map[string]any{}}
	resp := &rest.Response{Status: http.StatusOK, Body: list}
	var last intent.Path
	objects := 0
	for o := range r.listMatching(&q) {
		if len(list.Items)+len(list.Warnings) == q.limit || objects > maxPageObjects {
			resp.Link = r.nextPageLink(string(last))
			break
		}
		last = o.Path
		if o.Spec == nil {
			list.Warnings = append(list.Warnings, describeUngranted(o.Path))
			continue
		}
		doc, err := encodeDocument(r.State, o)
		if err != nil {
			return nil, err
		}
		list.Items = append(list.Items, doc)
		objects += len(documentObjects(r.State, o))
	}
	return r.asYAMLIfAccepted(resp, list.Items...)
}

// asYAMLIfAccepted replaces resp's body with docs as a YAML stream if the Accept header prefers YAML.
func (r *request) asYAMLIfAccepted(resp *rest.Response, docs ...map[string]any) (_ *rest.Response, err error) {
	r.Gin.Header("Vary", "Accept")
	if r.Gin.NegotiateFormat("application/json", "application/yaml") == "application/yaml" {
		resp.Body, resp.ContentType = nil, "application/yaml"
		resp.Raw, err = document.WriteYAML(docs...)
	}
	return resp, err
}

// documentEvents yields an event with the current version of each document that transactions changed.
func (r *request) documentEvents(q *listQuery, transactions []state.Transaction) eventSeq {
	matches := func(o *intent.Object) bool { return o != nil && q.selector.Matches(labels.Set(o.Metadata.Labels)) }
	hasMatched := map[intent.Path]bool{} // for each changed document, whether it matched the selector before
	for _, t := range transactions {
		for _, c := range t.Changes {
			for p := c.Path; isInDocument(c.Path, p); p = p.Parent() {
				if p.Kind() == q.scope.Kind && q.scope.IsInScope(p) && r.CanRead(p) {
					hasMatched[p] = hasMatched[p] || p == c.Path && matches(c.Old)
				}
			}
		}
	}

	return func(yield func([]byte, error) bool) {
		for _, p := range slices.Sorted(maps.Keys(hasMatched)) {
			event := response.DocumentEvent{Type: intent.Delete, Name: document.Name(p)}
			var err error
			if o := r.State.Get(p); matches(o) {
				event.Type = intent.Put
				event.Document, err = encodeDocument(r.State, o)
			} else if !hasMatched[p] {
				continue
			}
			data, encodeErr := manifest.EncodeJSON(event)
			if !yield(fmt.Appendf(nil, "data: %s\n", data), cmp.Or(err, encodeErr)) {
				return
			}
		}
		yield(fmt.Appendf(nil, "id: %d\n\n", transactions[len(transactions)-1].Revision), nil)
	}
}

// hasEntries reports whether the document for p embeds the object's children.
func hasEntries(p intent.Path) bool {
	return p.Kind() == intent.KindService || p.Kind() == intent.KindClient
}

// isInDocument reports whether the document for top contains the object at p.
func isInDocument(p, top intent.Path) bool { return p == top || hasEntries(top) && p.IsWithin(top) }

// documentObjects returns the objects in o's document, without their private keys. o may be nil.
func documentObjects(st *state.State, o *intent.Object) []*intent.Object {
	if o == nil {
		return nil
	}
	objects := []*intent.Object{codec.RedactKeys(o)}
	if hasEntries(o.Path) {
		objects = slices.AppendSeq(objects, st.Children(o.Path))
	}
	return objects
}

func encodeDocument(st *state.State, o *intent.Object) (map[string]any, error) {
	return document.EncodeOne(document.FromStored(documentObjects(st, o)...))
}

// documentVersion returns a document's ETag, which consists of the newest revision and the number of its
// objects. Writing a child object raises the revision, and deleting one lowers the count.
func documentVersion(st *state.State, o *intent.Object) string {
	objects := documentObjects(st, o)
	newest := slices.MaxFunc(objects, func(a, b *intent.Object) int { return cmp.Compare(a.Revision(), b.Revision()) })
	if len(objects) == 1 {
		return newest.Revision().String()
	}
	return fmt.Sprintf("%s-%d", newest.Revision(), len(objects))
}

// checkDocumentVersion evaluates the request's If-Match and If-None-Match headers for a document.
func (r *request) checkDocumentVersion(st *state.State, p intent.Path) error {
	ifMatch, ifNoneMatch, err := r.readConditions()
	if err != nil || len(ifMatch) == 0 && !ifNoneMatch {
		return err
	}
	switch o := st.Get(p); {
	case o != nil && ifNoneMatch:
		return intent.Errorf(intent.Precondition, "If-None-Match: %s already exists", document.Name(p))
	case len(ifMatch) == 0:
	case o == nil:
		return intent.Errorf(intent.Precondition, "If-Match: %s does not exist", document.Name(p))
	case !slices.Contains(ifMatch, "*") && !slices.Contains(ifMatch, documentVersion(st, o)):
		return intent.Errorf(intent.Precondition, "If-Match: %s has been modified; read it again and reapply your change", document.Name(p))
	}
	return nil
}
