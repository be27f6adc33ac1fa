package delivery

import (
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/state"
)

// agentReport is the latest report from a cluster's agent. An agent acknowledges a configuration as soon as it
// is saved to disk, so only the report shows whether istiod has the configuration.
type agentReport struct {
	response.AgentStatus
	hash string // the hash of the configuration that the report describes
}

// reportTimeout is how long an agent may take to report after acknowledging a configuration. It usually takes
// less than ten seconds.
const reportTimeout = time.Minute

// newAgentReport returns the cluster's stored agent report, or nil if no agent has reported.
func newAgentReport(st *state.State, cluster intent.Path) *agentReport {
	stored := st.AgentStatus(cluster)
	if stored.Report == nil {
		return nil
	}
	out := &agentReport{response.AgentStatus{AgentReport: *stored.Report, Revision: stored.Revision, At: stored.At}, stored.Version}
	out.Digest = ""
	if out.Istiods == nil {
		out.Istiods = []intent.Istiod{}
	}
	return out
}

// isViaAgent reports whether the acknowledgments come from an agent rather than from istiod itself. For a
// cluster that is not connected, any record of an agent in the store counts.
func (e *evidence) isViaAgent() bool {
	hasAgent := e.xds.ViaAgent || (e.xds.Connectivity != response.Connected && e.state.HasAgent(e.summary.Cluster))
	return hasAgent && e.summary.Delivery != v1.DeliverBundle
}

// mayHaveChangedSinceReport reports whether the agent may have received a different configuration since its
// last report. If a write is reverted, the old report matches the current hash again before istiod has actually
// reverted.
func (e *evidence) mayHaveChangedSinceReport() bool {
	for _, c := range e.xds.Connections {
		if c.Protocol != clusters.AgentProtocol {
			continue
		}
		isUnanswered := func(t response.TypeStatus) bool {
			return t.Sent != nil && (t.Acknowledged == nil || t.Acknowledged.Version != t.Sent.Version)
		}
		// A new connection has no types yet, and the previous connection may have closed before it responded to
		// an update.
		if len(c.Types) == 0 || slices.ContainsFunc(c.Types, isUnanswered) {
			return true
		}
	}
	return slices.ContainsFunc(e.xds.Types, func(t response.TypeStatus) bool {
		a := t.Acknowledged
		return a != nil && a.Revision > e.agent.Revision && a.At.After(e.agent.At)
	})
}

// awaitsFirstIstiod reports whether the agent sees no istiod, and no istiod has ever acknowledged a configuration.
// Unlike a cluster that has lost its istiod, such a cluster has no fault.
func (e *evidence) awaitsFirstIstiod() bool {
	seesNone := e.agent != nil && e.agent.AckError == intent.NoIstiodConnected && len(e.agent.Istiods) == 0
	return seesNone && !e.isReportExpired() && e.state.AcknowledgedSnapshot(e.summary.Cluster).Revision == 0
}

// isReportExpired reports whether a connected agent has stopped reporting.
func (e *evidence) isReportExpired() bool {
	hasConnectedAgent := e.agent != nil && e.xds.Connectivity == response.Connected
	return hasConnectedAgent && e.now.Sub(e.agent.At) > clusters.MaxReportAge
}

const reportDueMessage = "the agent has not reported istiod's status yet"

// explainMissingReport returns the reason and message for objects that the agent has acknowledged but not yet
// reported on.
func (e *evidence) explainMissingReport() (reason, message string) {
	isRecent := func(t response.TypeStatus) bool {
		return t.Acknowledged != nil && e.now.Sub(t.Acknowledged.At) < reportTimeout
	}
	switch {
	case slices.ContainsFunc(e.xds.Types, isRecent), e.xds.Connectivity == response.Connected && e.now.Sub(e.xds.Since) < reportTimeout:
		return response.ReasonBehind, reportDueMessage
	case e.agent == nil:
		return response.ReasonNoEvidence, "the cluster's agent has never reported istiod's status: check that the agent is running and can reach the hub"
	}
	return response.ReasonNoEvidence, "the agent's report of istiod's status is overdue: check that the agent is running and can reach the hub"
}

func explainExtraneous(count int) string {
	if count == 1 {
		return "istiod has 1 extraneous object"
	}
	return fmt.Sprintf("istiod has %d extraneous objects", count)
}
