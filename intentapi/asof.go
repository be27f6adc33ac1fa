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

// earlierState returns the State of a revision, or a problem if the history does not have all
// that the bundle of a cluster depended on. If the cluster is "", only the intents must be known.
func (r *request) earlierState(cluster intent.Path, revision intent.Revision) (*state.State, error) {
	if revision > r.State.Revision() { // the client may know it from another node
		if err := r.Barrier(); err != nil {
			return nil, err
		}
		if r.State = r.Store.State(); revision > r.State.Revision() {
			return nil, intent.Errorf(intent.NotFound, "revision %s does not exist yet: the store is at %s", revision, r.State.Revision())
		}
	}
	if since, _ := r.State.ExactSince(cluster); revision < since {
		if cluster == "" {
			return nil, problem.New(http.StatusGone, "the history goes back to revision "+since.String()+" only")
		}
		return nil, problem.New(http.StatusGone, fmt.Sprintf("the bundle of cluster %s is known from revision %s on", cluster.ClusterName(), since),
			field.Violation{Field: "?revision", Message: "must be at least " + since.String()})
	}
	st, _ := r.State.AsOf(revision)
	return st, nil
}

// stateAt returns the State at a moment, which is a revision or a time (RFC 3339). place is the field
// of the request that gives it.
func (r *request) stateAt(cluster intent.Path, moment, place string) (*state.State, error) {
	if revision, err := strconv.ParseUint(moment, 10, 64); err == nil {
		return r.earlierState(cluster, intent.Revision(revision))
	}
	at, err := time.Parse(time.RFC3339, moment)
	if err != nil {
		return nil, problem.Malformed(field.Violation{Field: place, Message: "must be a revision, or a time such as 2026-03-01T14:00:00Z"})
	}
	for e := range r.State.History() {
		if !e.At.After(at) {
			return r.earlierState(cluster, e.Revision)
		}
	}
	return nil, problem.New(http.StatusGone, "the history does not go back to "+moment)
}
