package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// FleetStatus is the status of all clusters.
type FleetStatus struct {
	Member         string               `json:"member"`        // that answers the request
	Revision       intent.Revision      `json:"revision"`      // of the store
	BuiltRevision  intent.Revision      `json:"builtRevision"` // for which all configuration has been built
	Objects        map[intent.Kind]int  `json:"objects"`
	Clusters       FleetTotals          `json:"clusters"`
	NeedsAttention []ListedCluster      `json:"needsAttention"`          // the worst first, at most one page
	ClusterGroups  []ClusterGroup       `json:"clusterGroups,omitempty"` // of NeedsAttention
	SilentMembers  []string             `json:"silentMembers,omitempty"`
	Orchestrators  []OrchestratorStatus `json:"orchestrators,omitempty"` // whether they know of the member that answers

	OldestUnacknowledgedRevision intent.Revision `json:"oldestUnacknowledgedRevision,omitempty"`
}

// FleetTotals counts clusters.
type FleetTotals struct {
	Total          int `json:"total"`
	Connected      int `json:"connected"`
	Disconnected   int `json:"disconnected"`
	NeverSeen      int `json:"neverSeen"`
	Behind         int `json:"behind"` // they have a Lag, in whichever state
	WithProblems   int `json:"withProblems"`
	Unknown        int `json:"unknown"`        // their configuration has not been built yet
	NeedsAttention int `json:"needsAttention"` // they are not InSync, or are Degraded

	Health map[State]int `json:"health"` // by the state of the health condition
}

// ListedCluster is a cluster that needs attention, or a group of equal ones with their largest lag.
type ListedCluster struct {
	Cluster string    `json:"cluster"` // provider/cluster, or the name of a ClusterGroup
	Sync    Condition `json:"sync"`
	Health  Condition `json:"health"`
	Lag     Lag       `json:"lag"`
}

// OrchestratorStatus says whether an orchestrator has taken the latest event of a node.
type OrchestratorStatus struct {
	Name     string    `json:"name"`               // its URL
	Event    string    `json:"event,omitempty"`    // ready or stopping; "": the node has not been ready yet
	Taken    bool      `json:"taken"`              // the orchestrator has the event
	Attempts int       `json:"attempts,omitempty"` // to send the event
	At       time.Time `json:"at,omitzero"`        // of the last attempt
	Error    string    `json:"error,omitempty"`    // of the last attempt
}

// FleetEvent is an event of the fleet's stream. The first one has all clusters, and the others
// have the changes.
type FleetEvent struct {
	Revision      intent.Revision `json:"revision"`
	All           bool            `json:"all,omitempty"`
	Clusters      []FleetCluster  `json:"clusters"`
	Removed       []string        `json:"removed,omitempty"`
	SilentMembers []string        `json:"silentMembers,omitempty"`
}

// FleetCluster is one cluster in a [FleetEvent].
type FleetCluster struct {
	Cluster  string            `json:"cluster"` // provider/cluster
	Sync     Condition         `json:"sync"`
	Health   Condition         `json:"health"`
	Since    time.Time         `json:"since,omitzero"` // of the connection, or of its loss
	Region   string            `json:"region,omitempty"`
	Zone     string            `json:"zone,omitempty"`
	Labels   map[string]string `json:"labels,omitempty"`
	Problems int               `json:"problems,omitempty"`
}
