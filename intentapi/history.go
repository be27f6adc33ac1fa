package intentapi

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"net/http"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/manifest"
)

// historyEntry is an entry as an object's history shows it.
type historyEntry struct {
	*intent.HistoryEntry
	Before *intent.Object `json:"before,omitempty"`
	After  *intent.Object `json:"after,omitempty"`
}

// getHistory returns the changes of an object, the newest first. A deleted object still
// has its history.
func getHistory(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	exists := r.Set.Get(p) != nil
	for range r.Set.HistoryOf(p) {
		exists = true
		break
	}
	if !exists {
		return nil, objectNotFound(p)
	}
	return r.listHistory(r.Set.HistoryOf(p), func(e *intent.HistoryEntry, after *intent.Object) any {
		return historyEntry{e, codec.RedactKeys(e.Before), codec.RedactKeys(after)}
	})
}

// getAudit returns who changed what, the newest change first. It leaves out the objects
// that the caller may not read.
func getAudit(r *request) (*rest.Response, error) {
	since, _, err := r.RevisionParameter("sinceRevision")
	if err != nil {
		return nil, err
	}
	author, hasAuthor := r.Gin.GetQuery("by")
	top := canonicalPrefix(r.Gin.Query("path"))
	entries := func(yield func(*intent.HistoryEntry, *intent.Object) bool) {
		for e := range r.Set.History() {
			if e.Revision <= since {
				return
			}
			isBelow := string(e.Path) == top || strings.HasPrefix(string(e.Path), top+"/")
			if isBelow && (!hasAuthor || e.By == author) && r.canAudit(e) && !yield(e, nil) {
				return
			}
		}
	}
	return r.listHistory(entries, func(e *intent.HistoryEntry, _ *intent.Object) any { return e })
}

// listHistory returns one page of entries, each as show returns it. Unlike a list of
// objects, a page has a limit even if the request sets none.
func (r *request) listHistory(entries iter.Seq2[*intent.HistoryEntry, *intent.Object], show func(e *intent.HistoryEntry, after *intent.Object) any) (*rest.Response, error) {
	limit, err := r.pageLimit()
	if err != nil {
		return nil, err
	}
	if limit == 0 {
		limit = r.MaxPage
	}
	revision, nth := intent.Revision(math.MaxUint64), 0 // of the last entry of the page before
	if token := r.Gin.Query("continue"); token != "" {
		position, ok := decodePageToken(token)
		if _, err := fmt.Sscanf(position, "%d.%d", &revision, &nth); err != nil || !ok {
			return nil, invalidPageToken()
		}
	}
	resp, page := &rest.Response{Status: http.StatusOK}, []any{}
	last := ""
	for e, after := range entries {
		if e.Revision > revision || e.Revision == revision && e.Nth >= nth {
			continue
		}
		if len(page) == limit {
			resp.Link = r.nextPageLink(last)
			break
		}
		page, last = append(page, show(e, after)), e.Revision.String()+"."+strconv.Itoa(e.Nth)
	}
	resp.Body = page
	return resp, nil
}

// rollBackObject writes an object as it was at an earlier version, like a PUT of that
// content. It brings back a deleted object.
func rollBackObject(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	body, err := r.ReadForm("Rollback")
	if err != nil {
		return nil, err
	}
	version := body["resourceVersion"].(string)
	old, err := r.findVersion(p, version)
	if err != nil {
		return nil, err
	}
	o, err := r.revalidateObject(old)
	if err != nil {
		return nil, describeVersion(err, version)
	}
	done, err := r.commitOperation(intent.Op{Method: intent.Put, Path: p, Object: o})
	if err != nil || !done.isStored() {
		return done.pendingResponse(), describeVersion(err, version)
	}
	return objectResponse(done)
}

// findVersion returns an object as it was at one of its versions. It asks for everything
// that is committed before it gives up: the client may know a version from another
// node.
func (r *request) findVersion(p intent.Path, version string) (*intent.Object, error) {
	if o := r.Set.Version(p, version); o != nil {
		return o, nil
	}
	if err := r.Barrier(); err != nil {
		return nil, err
	}
	r.Set = r.Store.Set()
	if o := r.Set.Version(p, version); o != nil {
		return o, nil
	}
	return nil, intent.Errorf(intent.NotFound, "version %q of the %s does not exist, or is no longer kept: see the object's history for its versions", version, p.Kind().Noun())
}

// revalidateObject decodes a stored object like the body of a write: the rules may have
// changed since it was stored.
func (a *API) revalidateObject(o *intent.Object) (*intent.Object, error) {
	text, err := manifest.EncodeJSON(o)
	if err != nil {
		return nil, err
	}
	body, err := manifest.DecodeJSON(text)
	if err != nil {
		return nil, err
	}
	return a.decoder.DecodeObject(o.Kind(), o.Path, false, body)
}

// describeVersion moves the violations of old content to the only field that the body of
// a rollback has. Their messages name the fields of the content.
func describeVersion(err error, version string) error {
	var refusal *intent.Error
	if !errors.As(err, &refusal) || len(refusal.Violations) == 0 {
		return err
	}
	located := *refusal
	located.Detail = "version " + version + " can't be written again: " + refusal.Detail
	located.Violations = nil
	for _, v := range refusal.Violations {
		located.Violations = append(located.Violations, field.Violation{Field: "/resourceVersion", Message: strings.TrimPrefix(v.Field+": ", ": ") + v.Message})
	}
	return &located
}
