package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/warning"
)

// Rollout is a change that is delivered to clusters in waves.
type Rollout struct {
	Name      string          `json:"name"`
	By        string          `json:"by,omitempty"` // who started the rollout
	CreatedAt time.Time       `json:"createdAt"`
	Changes   []RolloutChange `json:"changes"`
	Strategy  waves.Strategy  `json:"strategy"`
	waves.Progress

	ChangeMessage string `json:"changeMessage,omitempty"` // the `message` parameter of the write that started the rollout

	ContinuedBy      string `json:"continuedBy,omitempty"`      // the newer rollout that delivers the changes of a superseded rollout
	BlocksRepetition bool   `json:"blocksRepetition,omitempty"` // the change was aborted, and a write that repeats it is rejected

	// What an active rollout is waiting for. Omitted in lists.
	Message string `json:"message,omitempty"`
	// The clusters that an active rollout has reached, keyed by the names used in `steps`. Omitted in lists.
	Clusters map[string]RolloutCluster `json:"clusters,omitempty"`

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"` // the groups named in `steps` and `clusters`; omitted in lists

	// Set only in the response to a write or an action.
	Warnings []warning.Warning `json:"warnings,omitempty"`
	Running  []string          `json:"running,omitempty"` // the other rollouts that are still delivering some of this write's objects
}

// RolloutChange is one operation of a rollout.
type RolloutChange struct {
	Method intent.Method `json:"method" jsonschema:"enum=PUT,enum=DELETE"`
	Path   intent.Path   `json:"path"`

	// Whether a later write has changed the object on all clusters. Omitted once the rollout has ended.
	IsReleased bool `json:"released,omitempty"`
}

// RolloutCluster says whether a cluster has a rollout's change or, after a rollback, the configuration without
// the change.
type RolloutCluster struct {
	Sync     Condition `json:"sync"`
	Health   Condition `json:"health"`             // ignores problems that predate the rollout or belong to other projects
	Evidence Evidence  `json:"evidence,omitempty"` // set once the cluster is in sync
}

// Evidence is the strongest kind of report showing that a cluster has a change.
type Evidence string

// Valid values of [Evidence], strongest first.
const (
	EvidenceProxies        Evidence = "proxies"        // the agent has checked the pods and their proxies
	EvidenceIstiod         Evidence = "istiod"         // the agent has read the objects back from istiod
	EvidenceAcknowledgment Evidence = "acknowledgment" // istiod has received the objects, or an installer has applied them
)
