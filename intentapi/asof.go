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

// earlierState returns the State at revision. It returns a problem if the history no longer contains everything
// that cluster's bundle depended on. If cluster is "", only the intents must be in the history.
func (r *request) earlierState(cluster intent.Path, revision intent.Revision) (*state.State, error) {
	if revision > r.State.Revision() { // the client may have seen this on another node
		if err := r.Barrier(); err != nil {
			return nil, err
		}
		if r.State = r.Store.State(); revision > r.State.Revision() {
			return nil, intent.Errorf(intent.NotFound, "revision %s does not exist yet; the latest revision is %s", revision, r.State.Revision())
		}
	}
	if since, _ := r.State.ExactSince(cluster); revision < since {
		if cluster == "" {
			return nil, problem.New(http.StatusGone, fmt.Sprintf("the history does not go back to revision %s: %s", revision, describeHistoryStart(r.State)))
		}
		return nil, problem.New(http.StatusGone, fmt.Sprintf("the bundle of cluster %s is available only from revision %s onward", cluster.ShortClusterName(), since),
			field.Violation{Field: "?revision", Message: "must be at least " + since.String()})
	}
	st, _ := r.State.AsOf(revision)
	return st, nil
}

// stateAt returns the State at moment, which is a revision or an RFC 3339 time. place is the request field that
// contains moment, for error messages.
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
	return nil, problem.New(http.StatusGone, "the history does not go back to "+moment+": "+describeHistoryStart(r.State))
}

// describeHistoryStart says how far back the intents in st can be reconstructed.
func describeHistoryStart(st *state.State) string {
	since, _ := st.ExactSince("")
	var at time.Time
	for e := range st.History() {
		if e.Revision < since {
			break
		}
		at = e.At
	}
	if at.IsZero() {
		return "the oldest available revision is " + since.String()
	}
	return fmt.Sprintf("the oldest available revision is %s (%s)", since, at.Format(time.RFC3339))
}
