package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// FleetStatus is the status of all clusters.
type FleetStatus struct {
	Member         string               `json:"member"`        // the member that served the request
	Revision       intent.Revision      `json:"revision"`      // the store's revision
	BuiltRevision  intent.Revision      `json:"builtRevision"` // the latest revision for which all configuration has been built
	Objects        map[intent.Kind]int  `json:"objects"`
	Clusters       FleetTotals          `json:"clusters"`
	NeedsAttention []ListedCluster      `json:"needsAttention"`          // worst first, at most one page
	ClusterGroups  []ClusterGroup       `json:"clusterGroups,omitempty"` // the groups named in NeedsAttention
	SilentMembers  []string             `json:"silentMembers,omitempty"`
	Orchestrators  []OrchestratorStatus `json:"orchestrators,omitempty"` // whether each orchestrator has been notified about this member

	OldestUnacknowledgedRevision intent.Revision `json:"oldestUnacknowledgedRevision,omitempty"`
}

// FleetTotals counts clusters.
type FleetTotals struct {
	Total          int `json:"total"`
	Connected      int `json:"connected"`
	Disconnected   int `json:"disconnected"`
	NeverSeen      int `json:"neverSeen"`
	Behind         int `json:"behind"` // clusters with a Lag, in any state
	WithProblems   int `json:"withProblems"`
	Unknown        int `json:"unknown"`        // clusters whose configuration has not been built yet
	NeedsAttention int `json:"needsAttention"` // clusters that are not InSync, or are Degraded

	Sync   Tally `json:"sync"`
	Health Tally `json:"health"`
}

// ListedCluster is a cluster that needs attention, or a group of clusters with identical status. For a group,
// Lag is the largest lag.
type ListedCluster struct {
	Cluster string    `json:"cluster"` // provider/cluster, or the name of a ClusterGroup
	Sync    Condition `json:"sync"`
	Health  Condition `json:"health"`
	Lag     Lag       `json:"lag"`
}

// OrchestratorStatus says whether an orchestrator has received a node's latest event.
type OrchestratorStatus struct {
	Name     string    `json:"name"`               // the orchestrator's URL
	Event    string    `json:"event,omitempty"`    // ready or stopping; "" if the node has not been ready yet
	Taken    bool      `json:"taken"`              // the orchestrator has received the event
	Attempts int       `json:"attempts,omitempty"` // number of attempts to send the event
	At       time.Time `json:"at,omitzero"`        // time of the last attempt
	Error    string    `json:"error,omitempty"`    // error from the last attempt
}

// FleetEvent is an event in the fleet status stream. The first event lists all clusters, and later events list
// only changes.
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
	Since    time.Time         `json:"since,omitzero"` // when the cluster connected or disconnected
	Region   string            `json:"region,omitempty"`
	Zone     string            `json:"zone,omitempty"`
	Labels   map[string]string `json:"labels,omitempty"`
	Problems int               `json:"problems,omitempty"`
}
