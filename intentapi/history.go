package intentapi

import (
	"fmt"
	"iter"
	"math"
	"net/http"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// getHistory returns a document's changes, newest first. Deleted objects still have a history. With
// cascade=true, the result includes the changes to an intent's descendants.
func getHistory(r *request) (*rest.Response, error) {
	p, err := r.namedObject(http.MethodGet, response.WithDeleted)
	if err != nil {
		return nil, err
	}
	exists := r.State.Get(p) != nil
	for range r.State.HistoryOf(p) {
		exists = true
		break
	}
	if !exists {
		return nil, r.notFound(referenceTo(p), response.WithDeleted)
	}
	if cascade, err := r.BoolParameter("cascade"); err != nil {
		return nil, err
	} else if hasEntries(p) || cascade && p.Group() != "" { // permission to read an intent covers its descendants
		return r.listHistory(r.State.HistoryWithin(p), true)
	}
	return r.listHistory(r.State.HistoryOf(p), true)
}

// getAudit returns the audit log, newest change first. It omits the objects that the caller may not read.
func getAudit(r *request) (*rest.Response, error) {
	since, _, err := r.RevisionParameter("sinceRevision")
	if err != nil {
		return nil, err
	}
	author, hasAuthor := r.Gin.GetQuery("by")
	top := r.pathParameter()
	entries := func(yield func(*state.HistoryEntry, *intent.Object) bool) {
		for e := range r.State.History() {
			if e.Revision <= since {
				return
			}
			if e.Path.IsWithin(top) && (!hasAuthor || e.By == author) && r.canAudit(e) && !yield(e, nil) {
				return
			}
		}
	}
	resp, err := r.listHistory(entries, false)
	if horizon := r.State.HistoryHorizon(); err == nil && horizon > since {
		resp.Warnings = []string{"changes up to revision " + horizon.String() + " are no longer retained"}
	}
	return resp, err
}

// listHistory returns one page of entries. Unlike an object list, it is paginated even if the request sets no
// limit.
func (r *request) listHistory(entries iter.Seq2[*state.HistoryEntry, *intent.Object], withObjects bool) (*rest.Response, error) {
	limit, err := r.pageLimit(r.MaxPage)
	if err != nil {
		return nil, err
	}
	revision, nth := intent.Revision(math.MaxUint64), 0 // the position of the previous page's last entry
	if token := r.Gin.Query("continue"); token != "" {
		position, ok := decodePageToken(token)
		if _, err := fmt.Sscanf(position, "%d.%d", &revision, &nth); err != nil || !ok {
			return nil, invalidPageToken()
		}
	}
	resp, page := &rest.Response{Status: http.StatusOK}, []response.HistoryEntry{}
	last := ""
	for e, after := range entries {
		if e.Revision > revision || e.Revision == revision && e.Nth >= nth {
			continue
		}
		if len(page) == limit {
			resp.Link = r.nextPageLink(last)
			break
		}
		entry := response.HistoryEntry{Revision: e.Revision, At: e.At, By: e.By, Path: e.Path, Effect: e.Effect}
		if withObjects {
			entry.Before, entry.After = objectBody(e.Before), objectBody(after)
		}
		page, last = append(page, entry), e.Revision.String()+"."+strconv.Itoa(e.Nth)
	}
	resp.Body = page
	return resp, nil
}
