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
	Sync     Condition `json:"sync"`
	Health   Condition `json:"health"`             // without earlier problems, and without those of other projects
	Evidence Evidence  `json:"evidence,omitempty"` // set once the cluster is in sync
}

// Evidence is the strongest kind of report by which a cluster confirms a change.
type Evidence string

// These are the kinds of evidence, the strongest first.
const (
	EvidenceProxies        Evidence = "proxies"        // the agent has checked the pods and their proxies
	EvidenceIstiod         Evidence = "istiod"         // the agent has read the objects back from istiod
	EvidenceAcknowledgment Evidence = "acknowledgment" // istiod has received the objects, or an installer has applied them
)
