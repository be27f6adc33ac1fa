package response

// A Condition is the sync or health status of a cluster or an intent, as in Argo CD. The sync condition says
// whether the cluster has the configuration. The health condition says whether the configuration works.
type Condition struct {
	State   State  `json:"state"`
	Reason  string `json:"reason,omitempty"`  // the health checks that cause the state, separated by commas
	Message string `json:"message,omitempty"` // explains the state
}

// These are the states of the health condition, besides [StateUnknown].
const (
	StateDegraded    State = "Degraded"    // calls fail, or bypass a policy
	StateProgressing State = "Progressing" // pods are starting, or proxies are receiving a change
	StateHealthy     State = "Healthy"     // the agent's current facts pass all checks
)

// HealthStates lists the states of the health condition, worst first.
var HealthStates = []State{StateDegraded, StateProgressing, StateUnknown, StateHealthy}

// IsReady reports whether a cluster is in sync and is neither degraded nor progressing. Unknown health counts
// as ready, because a cluster without an agent can't report its health and must not block every change.
func IsReady(sync, health Condition) bool {
	return sync.State == StateInSync && health.State != StateDegraded && health.State != StateProgressing
}
