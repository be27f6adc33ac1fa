package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// ApplySetState summarizes an apply set's status.
type ApplySetState string

// Valid values of [ApplySetState]. An apply set has the first state that applies.
const (
	SetRolledBack  ApplySetState = "RolledBack"  // the rollout of the last apply was aborted, or is being aborted
	SetPaused      ApplySetState = "Paused"      // a rollout of the documents waits for someone to resume or abort it
	SetRollingOut  ApplySetState = "RollingOut"  // a rollout is delivering the documents
	SetDrifted     ApplySetState = "Drifted"     // documents were changed by other means
	SetFailed      ApplySetState = "Failed"      // a cluster has rejected objects, or they could not be generated
	SetDegraded    ApplySetState = "Degraded"    // a connected cluster is degraded
	SetProgressing ApplySetState = "Progressing" // a connected cluster is not ready, or no cluster has the documents yet
	SetReady       ApplySetState = "Ready"       // all connected clusters are ready, as defined by [IsReady]
)

// ApplySetList is the response to GET /v2/apply-sets.
type ApplySetList struct {
	Items []ApplySet `json:"items"` // ordered by name
}

// ApplySet is the status of an apply set. It covers only the documents that the caller may read.
type ApplySet struct {
	Name      string          `json:"name"`
	Revision  intent.Revision `json:"revision"` // the store's revision at the time of the response
	State     ApplySetState   `json:"state"`
	Message   string          `json:"message,omitempty"` // explains the state
	Documents int             `json:"documents"`

	LastApply *SetApply   `json:"lastApply,omitempty"` // nil if the documents were restored or labeled by other means
	Rollout   *SetRollout `json:"rollout,omitempty"`   // an active rollout of the documents, or the aborted rollout of the last apply

	Drifted          []DriftedDocument `json:"drifted"`
	PendingDeletions []intent.Path     `json:"pendingDeletions"` // pruned documents that are still in effect on some cluster

	Clusters  SetClusterCounts `json:"clusters"`
	Health    State            `json:"health"`    // the worst health among the connected clusters; Unknown if there are none
	Attention []SetCluster     `json:"attention"` // the first clusters that are not ready, connected clusters first
}

// SetApply is the last write that applied an apply set.
type SetApply struct {
	Revision       intent.Revision `json:"revision"`
	At             time.Time       `json:"at"`
	By             string          `json:"by,omitempty"`
	Message        string          `json:"message,omitempty"`
	IdempotencyKey string          `json:"idempotencyKey,omitempty"`
}

// SetRollout names a rollout of an apply set's documents.
type SetRollout struct {
	Name  string      `json:"name"`
	Phase waves.Phase `json:"phase"`
}

// DriftedDocument is a document that was changed by other means since its apply set was last applied.
type DriftedDocument struct {
	Path   intent.Path   `json:"path"`
	Effect intent.Effect `json:"effect"` // created, replaced or deleted
}

// SetClusterCounts counts the clusters that an apply set affects, or on which its pruned documents are in effect.
type SetClusterCounts struct {
	Total   int `json:"total"`
	InSync  int `json:"inSync"`
	Offline int `json:"offline"` // clusters that are not connected and not in sync

	NeedsAttention int `json:"needsAttention"` // clusters that are not ready; [ApplySet.Attention] lists the first
}

// SetCluster is the worst status that an apply set's documents have on one cluster.
type SetCluster struct {
	Cluster   string      `json:"cluster"`  // provider/cluster
	Document  intent.Path `json:"document"` // a document that is not ready on the cluster
	Sync      Condition   `json:"sync"`
	Health    Condition   `json:"health"`
	IsOffline bool        `json:"offline,omitempty"`
}
