package intentapi

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/internal/state"
)

// earlierSet returns the Set of a revision, or a problem if the history does not have all
// that the bundle of a cluster depended on. If the cluster is "", only the intents must be known.
func (r *request) earlierSet(cluster intent.Path, revision intent.Revision) (*state.Set, error) {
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
func (r *request) setAt(cluster intent.Path, moment, place string) (*state.Set, error) {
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
