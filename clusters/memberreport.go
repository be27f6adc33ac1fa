package clusters

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// MemberReport is one node's report to another: the status of each cluster
// that has been connected to it since it started.
type MemberReport map[intent.Path]response.XDSStatus

// Report returns the statuses of some clusters, as this node's own connections
// show them. Without any named cluster it returns those of all, without connections,
// and only with the types that a client has rejected.
func (t *Tracker) Report(only []intent.Path) MemberReport {
	t.mu.Lock()
	defer t.mu.Unlock()
	report := MemberReport{}
	if len(only) == 0 {
		for cluster, history := range t.clusters {
			report[cluster] = response.XDSStatus{Connectivity: history.connectivity(), Since: history.since, ViaAgent: history.hasAgent(), Types: history.rejectedTypes()}
		}
	}
	for _, cluster := range only {
		if history := t.clusters[cluster]; history != nil {
			report[cluster] = history.status(t.member)
		}
	}
	return report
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
