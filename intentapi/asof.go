package intentapi

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// earlierState returns the State at revision. It returns a problem if the history no longer contains everything
// that cluster's bundle depended on. If cluster is "", only the intents must be in the history.
func (r *request) earlierState(cluster intent.Path, revision intent.Revision) (*state.State, error) {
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
				fmt.Sprintf("the history does not go back to revision %s: %s", revision, describeHistoryStart(r.State)))
		}
		return nil, problem.New(http.StatusGone,
			fmt.Sprintf("the bundle of cluster %s is available only from revision %s onward", cluster.ShortClusterName(), since),
			field.Violation{Field: "?revision", Message: "must be at least " + since.String()})
	}
	st, _ := r.State.AsOf(revision)
	return st, nil
}

// stateAt returns the State at moment, which is a revision or a time that [parseTime] accepts. place is the request
// field that contains moment, for error messages.
func (r *request) stateAt(cluster intent.Path, moment, place string) (*state.State, error) {
	if revision, err := strconv.ParseUint(moment, 10, 64); err == nil {
		return r.earlierState(cluster, intent.Revision(revision))
	}
	at, ok := parseTime(moment, r.Now())
	if !ok {
		return nil, problem.Malformed(field.Violation{Field: place, Message: "must be a revision, a date such as 2026-03-01, a time such as 2026-03-01T14:00:00Z, or a duration such as 36h or 7d"})
	}
	for e := range r.State.History() {
		if !e.At.After(at) {
			return r.earlierState(cluster, e.Revision)
		}
	}
	return nil, problem.New(http.StatusGone, fmt.Sprintf("the history does not go back to %s: %s",
		at.UTC().Format(time.RFC3339), describeHistoryStart(r.State)))
}

// parseTime parses a date, a time, or a duration before now. A date means the start of that day, and the default time
// zone is UTC.
func parseTime(text string, now time.Time) (_ time.Time, ok bool) {
	for _, layout := range []string{time.DateOnly, time.RFC3339, "2006-01-02T15:04:05", "2006-01-02T15:04Z07:00", "2006-01-02T15:04"} {
		if at, err := time.Parse(layout, strings.Replace(text, " ", "T", 1)); err == nil {
			return at, true
		}
	}
	ago, err := model.ParseDuration(text) // unlike Go's syntax, Prometheus' syntax has days and weeks
	return now.Add(-time.Duration(ago)), err == nil
}

// atMoment returns a handler that serves a read from the State at the moment in the at query parameter, if the request
// has one. The clusters' reports have no history, so read must not use them if r.Present is set.
func atMoment(read handler) handler {
	return func(r *request) (*rest.Response, error) {
		moment, isGiven := r.Gin.GetQuery("at")
		if !isGiven {
			return read(r)
		}
		earlier, err := r.stateAt("", moment, "?at")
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

// pastNotes returns the sentences that say what an answer about past calls is based on, or nil if the request is about
// the present.
func (r *request) pastNotes() []string {
	if r.Present == nil {
		return nil
	}
	written := ""
	if e := r.State.LastChange(); e != nil && e.Revision == r.State.Revision() {
		written = " (" + e.At.Format(time.RFC3339) + ")"
	}
	notes := []string{
		fmt.Sprintf("This answer is based on the configuration that each cluster was assigned at revision %s%s.",
			r.State.Revision(), written),
		"The hub keeps no history of acknowledgments or health. A cluster that was offline may still have used an older configuration.",
	}
	if _, err := time.Parse(time.DateOnly, r.Gin.Query("at")); err == nil {
		notes = append(notes, "A date means the start of that day in UTC. Run `meshwright history` to see the changes during the day.")
	}
	return notes
}

// pastQueryContext returns the sources for explaining calls at an earlier revision.
func (r *request) pastQueryContext() traffic.QueryContext {
	explainUnknown := func(cluster intent.Path, revision intent.Revision) string {
		if record := r.State.Get(cluster); record != nil && record.IsShutOut() {
			return "it was " + record.ShutOutReason() + ", and kept an older configuration"
		} else if r.Present.LastGap(cluster) > revision {
			return "its objects from external generators have changed since then, and have no history"
		}
		return ""
	}
	return traffic.QueryContext{
		State: r.State, IsPast: true, CanSee: r.CanSee, ExplainUnknown: explainUnknown,
		Confirmed: func(clusters ...intent.Path) map[intent.Path]traffic.Confirmation {
			assigned := make(map[intent.Path]traffic.Confirmation, len(clusters))
			for _, cluster := range clusters {
				assigned[cluster] = traffic.Confirmation{
					Revision: r.State.Revision(),
					IsAbsent: explainUnknown(cluster, r.State.Revision()) != "",
				}
			}
			return assigned
		},
	}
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
