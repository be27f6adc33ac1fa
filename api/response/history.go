package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// HistoryEntry is one change to one object. Before and After are set only for the kinds that users write.
type HistoryEntry struct {
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at"`
	By       string          `json:"by,omitempty"`
	Message  string          `json:"message,omitempty"` // free text from the author, which the hub does not verify
	Path     intent.Path     `json:"path"`
	Effect   intent.Effect   `json:"effect"`
	Before   *Object         `json:"before,omitempty"`
	After    *Object         `json:"after,omitempty"`

	Rollout *RolloutUpdate `json:"rollout,omitempty"` // set if Path is a rollout
}

// RolloutUpdate describes what a rollout did at one revision.
type RolloutUpdate struct {
	Phase  waves.Phase `json:"phase"`
	Reason string      `json:"reason,omitempty"` // set if the revision has changed the rollout's reason

	// Clusters were assigned the change at this revision or, if IsRollback is set, the configuration without it. They
	// are omitted, like Reason, for a caller who may read only some of the rollout's objects.
	Clusters   []string `json:"clusters,omitempty"`
	Wave       int      `json:"wave,omitempty"` // the first wave of these clusters, or 0 if there are none
	IsRollback bool     `json:"rollback,omitempty"`
}

// BundleRevision is a revision at which a cluster's bundle changed.
type BundleRevision struct {
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at"`
	Hash     string          `json:"hash"`    // the ETag of the JSON bundle
	Objects  int             `json:"objects"` // number of objects in the bundle at that revision
}
