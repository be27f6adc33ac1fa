package response

// State describes how far the delivery of configuration to one cluster has progressed. The same states apply to
// a whole cluster, one of its resource types, its bundle, an intent, and a rollout's change.
type State string

// The sync states.
const (
	StateQuarantined  State = "Quarantined"  // an admin has quarantined the cluster
	StateRejected     State = "Rejected"     // istiod, the agent or the installer rejects or ignores part of the configuration
	StateUnverified   State = "Unverified"   // there is no evidence that the configuration reached istiod or the API server
	StateIncomplete   State = "Incomplete"   // part of the configuration could not be generated
	StatePending      State = "Pending"      // the cluster has not acknowledged the configuration yet
	StateSent         State = "Sent"         // like Pending, but the hub has sent the configuration; used only for intents and resource types
	StateDisconnected State = "Disconnected" // the cluster is not connected
	StateNeverSeen    State = "NeverSeen"    // the cluster has never connected
	StateUnknown      State = "Unknown"      // the configuration is not built yet or no longer in the history (sync), or facts are missing, stale or inconclusive (health)
	StateInSync       State = "InSync"       // the cluster has acknowledged the configuration
	StatePlanned      State = "Planned"      // the cluster is planned, and is not connected
	StateRetired      State = "Retired"      // an admin has retired the cluster
)

// ClusterStates lists the states that a whole cluster can have, worst first.
var ClusterStates = []State{StateQuarantined, StateRejected, StateUnverified, StateIncomplete, StatePending, StateDisconnected, StateNeverSeen, StateUnknown, StateInSync, StatePlanned, StateRetired}
