package status

import (
	"fmt"
	"net/http"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// lastBlocking returns the change that has left the client at p with `allow: []` in place of a deletion. It returns nil if p is
// not a blocked client, or if the history doesn't have the change.
func lastBlocking(st *state.State, p intent.Path) *state.HistoryEntry {
	if !rules.IsBlockedClient(st, p, guard.FindGains) {
		return nil
	}
	for e := range st.HistoryOf(p.Service()) {
		if e.Before == nil || !document.AllowsNothing(e.Before, p.Name()) {
			return e
		}
	}
	return nil
}

// deletionStatus returns the clusters on which a deleted intent is still in effect. last is its deletion, or nil if that is unknown.
func (r *request) deletionStatus(p intent.Path, last *state.HistoryEntry, marksOffline bool) (*response.IntentStatus, error) {
	if last == nil {
		if suggestion := r.SuggestNames(handler.ReferenceTo(p), response.WithDeleted); suggestion != "" {
			return nil, intent.Errorf(intent.NotFound, "%s does not exist, and the history has no record of its deletion%s",
				document.Name(p), suggestion)
		}
		return nil, problem.New(http.StatusNotFound,
			fmt.Sprintf("%s does not exist, and the history has no record of its deletion; check the name. If it was deleted long ago, it may still be in effect on clusters that are not in sync",
				document.Name(p)))
	}
	out := r.Delivery.Intent(r.Context, r.State, p, delivery.IntentOptions{
		DeletedAt:    last.Revision,
		MarksOffline: marksOffline,
		CanRead:      r.CanRead,
	})
	out.Deleted = &response.Deletion{Revision: last.Revision, At: last.At, By: last.By}
	out.Message = fmt.Sprintf("deleted at revision %s, and no longer in effect on any registered cluster", last.Revision)
	if len(out.Clusters) > 0 {
		out.Message = fmt.Sprintf("deleted at revision %s, but still in effect on these clusters", last.Revision)
	}
	if gone := delivery.DeletedClusters(r.State, p, last.Revision); len(gone) > 0 {
		names := response.AbbreviateClusters(intent.ClusterNames(natural.Sorted(gone)))
		out.Warnings = append(out.Warnings, warning.About(warning.DeletionNotDelivered, p,
			"the deleted intent may remain in effect on "+names+", because a deleted cluster keeps its configuration"))
	}
	return out, nil
}
