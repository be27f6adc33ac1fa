package documents

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/controllers/rollout"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
)

// getHistory returns the changes to the document that the URL names, or that contains the named entry. Deleted documents
// still have a history.
func getHistory(r *request) (*rest.Response, error) {
	p, err := r.NamedObject(http.MethodGet)
	if err != nil {
		return nil, err
	}
	p = p.Document()
	if !r.HasExisted(p) {
		return nil, r.NotFound(handler.ReferenceTo(p), response.WithDeleted)
	}
	return r.historyPage(p)
}

// listHistory returns the changes to all objects, or to the objects below a path.
func listHistory(r *request) (*rest.Response, error) {
	top, err := r.PathParameter()
	if err != nil {
		return nil, err
	}
	return r.historyPage(top.Document())
}

// historyQuery selects the entries of the history.
type historyQuery struct {
	top         intent.Path // "" for all objects
	cascade     bool        // include the objects below top that are not part of its document
	since       intent.Revision
	author      string
	hasAuthor   bool
	omitObjects bool

	past *state.State // the State of the last deadline that was described
}

func (r *request) historyQuery(top intent.Path) (q historyQuery, err error) {
	q.top = top
	q.past = r.State
	q.cascade = true
	q.author, q.hasAuthor = r.Gin.GetQuery("by")
	if r.Gin.Query("cascade") != "" {
		if q.cascade, err = r.BoolParameter("cascade"); err != nil {
			return q, err
		}
	}
	if q.since, _, err = r.RevisionParameter("sinceRevision"); err != nil {
		return q, err
	}
	q.omitObjects, err = r.BoolParameter("omitObjects")
	return q, err
}

func (q *historyQuery) covers(p intent.Path) bool {
	return (q.cascade && p.IsWithin(q.top)) || p.Document() == q.top
}

// historyPage returns a page of the changes within top that the caller may read, newest first. Unlike an object
// list, the history is paginated even if the request sets no limit.
func (r *request) historyPage(top intent.Path) (*rest.Response, error) {
	q, err := r.historyQuery(top)
	if err != nil {
		return nil, err
	}
	limit, err := r.PageLimit(r.MaxPage)
	if err != nil {
		return nil, err
	}

	// The position of the previous page's last entry.
	revision := intent.Revision(math.MaxUint64)
	nth := 0
	if token := r.Gin.Query("continue"); token != "" {
		position, ok := rest.DecodePageToken(token)
		if _, err := fmt.Sscanf(position, "%d.%d", &revision, &nth); err != nil || !ok {
			return nil, rest.InvalidPageToken()
		}
	}

	resp := &rest.Response{Status: http.StatusOK}
	var page []response.HistoryEntry
	last := ""
	mayBeShown := func(p intent.Path) bool {
		return q.covers(p) || p.Kind() == intent.KindRollout || p.Kind() == intent.KindDeadline
	}
	for e, after := range r.State.HistoryMatching(mayBeShown) {
		if e.Revision <= q.since {
			break
		}
		isOnEarlierPage := e.Revision > revision || (e.Revision == revision && e.Nth >= nth)
		if isOnEarlierPage || (q.hasAuthor && e.By != q.author) {
			continue
		}
		entry, isShown := r.describeEntry(&q, e, after)
		if !isShown {
			continue
		}
		if len(page) == limit {
			resp.Link = r.NextPageLink(last)
			break
		}
		page = append(page, entry)
		last = e.Revision.String() + "." + strconv.Itoa(e.Nth)
	}

	if resp.Link == "" && r.State.HistoryHorizon() > q.since {
		resp.Warnings = []string{"earlier changes are no longer retained: " + handler.DescribeHistoryStart(r.State)}
	}
	resp.Body = response.ListOf(page)
	return resp, nil
}

// describeEntry returns the API representation of an entry, and whether the caller may see it. after is the
// object after the change.
func (r *request) describeEntry(q *historyQuery, e *state.HistoryEntry, after *intent.Object) (response.HistoryEntry, bool) {
	entry := response.HistoryEntry{Revision: e.Revision, At: e.At, By: e.By, Message: e.Message, Path: e.Path, Effect: e.Effect}
	if e.Path.Kind() == intent.KindRollout {
		return r.describeRolloutEntry(q, entry, e.Before, after)
	}
	if e.Path.Kind() == intent.KindDeadline {
		entry.Ended = r.endedAccess(q, e.Revision, after)
		return entry, entry.Ended != nil
	}
	if !r.CanRead(e.Path) {
		return entry, false
	}
	switch kind := e.Path.Kind(); {
	case kind == intent.KindAgent:
		entry.Agent = listAgentEvents(e.Before, after)
	case kind == intent.KindJoinRequest && isDenied(after) && !isDenied(e.Before):
		entry.Agent = []response.AgentEvent{response.AgentDenied}
	}
	// The objects that only the hub writes, such as an agent's record, contain the hashes of tokens.
	if !slices.Contains(intent.Kinds, e.Path.Kind()) {
		return entry, true
	}

	if e.Before != nil && after != nil {
		entry.Fields = compareFields(nil, fieldsOf(e.Before), fieldsOf(after))
	}
	if q.omitObjects {
		omitLargeValues(entry.Fields)
	} else {
		entry.Before, entry.After = versionBody(e.Before), versionBody(after)
	}
	return entry, true
}

// endedAccess returns the requested clients that a deadline ended at revision, or nil if there are none. deadline may be nil.
func (r *request) endedAccess(q *historyQuery, revision intent.Revision, deadline *intent.Object) *response.EndedAccess {
	if deadline == nil { // the hub has dropped a time that no client names
		return nil
	}
	until := deadline.DeadlineSpec().Until
	q.past, _ = q.past.AsOf(revision)
	clients := slices.AppendSeq(slices.Collect(q.past.ClientsUntil(until)), q.past.BeforeRollouts().ClientsUntil(until))
	clients = slices.DeleteFunc(sorted.Unique(clients), func(p intent.Path) bool {
		return !q.covers(p) || !r.CanRead(p)
	})
	if len(clients) == 0 {
		return nil
	}
	return &response.EndedAccess{Until: until.Time(), Clients: clients}
}

// listAgentEvents returns what a change to an agent record did. before and after may be nil.
func listAgentEvents(before, after *intent.Object) (events []response.AgentEvent) {
	if after == nil {
		return nil
	}
	previous := &intent.AgentSpec{}
	now := after.Spec.(*intent.AgentSpec)
	if before != nil {
		previous = before.Spec.(*intent.AgentSpec)
	}
	var isIssued, isAdmitted bool
	for _, token := range now.JoinTokens {
		existed := slices.ContainsFunc(previous.JoinTokens, func(old intent.JoinToken) bool { return old.Hash == token.Hash })
		wasUsed := slices.ContainsFunc(previous.JoinTokens, func(old intent.JoinToken) bool {
			return old.UsedAt.Equal(token.UsedAt) && old.UsedBy == token.UsedBy
		})
		isIssued = isIssued || (token.UsedAt.IsZero() && !existed)
		isAdmitted = isAdmitted || (token.UsedBy != "" && !wasUsed)
	}

	if now.CertificatesValidFrom.After(previous.CertificatesValidFrom) {
		events = append(events, response.AgentRevoked)
	}
	if isIssued {
		events = append(events, response.AgentTokenIssued)
	}
	if isAdmitted {
		events = append(events, response.AgentAdmitted)
	}
	if now.Accepted.At.After(previous.Accepted.At) {
		events = append(events, response.AgentAccepted)
	}
	return events
}

// isDenied reports whether a join request exists and was denied.
func isDenied(request *intent.Object) bool {
	return request != nil && request.Spec.(*intent.JoinRequestSpec).Denied
}

// describeRolloutEntry is like [request.describeEntry] for a change to a rollout. An object's history includes the
// steps that delivered it, because a stored change may reach a cluster much later, or never. The history of all objects
// includes only the actions of users, and the hub's decisions to stop or end a rollout.
func (r *request) describeRolloutEntry(
	q *historyQuery,
	entry response.HistoryEntry,
	before, after *intent.Object,
) (response.HistoryEntry, bool) {
	if after == nil { // the store has dropped an old rollout
		return entry, false
	}
	previous := &intent.RolloutSpec{}
	now := after.RolloutSpec()
	if before != nil {
		previous = before.RolloutSpec()
	}
	update := describeUpdate(entry.Revision, &previous.Progress, &now.Progress)
	entry.Rollout = update

	isRequested := func(p intent.Path) bool { return q.covers(p) && r.CanRead(p) }
	hasProgressed := update.Wave > 0 || (update.Phase != previous.Progress.Phase && update.Phase != waves.Soaking)
	hasStopped := update.PreviousPhase != "" && update.Phase != waves.Progressing && update.Phase != waves.Soaking
	switch {
	case q.covers(entry.Path):
		return entry, (q.top != "" || entry.By != rollout.Author || hasStopped) && r.CanReadRollout(after)
	case !hasProgressed || !slices.ContainsFunc(cmp.Or(previous.Hold, now.Hold).Paths(), isRequested):
		return entry, false
	case !r.CanReadRollout(after):
		entry.By = ""
		entry.Message = ""
		update.Reason = ""
		update.Clusters = nil
	}
	return entry, true
}

// describeUpdate returns what a rollout did at revision, given its progress before and after that revision.
func describeUpdate(revision intent.Revision, before, now *waves.Progress) *response.RolloutUpdate {
	update := &response.RolloutUpdate{Phase: now.Phase}
	if now.Phase != before.Phase {
		update.PreviousPhase = before.Phase
	}
	if now.Reason != before.Reason {
		update.Reason = now.Reason
	}
	for _, step := range now.Steps {
		if isRollback := step.RollbackRevision == uint64(revision); isRollback || step.StartRevision == uint64(revision) {
			update.Wave = cmp.Or(update.Wave, step.Wave)
			update.IsRollback = isRollback
			update.Clusters = append(update.Clusters, step.Clusters...)
		}
	}
	slices.SortFunc(update.Clusters, natural.Compare)
	return update
}
