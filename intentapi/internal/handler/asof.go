package handler

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/common/model"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// EarlierState returns the State at revision. It returns a problem if the history no longer contains everything
// that cluster's bundle depended on. If cluster is "", only the intents must be in the history.
func (r *Request) EarlierState(cluster intent.Path, revision intent.Revision) (*state.State, error) {
	if revision > r.State.Revision() { // the client may have seen this on another node
		if err := r.Barrier(); err != nil {
			return nil, err
		}
		r.State = r.Store.State()
		if revision > r.State.Revision() {
			return nil, intent.Errorf(intent.NotFound, "revision %s does not exist yet; the latest revision is %s",
				revision, r.State.Revision())
		}
	}
	if since, _ := r.State.ExactSince(cluster); revision < since {
		if cluster == "" {
			return nil, problem.New(http.StatusGone,
				fmt.Sprintf("the history does not go back to revision %s: %s", revision, DescribeHistoryStart(r.State)))
		}
		return nil, problem.New(http.StatusGone,
			fmt.Sprintf("the bundle of cluster %s is available only from revision %s onward", cluster.ShortClusterName(), since),
			field.Violation{Field: "?revision", Message: "must be at least " + since.String()})
	}
	st, _ := r.State.AsOf(revision)
	return st, nil
}

// StateAt returns the State at moment, which is a revision or a time that [parseTime] accepts. place is the request
// field that contains moment, for error messages.
func (r *Request) StateAt(cluster intent.Path, moment, place string) (*state.State, error) {
	revision, err := r.RevisionAt(moment, place)
	if err != nil {
		return nil, err
	}
	if at, isTime := r.TimeOf(moment); isTime && revision == 0 {
		return nil, problem.New(http.StatusGone, fmt.Sprintf("the history does not go back to %s: %s",
			at.UTC().Format(time.RFC3339), DescribeHistoryStart(r.State)))
	}
	return r.EarlierState(cluster, revision)
}

// RevisionAt is like [Request.StateAt], but returns only the revision. It returns 0 for a time before the retained history.
func (r *Request) RevisionAt(moment, place string) (intent.Revision, error) {
	if revision, err := strconv.ParseUint(moment, 10, 64); err == nil {
		return intent.Revision(revision), nil
	}
	at, ok := parseTime(moment, r.Now())
	if !ok {
		return 0, problem.Malformed(field.Violation{Field: place, Message: "must be a revision, a date such as 2026-03-01, a time such as 2026-03-01T14:00:00Z, or a duration such as 36h or 7d"})
	}
	for e := range r.State.History() {
		if !e.At.After(at) {
			return e.Revision, nil
		}
	}
	return 0, nil
}

// TimeOf returns the time that moment stands for, unless it is a revision or invalid.
func (r *Request) TimeOf(moment string) (_ time.Time, isTime bool) {
	at, isTime := parseTime(moment, r.Now())
	return at, isTime && moment != "0" // which is also a duration
}

// HasExisted reports whether the object at p exists, or the history has a change within it.
func (r *Request) HasExisted(p intent.Path) bool {
	if r.State.Get(p) != nil {
		return true
	}
	for range r.State.HistoryMatching(func(other intent.Path) bool { return other.IsWithin(p) }) {
		return true
	}
	return false
}

// parseTime parses a date, a time, or a duration before now. A date means the start of that day, and the default time
// zone is UTC.
func parseTime(text string, now time.Time) (_ time.Time, ok bool) {
	for _, missing := range []string{"", "Z", "T00:00Z"} {
		if at, ok := intent.ParseTime(text + missing); ok {
			return at, true
		}
	}
	ago, err := model.ParseDuration(text) // unlike Go's syntax, Prometheus' syntax has days and weeks
	return now.Add(-time.Duration(ago)), err == nil
}

// AtMoment returns a handler that serves a read from the State at the moment in the at query parameter, if the request
// has one. The clusters' reports have no history, so read must not use them if r.Present is set.
func AtMoment(read Func) Func {
	return func(r *Request) (*rest.Response, error) {
		moment, isGiven := r.Gin.GetQuery("at")
		if !isGiven {
			return read(r)
		}
		earlier, err := r.StateAt("", moment, "?at")
		if err != nil {
			return nil, err
		}
		r.Present = r.State
		r.State = earlier

		resp, err := read(r)
		if rejection, ok := errors.AsType[*intent.Error](err); ok && rejection.Kind == intent.NotFound {
			return nil, intent.Errorf(intent.NotFound, "at revision %s, %s", earlier.Revision(), rejection.Detail)
		}
		return resp, err
	}
}

// DescribeHistoryStart says how far back the intents in st can be reconstructed.
func DescribeHistoryStart(st *state.State) string {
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
