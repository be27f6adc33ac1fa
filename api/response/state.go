package response

// State says how far the delivery of configuration to one cluster has progressed, or whether the configuration works
// there. The same states apply to a whole cluster, one of its resource types, its bundle, an intent, and a rollout's change.
type State string

// The sync states.
const (
	StateFailed     State = "Failed"     // part of the configuration is rejected or incomplete
	StateUnverified State = "Unverified" // there is no evidence that istiod or the API server has exactly the configuration
	StatePending    State = "Pending"    // the configuration is on its way
	StateOffline    State = "Offline"    // the cluster is not connected
	StateInSync     State = "InSync"     // the cluster has acknowledged the configuration
)

// SyncStates lists the sync states, worst first.
var SyncStates = []State{StateFailed, StateUnverified, StatePending, StateOffline, StateInSync}

// The reasons why a cluster is not in sync. Each reason belongs to one state.
const (
	ReasonRejected   = "Rejected"   // istiod, the agent or the installer rejects or ignores part of the configuration
	ReasonIncomplete = "Incomplete" // an intent has a failing problem; for a whole cluster, the hub has had an internal error

	ReasonNoEvidence     = "NoEvidence"     // the agent can't confirm what istiod uses, or no installer has reported
	ReasonHistoryExpired = "HistoryExpired" // the last configuration that the cluster acknowledged is no longer in the history

	ReasonBuilding         = "Building"         // this node has not generated the cluster's configuration yet
	ReasonBehind           = "Behind"           // the cluster has not acknowledged the configuration yet
	ReasonWaitingForIstiod = "WaitingForIstiod" // the agent is connected, but the cluster has not had an istiod yet

	ReasonDisconnected = "Disconnected" // the cluster has been connected before
	ReasonNeverSeen    = "NeverSeen"    // the cluster has never connected
	ReasonPlanned      = "Planned"      // the cluster is not in service yet
	ReasonRetired      = "Retired"      // an admin has retired the cluster
	ReasonQuarantined  = "Quarantined"  // an admin has quarantined the cluster
)

// ClusterReasons lists the reasons that a whole cluster can have, the most urgent first. A cluster in sync has the reason "".
var ClusterReasons = []string{
	ReasonQuarantined, ReasonRejected, ReasonNoEvidence, ReasonIncomplete, ReasonWaitingForIstiod, ReasonBehind,
	ReasonDisconnected, ReasonNeverSeen, ReasonBuilding, "", ReasonPlanned, ReasonRetired,
}

// Sync returns the sync condition with the given reason. The reason "" means that the cluster is in sync.
func Sync(reason, message string) Condition {
	c := Condition{State: StateUnverified, Reason: reason, Message: message}
	switch reason {
	case "":
		c.State = StateInSync
	case ReasonRejected, ReasonIncomplete:
		c.State = StateFailed
	case ReasonBuilding, ReasonBehind, ReasonWaitingForIstiod:
		c.State = StatePending
	case ReasonDisconnected, ReasonNeverSeen, ReasonPlanned, ReasonRetired, ReasonQuarantined:
		c.State = StateOffline
	}
	return c
}
