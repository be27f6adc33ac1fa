package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// ClusterStatus compares a cluster's current configuration with what the cluster has reported.
type ClusterStatus struct {
	Cluster  string          `json:"cluster"` // provider/cluster
	Sync     Condition       `json:"sync"`
	Health   Condition       `json:"health"`
	Revision intent.Revision `json:"revision"` // when the cluster's configuration last changed
	Delivery v1.Delivery     `json:"delivery"`
	XDSStatus
	Installer     *InstallerStatus `json:"installer,omitempty"`     // nil if no installer has reported
	Agent         *AgentStatus     `json:"agent,omitempty"`         // nil if no agent has reported
	JoinRequests  []JoinRequest    `json:"joinRequests,omitempty"`  // from agents that the hub refuses
	IgnoredFields []string         `json:"ignoredFields,omitempty"` // fields that the installer sent but was not allowed to change
	Lag           Lag              `json:"lag"`
	Pending       *PendingChanges  `json:"pending,omitempty"` // nil if the cluster has acknowledged its current configuration
	Problems      []IntentProblem  `json:"problems"`
	Warnings      []IntentProblem  `json:"warnings"`           // about the intents that affect the cluster
	Findings      []ClusterFinding `json:"findings,omitempty"` // about the cluster's facts, if it has an agent
	SilentMembers []string         `json:"silentMembers,omitempty"`
	DNSNames      []DNSName        `json:"dnsNames,omitempty"` // external names that point to the cluster
}

// Lag is how far a cluster is behind its current configuration.
type Lag struct {
	Types          int             `json:"types"`                    // number of resource types whose current version is not acknowledged
	OldestRevision intent.Revision `json:"oldestRevision,omitempty"` // revision of the oldest unacknowledged version
}

// PendingChanges are the differences between a cluster's last acknowledged configuration and its current
// configuration.
type PendingChanges struct {
	AcknowledgedRevision intent.Revision `json:"acknowledgedRevision"` // 0 if the cluster has not acknowledged any revision
	Message              string          `json:"message,omitempty"`    // why the changes are unknown

	Intents         []intent.Path  `json:"intents,omitempty"`      // intents whose objects differ, in path order; a service also stands for its children
	Calls           []CallChange   `json:"calls,omitempty"`        // changes to calls from and to the cluster
	HasTooManyCalls bool           `json:"tooManyCalls,omitempty"` // there are too many changes to list, so Calls is empty
	ClusterGroups   []ClusterGroup `json:"clusterGroups,omitempty"`
}

// InstallerStatus is the last report from a cluster's installer, or from the agent acting as its installer.
type InstallerStatus struct {
	State    State                 `json:"state"` // InSync, Rejected, or Pending if the bundle has changed since or objects are pending
	Revision intent.Revision       `json:"revision"`
	At       time.Time             `json:"at"`
	Failed   int                   `json:"failed"`            // number of objects that failed
	Objects  []intent.FailedObject `json:"objects"`           // the first of the failed objects
	Repairs  []intent.Repair       `json:"repairs,omitempty"` // repairs in the last day, newest first
	Error    string                `json:"error,omitempty"`   // why the agent currently can't apply any object
}

// AgentStatus is the last report of a cluster's agent.
type AgentStatus struct {
	intent.AgentReport
	Revision intent.Revision `json:"revision"` // revision of the configuration that the report describes
	At       time.Time       `json:"at"`
}
