package response

import (
	"encoding/json"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// Rollout is a change that clusters get in waves.
type Rollout struct {
	Name      string          `json:"name"`
	By        string          `json:"by,omitempty"`
	CreatedAt time.Time       `json:"createdAt"`
	Changes   []RolloutChange `json:"changes"`
	Strategy  waves.Strategy  `json:"strategy"`
	waves.Progress

	// Only the response about one active rollout has these.
	Message  string                    `json:"message,omitempty"`  // why it waits
	Clusters map[string]RolloutCluster `json:"clusters,omitempty"` // that have got the change, by their names in Steps

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"` // of Steps and Clusters; lists leave them out

	// Only the response to a write has these.
	Warnings []string `json:"warnings,omitempty"`
	Running  []string `json:"running,omitempty"` // as in a Transaction; it has Name if the write has started nothing
}

// RolloutChange is one operation of a rollout.
type RolloutChange struct {
	Method intent.Method   `json:"method"`
	Path   intent.Path     `json:"path"`
	Object json.RawMessage `json:"object,omitempty"` // without private keys
}

// RolloutCluster says whether a cluster has the change of a rollout or, after a rollback, the
// configuration without it.
type RolloutCluster struct {
	State   State  `json:"state"`             // InSync, Pending, Unverified, Disconnected or Rejected
	Message string `json:"message,omitempty"` // the reason for the state
}
