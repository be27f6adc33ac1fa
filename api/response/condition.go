package response

// A Condition answers one of the two questions about a cluster or an intent, as in Argo CD. The sync
// condition says whether the cluster has the configuration. The health condition says whether it works.
type Condition struct {
	State   State  `json:"state"`
	Reason  string `json:"reason,omitempty"` // only for health: the checks that cause the state, separated by commas
	Message string `json:"message,omitempty"`
}

// These are the states of the health condition, besides [StateUnknown].
const (
	StateDegraded    State = "Degraded"    // calls fail, or bypass a policy
	StateProgressing State = "Progressing" // pods are starting, or proxies are receiving a change
	StateHealthy     State = "Healthy"     // the agent's current facts pass all checks
)

// HealthStates lists the states of the health condition, the worst first.
var HealthStates = []State{StateDegraded, StateProgressing, StateUnknown, StateHealthy}

// IsReady reports whether a cluster is in sync, and healthy as far as it can tell. A cluster
// without an agent can't tell, and must not hold up every change.
func IsReady(sync, health Condition) bool {
	return sync.State == StateInSync && health.State != StateDegraded && health.State != StateProgressing
}
