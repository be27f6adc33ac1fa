package clusters

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// MemberReport is one node's report to another: the status of each cluster
// that has connected to it, or tried to, since it started.
type MemberReport map[intent.Path]response.XDSStatus

// Report returns the statuses of some clusters, as this node's own connections
// show them. Without any named cluster it returns those of all, with only the types that a
// client has rejected, and only the connections that are behind the store's acknowledgments.
func (t *Tracker) Report(only []intent.Path) MemberReport {
	if len(only) == 0 {
		return t.reportAll()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	report := MemberReport{}
	for _, cluster := range only {
		if history := t.clusters[cluster]; history != nil {
			report[cluster] = history.status(t.member)
		}
	}
	return report
}

func (t *Tracker) reportAll() MemberReport {
	report := MemberReport{}
	var istiods []*Connection
	t.mu.Lock()
	for cluster, history := range t.clusters {
		report[cluster] = response.XDSStatus{
			Connectivity: history.connectivity(), Since: history.since, ViaAgent: history.hasAgent(), Types: history.rejectedTypes(), Refusals: history.refusals,
		}
		for c := range history.connections {
			if c.peer.Protocol != AgentProtocol {
				istiods = append(istiods, c)
			}
		}
	}
	t.mu.Unlock() // every push needs it, and the rest takes long for a large fleet
	st := t.store.State()
	for _, c := range istiods {
		stored := st.ClusterStatus(c.cluster).Types
		t.mu.Lock()
		if c.isBehind(stored) {
			status := report[c.cluster]
			status.Connections = append(status.Connections, c.status(t.member))
			report[c.cluster] = status
		}
		t.mu.Unlock()
	}
	return report
}

// isBehind reports whether the connection lacks a version that the store has as acknowledged. The
// store has the newest one of any node, which may be that of another replica. The caller holds the
// Tracker's mu.
func (c *Connection) isBehind(stored map[string]intent.Acknowledgment) bool {
	for name, a := range stored {
		own := c.typeState(name)
		if own == nil {
			return true
		}
		isOlder := own.acknowledged.Version != a.Version && own.acknowledged.Revision <= a.Revision
		if isAwaited := own.sent.Version == a.Version && own.sent.Revision > own.acknowledged.Revision; isOlder || isAwaited {
			return true
		}
	}
	return false
}

// rejectedTypes returns the types of which a client has rejected the last version. The
// caller holds the Tracker's mu.
func (h *connectionHistory) rejectedTypes() []response.TypeStatus {
	var out []response.TypeStatus
	for c := range h.connections {
		for _, state := range c.types {
			if state.rejected != nil {
				out = append(out, response.TypeStatus{Type: state.name, Sent: new(state.sent), Rejected: state.rejected})
			}
		}
	}
	return out
}
