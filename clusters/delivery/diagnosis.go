package delivery

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/doctor"
	"github.com/meshwright/meshwright/internal/state"
)

// Reader says what the caller of a request may know.
type Reader struct {
	CanRead func(intent.Path) bool
	CanSee  func(intent.Path) bool // the effects of an intent on the cluster; "" stands for all intents
}

// Findings returns the findings about the facts of a cluster that has a status.
func (o *Observer) Findings(st *state.State, status *response.ClusterStatus, reader Reader) []response.ClusterFinding {
	return o.diagnose(st, status, reader, nil).Findings
}

// Diagnose is like Findings. It also has the facts, and a finding if the cluster lacks its configuration.
func (o *Observer) Diagnose(st *state.State, status *response.ClusterStatus, reader Reader) response.Diagnosis {
	f := response.ClusterFinding{Level: response.LevelUnknown, Check: "Delivery", Intent: intent.ParseClusterName(status.Cluster)}
	switch status.State {
	case response.StateInSync, response.StateMisconfigured:
		return o.diagnose(st, status, reader, nil)
	case response.StateRejected, response.StateIncomplete:
		f.Level = response.LevelError
	}
	f.Message = strings.TrimSuffix(fmt.Sprintf("The cluster is %s: %s", status.State, status.Message), ": ") + "."
	f.Fix = "See `meshwright status " + status.Cluster + "`."
	return o.diagnose(st, status, reader, []response.ClusterFinding{f})
}

func (o *Observer) diagnose(st *state.State, status *response.ClusterStatus, reader Reader, all []response.ClusterFinding) response.Diagnosis {
	cluster, now := intent.ParseClusterName(status.Cluster), o.Now()
	out := response.Diagnosis{Cluster: status.Cluster, Level: response.LevelOK, Findings: []response.ClusterFinding{}}
	if facts := st.Facts(cluster).Facts; facts != nil {
		out.ReportedAt = st.AgentStatus(cluster).At // each report confirms the facts
		if !hasCurrentFacts(st, cluster, &status.XDSStatus, now) {
			all = append(all, response.ClusterFinding{
				Level: response.LevelUnknown, Check: "Facts", Intent: cluster, Fix: "Check that the agent runs and reaches its hub.",
				Message: "The facts may be out of date: the agent last reported at " + out.ReportedAt.UTC().Format(time.RFC3339) + ".",
			})
		}
		if reader.CanSee("") {
			out.Facts = facts
		}
	}
	all = append(all, doctor.Examine(st, cluster, now, reader.CanRead)...)
	slices.SortStableFunc(all, func(a, b response.ClusterFinding) int {
		return cmp.Compare(slices.Index(response.Levels, a.Level), slices.Index(response.Levels, b.Level))
	})
	if len(all) > 0 {
		out.Level = all[0].Level
	}
	isListed := map[string]bool{} // many intents may name the same pods
	for _, f := range all {
		if (f.Intent == cluster || reader.CanSee(f.Intent)) && !isListed[f.Message] {
			out.Findings, isListed[f.Message] = append(out.Findings, f), true
		}
	}
	for _, f := range all {
		if !isListed[f.Message] {
			out.Hidden, isListed[f.Message] = out.Hidden+1, true
		}
	}
	return out
}

// NewCallExaminer returns an examiner for the calls of one request.
func (o *Observer) NewCallExaminer(ctx context.Context, st *state.State, canSee func(intent.Path, ...intent.Path) bool) *doctor.CallExaminer {
	isCurrent := map[intent.Path]bool{}
	return &doctor.CallExaminer{State: st, CanSee: canSee, HasCurrentFacts: func(cluster intent.Path) bool {
		if _, isKnown := isCurrent[cluster]; !isKnown {
			xds := o.newView(ctx, st, cluster).xdsStatus(cluster)
			isCurrent[cluster] = hasCurrentFacts(st, cluster, &xds, o.Now())
		}
		return isCurrent[cluster]
	}}
}

// hasCurrentFacts reports whether a cluster's agent would have reported a change of the facts.
func hasCurrentFacts(st *state.State, cluster intent.Path, xds *response.XDSStatus, now time.Time) bool {
	return xds.Connectivity == response.Connected && xds.ViaAgent && now.Sub(st.AgentStatus(cluster).At) <= clusters.MaxReportAge
}

// explainFaults names the checks that the cluster's current facts fail, or returns "". It names no
// intent, because every reader of the fleet's status gets it.
func (e *evidence) explainFaults() string {
	if !hasCurrentFacts(e.state, e.summary.Cluster, &e.xds, e.now) {
		return ""
	}
	faults := e.faults(e.summary.Cluster)
	if len(faults) == 0 {
		return ""
	}
	return "`meshwright doctor` finds errors: " + strings.Join(faults, ", ")
}
