package response

// A Condition is the sync or health status of a cluster or an intent, as in Argo CD. The sync condition says
// whether the cluster has the configuration. The health condition says whether the configuration works.
type Condition struct {
	State State `json:"state"`
	// For health, the checks that cause the state, separated by commas. For sync, one of these: Rejected or Incomplete
	// if Failed; NoEvidence or HistoryExpired if Unverified; Building, Behind or WaitingForIstiod if Pending; and
	// Disconnected, NeverSeen, Planned, Retired or Quarantined if Offline.
	Reason  string `json:"reason,omitempty"`
	Message string `json:"message,omitempty"` // explains the state
}

// Label returns the state with its reason, as in "Offline (NeverSeen)".
func (c Condition) Label() string {
	if c.Reason == "" {
		return string(c.State)
	}
	return string(c.State) + " (" + c.Reason + ")"
}

// The health states.
const (
	StateDegraded    State = "Degraded"    // calls fail, or bypass a policy
	StateProgressing State = "Progressing" // pods are starting, or proxies are receiving a change
	StateUnknown     State = "Unknown"     // facts are missing, stale or inconclusive
	StateHealthy     State = "Healthy"     // the agent's current facts pass all checks
)

// HealthStates lists the states of the health condition, worst first.
var HealthStates = []State{StateDegraded, StateProgressing, StateUnknown, StateHealthy}

// IsReady reports whether a cluster is in sync and is neither degraded nor progressing. Unknown health counts
// as ready, because a cluster without an agent can't report its health and must not block every change.
func IsReady(sync, health Condition) bool {
	return sync.State == StateInSync && health.State != StateDegraded && health.State != StateProgressing
}
