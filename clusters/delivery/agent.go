package delivery

import (
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/resource"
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

// hasAgent reports whether a cluster gets its configuration through an agent. For a cluster that is
// not connected, any trace of an agent in the store counts.
func hasAgent(st *state.State, cluster intent.Path, xds *response.XDSStatus) bool {
	if xds.Connectivity == response.Connected {
		return xds.ViaAgent
	}
	return st.HasAgent(cluster)
}

// isViaAgent reports whether the acknowledgments are those of an agent, and not of istiod itself.
func (e *evidence) isViaAgent() bool {
	return e.summary.Delivery != intent.DeliverBundle && hasAgent(e.state, e.summary.Cluster, &e.xds)
}

// isAgentReportCurrent reports whether the agent's report is about the current configuration.
func (e *evidence) isAgentReportCurrent() bool {
	return e.agent != nil && e.agent.hash == e.summary.XDSHash() && !e.mayHaveChangedSinceReport()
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

// istiodState returns the state of objects that the cluster acknowledged at a time: InSync, Sent
// or Unverified. isReported says whether the agent's report is about these objects.
func (e *evidence) istiodState(isReported bool, acknowledgedAt time.Time) (response.State, string) {
	isConnected := e.xds.Connectivity == response.Connected
	isExpired := e.agent != nil && isConnected && e.now.Sub(e.agent.At) > clusters.MaxReportAge
	switch {
	case !e.isViaAgent():
		return response.StateInSync, ""
	case e.agent != nil && e.agent.AckError != "":
		return response.StateUnverified, e.agent.AckError
	case e.agent != nil && e.agent.ReadError != "":
		return response.StateUnverified, "the agent can't read istiod's configuration: " + e.agent.ReadError
	case isReported && !isExpired:
		return response.StateInSync, ""
	case e.now.Sub(acknowledgedAt) < reportTimeout || isConnected && e.now.Sub(e.xds.Since) < reportTimeout:
		return response.StateSent, "the agent has not reported on istiod yet"
	case e.agent == nil:
		return response.StateUnverified, "the cluster's agent has never reported on istiod: check that it runs and reaches its hub"
	}
	return response.StateUnverified, fmt.Sprintf("the cluster's agent has not reported on istiod since %s: check that it runs and reaches its hub", e.agent.At.UTC().Format(time.RFC3339))
}

// istiodStateOfCluster returns the istiodState of the whole configuration.
func (e *evidence) istiodStateOfCluster() (response.State, string) {
	var latest time.Time
	for _, t := range e.xds.Types {
		if isLagging(t) {
			return e.istiodState(true, e.now) // no report is due before the agent has the configuration
		}
		if t.Acknowledged != nil && t.Acknowledged.At.After(latest) {
			latest = t.Acknowledged.At
		}
	}
	return e.istiodState(e.isAgentReportCurrent(), latest)
}

// istiodStateOfObject returns the state of an object whose type the cluster has acknowledged.
// isCurrent is isAgentReportCurrent. The reports of a busy cluster are always a little behind, so a
// report also counts if it is about the revision since, or a later one, and the object's intents
// have not changed after it.
func (e *evidence) istiodStateOfObject(o *resource.Resource, acknowledged *response.VersionAt, isCurrent bool, since intent.Revision) (response.State, string) {
	if e.agent == nil {
		return e.istiodState(false, acknowledged.At)
	}
	isUnchanged := lastChange(e.state, o) <= e.agent.Revision
	isReported := isCurrent || e.agent.Revision >= acknowledged.Revision || isUnchanged && e.agent.Revision >= since
	for _, u := range e.agent.Unused {
		if (isReported || isUnchanged) && u.Kind == o.Type.Kind && u.Namespace == o.Namespace && u.Name == o.Name {
			return response.StateRejected, u.Kind + " " + o.FullName() + ": " + u.Message
		}
	}
	if count := e.agent.UnusedCount(); count > len(e.agent.Unused) && e.isViaAgent() {
		return response.StateUnverified, fmt.Sprintf("istiod does not use %d objects, of which the store knows only the first %d", count, len(e.agent.Unused))
	}
	return e.istiodState(isReported, acknowledged.At)
}

func explainExtraneous(count int) string {
	if count == 1 {
		return "istiod has 1 surplus object"
	}
	return fmt.Sprintf("istiod has %d surplus objects", count)
}
