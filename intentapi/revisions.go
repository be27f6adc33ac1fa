package intentapi

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/problem"
	"github.com/meshwright/meshwright/snapshot/bundle"
)

// bundleRevision is a revision at which the bundle of a cluster changed.
type bundleRevision struct {
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at"`
	Hash     string          `json:"hash"`    // the ETag of the JSON bundle
	Objects  int             `json:"objects"` // how many it had then
}

// maxRevisionsPerPage bounds the revisions for which one request builds a bundle.
const maxRevisionsPerPage = 500

// getBundleRevisions lists the revisions at which the bundle of a cluster changed, the
// newest first. It goes back through the history and builds again what each change
// concerned, so that the store has to keep nothing for it. A page may have fewer revisions
// than its limit, even none, and still have a next one.
func getBundleRevisions(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	q, err := r.bundleQuery()
	if err != nil {
		return nil, err
	}
	limit, err := r.pageLimit()
	if err != nil {
		return nil, err
	}
	if limit == 0 {
		limit = r.MaxPage
	}
	set, err := r.continuedSet(p)
	if err != nil {
		return nil, err
	}
	snap := r.Snapshots.Build(set, p)
	if snap == nil {
		return nil, objectNotFound(p)
	}
	page := []bundleRevision{}
	since, isBeginning := set.ExactSince(p)
	for range maxRevisionsPerPage {
		last := set.LastChange()
		if last == nil || last.Revision < since || last.Revision == since && !isBeginning || r.Context.Err() != nil {
			return &rest.Response{Status: http.StatusOK, Body: page}, r.Context.Err()
		}
		if len(page) == limit {
			break
		}
		earlier, changes := set.AsOf(last.Revision - 1)
		before := r.Snapshots.Rebuild(snap, set, earlier, changes)
		if hash := q.Version(snap); before == nil || q.Version(before) != hash {
			page = append(page, bundleRevision{last.Revision, last.At, hash, q.Count(snap)})
		}
		if before == nil { // the cluster was registered here
			return &rest.Response{Status: http.StatusOK, Body: page}, nil
		}
		set, snap = earlier, before
	}
	return &rest.Response{Status: http.StatusOK, Body: page, Link: r.nextPageLink(set.Revision().String())}, nil
}

// continuedSet returns the Set at which a page begins.
func (r *request) continuedSet(cluster intent.Path) (*intent.Set, error) {
	token := r.Gin.Query("continue")
	if token == "" {
		return r.Set, nil
	}
	text, ok := decodePageToken(token)
	revision, err := strconv.ParseUint(text, 10, 64)
	if !ok || err != nil {
		return nil, invalidPageToken()
	}
	return r.earlierSet(cluster, intent.Revision(revision))
}

// buildEarlierBundle returns the bundle that a cluster had at a revision.
func (r *request) buildEarlierBundle(p intent.Path, q bundle.Query, known []string, revision intent.Revision) (*rest.Response, error) {
	set, err := r.earlierSet(p, revision)
	if err != nil {
		return nil, err
	}
	r.Set = set
	return r.bundleResponse(r.Snapshots.Build(set, p), q, known, revision)
}

// earlierSet returns the Set of a revision, or a problem if the history does not have all
// that the bundle of the cluster depended on. Without a cluster, only the intents must be known.
func (r *request) earlierSet(cluster intent.Path, revision intent.Revision) (*intent.Set, error) {
	if revision > r.Set.Revision() { // the client may know it from another node
		if err := r.Barrier(); err != nil {
			return nil, err
		}
		if r.Set = r.Store.Set(); revision > r.Set.Revision() {
			return nil, intent.Errorf(intent.NotFound, "revision %s does not exist yet: the store is at %s", revision, r.Set.Revision())
		}
	}
	if since, _ := r.Set.ExactSince(cluster); revision < since {
		if cluster == "" {
			return nil, problem.New(http.StatusGone, "the history goes back to revision "+since.String()+" only")
		}
		return nil, problem.New(http.StatusGone, fmt.Sprintf("the bundle of cluster %s is known from revision %s on", cluster.ClusterName(), since),
			field.Violation{Field: "?revision", Message: "must be at least " + since.String()})
	}
	set, _ := r.Set.AsOf(revision)
	return set, nil
}

// setAt returns the Set at a moment, which is a revision or a time (RFC 3339). place is the field
// of the request that gives it.
func (r *request) setAt(cluster intent.Path, moment, place string) (*intent.Set, error) {
	if revision, err := strconv.ParseUint(moment, 10, 64); err == nil {
		return r.earlierSet(cluster, intent.Revision(revision))
	}
	at, err := time.Parse(time.RFC3339, moment)
	if err != nil {
		return nil, problem.Malformed(field.Violation{Field: place, Message: "must be a revision, or a time such as 2026-03-01T14:00:00Z"})
	}
	for e := range r.Set.History() {
		if !e.At.After(at) {
			return r.earlierSet(cluster, e.Revision)
		}
	}
	return nil, problem.New(http.StatusGone, "the history does not go back to "+moment)
}

// getDiff returns what differs between two moments: intents, calls, and the objects of clusters.
func getDiff(r *request) (*rest.Response, error) {
	cluster, err := r.clusterParameter()
	if err != nil {
		return nil, err
	}
	from, err := r.setAt(cluster, r.Gin.Query("from"), "?from")
	if err != nil {
		return nil, err
	}
	to, err := r.setAt(cluster, r.Gin.DefaultQuery("to", r.Set.Revision().String()), "?to")
	if err != nil {
		return nil, err
	}
	var paths []intent.Path
	for e := range r.Set.History() {
		if e.Revision <= min(from.Revision(), to.Revision()) {
			break
		}
		paths = append(paths, e.Path)
	}
	out, err := r.previewChanges(from, to, from.ChangesTo(to, paths), func(c intent.Path, intents ...intent.Path) bool {
		return (cluster == "" || c == cluster) && r.CanSee(c, intents...)
	})
	if err == nil && cluster == "" && r.Set.Len(intent.KindGeneratorResult) > 0 {
		out.Warnings = append(out.Warnings, "the objects of external generators have no history, and are not compared")
	}
	return &rest.Response{Status: http.StatusOK, Body: out}, err
}

// restoreGroup writes a group and everything below it as it was at a moment, in one transaction.
func restoreGroup(r *request) (*rest.Response, error) {
	group, err := r.Path()
	if err != nil {
		return nil, err
	}
	if err := r.catchUp(); err != nil { // what this node does not know of would stay
		return nil, err
	}
	body, err := r.ReadForm("GroupRestore")
	if err != nil {
		return nil, err
	}
	earlier, err := r.setAt("", fmt.Sprint(body["to"]), "/to")
	if err != nil {
		return nil, err
	}
	if earlier.Get(group) == nil {
		return nil, intent.Errorf(intent.NotFound, "the group did not exist at revision %s: see its history", earlier.Revision())
	}
	command, err := r.newUpdateCommand([]any{"restore", group, body})
	if err != nil {
		return nil, err
	}
	if command.Ops, err = r.restoreOperations(earlier, group); err != nil {
		return nil, err
	}
	done, err := r.commit(command)
	if err != nil || !done.isStored() {
		return done.pendingResponse(), locateViolations(err, "")
	}
	out := transactionResult{Revision: done.Revision, Results: []operationResult{}, Warnings: done.warnings}
	for _, c := range done.Changes {
		if c.Path.IsWithin(group) {
			out.Results = append(out.Results, operationResult{c.Path, c.Effect(), codec.RedactKeys(c.New)})
		}
	}
	return &rest.Response{Status: http.StatusOK, Body: out, Revision: done.Revision}, nil
}

// restoreOperations returns the operations that restore a group, if they are legal.
func (r *request) restoreOperations(earlier *intent.Set, group intent.Path) ([]intent.Op, error) {
	for _, o := range r.rolloutsWithin(group) {
		if o.Spec.(*intent.RolloutSpec).Progress.Phase != waves.RollingBack {
			return nil, intent.Errorf(intent.Conflict, "rollout %s would change the group again: abort it first", o.Path.Name())
		}
	}
	ops := r.Set.OpsToRestore(earlier, group)
	for _, op := range ops {
		if op.Object == nil {
			continue
		}
		if err := op.Object.Validate(); err != nil { // the rules may have changed since
			return nil, locateViolations(err, "")
		}
	}
	return ops, nil
}
