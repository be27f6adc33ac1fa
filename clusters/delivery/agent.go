package delivery

import (
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/state"
)

// agentReport is the last report of a cluster's agent. An agent acknowledges a configuration once it
// is on its disk, so only its report is evidence of istiod.
type agentReport struct {
	response.AgentStatus
	hash string // of the configuration that it is about
}

// reportTimeout is how long after its acknowledgment an agent has to report. It usually takes less
// than ten seconds.
const reportTimeout = time.Minute

// newAgentReport returns nil if no agent has reported.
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

// isViaAgent reports whether the acknowledgments are those of an agent, and not of istiod itself.
// For a cluster that is not connected, any trace of an agent in the store counts.
func (e *evidence) isViaAgent() bool {
	hasAgent := e.xds.ViaAgent || e.xds.Connectivity != response.Connected && e.state.HasAgent(e.summary.Cluster)
	return hasAgent && e.summary.Delivery != intent.DeliverBundle
}

// mayHaveChangedSinceReport reports whether the agent may have had another configuration after its
// last report. If a write is undone, that report has the current hash again before istiod is back.
func (e *evidence) mayHaveChangedSinceReport() bool {
	for _, c := range e.xds.Connections {
		isUnanswered := func(t response.TypeStatus) bool {
			return t.Sent != nil && (t.Acknowledged == nil || t.Acknowledged.Version != t.Sent.Version)
		}
		// A new connection has no types yet. The last one may have ended before the answer to an update.
		if c.Protocol == clusters.AgentProtocol && (len(c.Types) == 0 || slices.ContainsFunc(c.Types, isUnanswered)) {
			return true
		}
	}
	return slices.ContainsFunc(e.xds.Types, func(t response.TypeStatus) bool {
		a := t.Acknowledged
		return a != nil && a.Revision > e.agent.Revision && a.At.After(e.agent.At)
	})
}

// isReportExpired reports whether a connected agent has stopped reporting.
func (e *evidence) isReportExpired() bool {
	return e.agent != nil && e.xds.Connectivity == response.Connected && e.now.Sub(e.agent.At) > clusters.MaxReportAge
}

// explainMissingReport returns the state of objects that the agent has acknowledged, but not reported on.
func (e *evidence) explainMissingReport() (response.State, string) {
	isRecent := func(t response.TypeStatus) bool {
		return t.Acknowledged != nil && e.now.Sub(t.Acknowledged.At) < reportTimeout
	}
	switch {
	case slices.ContainsFunc(e.xds.Types, isRecent), e.xds.Connectivity == response.Connected && e.now.Sub(e.xds.Since) < reportTimeout:
		return response.StateSent, "the agent has not reported on istiod yet"
	case e.agent == nil:
		return response.StateUnverified, "the cluster's agent has never reported on istiod: check that it runs and reaches its hub"
	}
	return response.StateUnverified, "the cluster's agent has not reported on istiod since a report became due: check that it runs and reaches its hub"
}

func explainExtraneous(count int) string {
	if count == 1 {
		return "istiod has 1 surplus object"
	}
	return fmt.Sprintf("istiod has %d surplus objects", count)
}
