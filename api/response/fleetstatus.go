package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
)

// FleetStatus is the status of all clusters.
type FleetStatus struct {
	Member         string              `json:"member"`        // the address of the responding node, as shown in the list of members
	Revision       intent.Revision     `json:"revision"`      // the store's revision
	BuiltRevision  intent.Revision     `json:"builtRevision"` // the latest revision for which all configuration has been built
	Objects        map[intent.Kind]int `json:"objects"`       // the number of objects of each kind
	Clusters       FleetTotals         `json:"clusters"`
	NeedsAttention []ListedCluster     `json:"needsAttention"` // the first clusters that need attention, sorted by severity and then by name
	ClusterGroups  []ClusterGroup      `json:"clusterGroups,omitempty"`
	HubStatus
	// The services whose calls keep failing in the projects that the caller may read: the outages first, and then by name.
	FailingServices []FailingService `json:"failingServices,omitempty"`
	// The active rollouts that the caller may read, oldest first, in the same form as in the list of rollouts.
	Rollouts []Rollout `json:"rollouts,omitempty"`
	// Whether the caller may not read all projects, so that `failingServices` and `rollouts` may be incomplete.
	IsFiltered bool `json:"filtered,omitempty"`
	// The last few istiods that the hub has turned away because they dialed a host that belongs to no cluster. Anyone
	// who can reach the xDS port can cause an entry, so the entries change no cluster's state.
	Refusals []Refusal `json:"refusals,omitempty"`
	// What must be done before it causes a failure, such as upgrading agents or renewing certificates.
	Warnings []warning.Warning `json:"warnings,omitempty"`
	// The state of the responding node's readiness notifications to each configured orchestrator.
	Orchestrators []OrchestratorStatus `json:"orchestrators,omitempty"`
}

// HubStatus says whether the responding node may lack a part of the status.
type HubStatus struct {
	SilentMembers []string `json:"silentMembers,omitempty"` // members that did not respond, so their clusters' status may be incomplete
	// Set if the node can't reach a leader, with the time of its last contact. The node then accepts no writes or reports,
	// so the whole status may be out of date.
	CutOff string `json:"cutOff,omitempty"`
}

// Hub returns h, for the types that embed it.
func (h HubStatus) Hub() HubStatus { return h }

// FailingService is a service whose calls keep failing, according to the proxies of one project.
type FailingService struct {
	Service string `json:"service"` // project/group/service; the name of an external service starts with its kind
	Project string `json:"project"` // the project whose pods fail to make or serve the calls, which may be a client's
	// Whether calls have an outage in at least half of the callers' or the servers' clusters, which is worth a page.
	IsOutage bool            `json:"outage"`
	Callers  FailingClusters `json:"callers"` // the clusters on which the project has placed a client
	Servers  FailingClusters `json:"servers"` // the clusters on which the project runs the service
	Cluster  string          `json:"cluster"` // a cluster whose diagnosis lists the failures, as provider/cluster
	// The checks whose findings in the serving clusters explain the failures, if the project owns the cause.
	Checks []string `json:"checks,omitempty"`
}

// FailingClusters counts the clusters at one end of a service's calls.
type FailingClusters struct {
	Outage    int `json:"outage"`    // the number of clusters in which the service can't be reached, or doesn't respond
	Warning   int `json:"warning"`   // the number of clusters with only other lasting failures, such as denied requests
	Reporting int `json:"reporting"` // the number of clusters that report failed calls now, including the failing ones
}

// FleetTotals counts clusters.
type FleetTotals struct {
	Total        int `json:"total"`
	Connected    int `json:"connected"`
	Disconnected int `json:"disconnected"`
	NeverSeen    int `json:"neverSeen"`
	Behind       int `json:"behind"`       // the number of clusters that lag behind, regardless of their state
	WithProblems int `json:"withProblems"` // the number of clusters on which a problem fails an intent
	// The number of clusters whose configuration this node has not built yet, because the node has just started or the
	// clusters are new. They are not counted in `behind` or `withProblems`.
	Unknown int `json:"unknown"`
	// The number of clusters that are Degraded, are not InSync, or have problems. Clusters that are planned, retired or
	// only waiting for their first istiod are not counted.
	NeedsAttention   int `json:"needsAttention"`
	WaitingForIstiod int `json:"waitingForIstiod,omitempty"` // the number of clusters whose agent has not had an istiod yet

	Sync   Tally `json:"sync"`   // the number of clusters in each sync state
	Health Tally `json:"health"` // the number of clusters in each health state
}

// ListedCluster is a cluster that needs attention, or a group of clusters with identical status. For a group,
// Lag is the largest lag.
type ListedCluster struct {
	Cluster  string    `json:"cluster"` // the cluster, as provider/cluster, or the name of an entry in `clusterGroups`
	Sync     Condition `json:"sync"`
	Health   Condition `json:"health"`
	Problems int       `json:"problems,omitempty"` // the number of problems that fail an intent on the cluster, or on each cluster of a group
	Lag      Lag       `json:"lag"`                // for a group of clusters, the largest lag of any cluster in the group
}

// OrchestratorStatus says whether an orchestrator has received a node's latest event.
type OrchestratorStatus struct {
	Name string `json:"name"` // the URL of the orchestrator, or of the registration at EMCO
	// The last event that the node reported. Omitted until the node is ready.
	Event    string    `json:"event,omitempty" jsonschema:"enum=ready,enum=stopping"`
	Taken    bool      `json:"taken"`              // the orchestrator has received the event
	Attempts int       `json:"attempts,omitempty"` // number of attempts to send the event
	At       time.Time `json:"at,omitzero"`        // time of the last attempt
	Error    string    `json:"error,omitempty"`    // error from the last attempt
}

// FleetEvent is an event in the fleet status stream. The first event lists all clusters, and later events list
// only changes.
type FleetEvent struct {
	Revision intent.Revision `json:"revision"` // the revision of the store
	// Whether this event lists all clusters. If so, any cluster that is not listed no longer exists.
	All      bool           `json:"all,omitempty"`
	Clusters []FleetCluster `json:"clusters"`          // the clusters whose state has changed
	Removed  []string       `json:"removed,omitempty"` // the clusters that no longer exist, as provider/cluster
	HubStatus
}

// FleetCluster is one cluster in a [FleetEvent].
type FleetCluster struct {
	Cluster string    `json:"cluster"` // the cluster, as provider/cluster
	Sync    Condition `json:"sync"`
	Health  Condition `json:"health"`
	Since   time.Time `json:"since,omitzero"` // when the cluster connected or disconnected

	// Whether `since` is only the time of a disconnected cluster's last stored update, as in the cluster's status.
	IsSinceEstimated bool `json:"sinceEstimated,omitempty"`

	Region   string            `json:"region,omitempty"`
	Zone     string            `json:"zone,omitempty"`
	Labels   map[string]string `json:"labels,omitempty"`
	Problems int               `json:"problems,omitempty"` // the number of problems that fail an intent or an external generator
}
