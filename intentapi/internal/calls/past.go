package calls

import (
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

const offlineNote = "The hub keeps no history of acknowledgments or health. A cluster that was offline may still have used an older configuration."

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
		offlineNote,
	}
	return append(notes, dateNotes(r.Gin.Query("at"))...)
}

// dateNotes explains a moment at which an answer ends, if it is a date without a time.
func dateNotes(moment string) []string {
	if _, err := time.Parse(time.DateOnly, moment); err != nil {
		return nil
	}
	return []string{"A date means the start of that day in UTC. Run `meshwright history` to see the changes during the day."}
}

// pastQueryContext returns the sources for explaining the calls in st, which is from the history.
func (r *request) pastQueryContext(st *state.State) why.QueryContext {
	explainUnknown := func(cluster intent.Path, revision intent.Revision) string {
		if record := st.Get(cluster); record != nil && record.IsShutOut() {
			return "it was " + record.ShutOutReason() + ", and kept an older configuration"
		} else if r.Present.LastGap(cluster) > revision {
			return "its objects from external generators have changed since then, and have no history"
		}
		return ""
	}
	return why.QueryContext{
		State: st, IsPast: true, CanSee: r.CanSee, ExplainUnknown: explainUnknown,
		Confirmed: func(clusters ...intent.Path) map[intent.Path]why.Confirmation {
			assigned := make(map[intent.Path]why.Confirmation, len(clusters))
			for _, cluster := range clusters {
				assigned[cluster] = why.Confirmation{
					Revision: st.Revision(),
					IsAbsent: explainUnknown(cluster, st.Revision()) != "",
				}
			}
			return assigned
		},
	}
}
