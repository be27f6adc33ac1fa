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

	Fields  []FieldChange  `json:"fields,omitempty"`  // set if an object of a kind that users write was replaced
	Agent   []AgentEvent   `json:"agent,omitempty"`   // set if Path is an agent record
	Rollout *RolloutUpdate `json:"rollout,omitempty"` // set if Path is a rollout
}

// FieldChange is one difference between two versions of an object.
type FieldChange struct {
	// Field is the path to the field, such as [spec clients frontend allow]. Clients, routes and access points are
	// identified by their names, and the rules of an allow list by their text.
	Field  []string    `json:"field"`
	Effect FieldEffect `json:"effect"`

	// Before and After are JSON values. They are nil if the field was not set, if the effect is [ListReordered], or
	// if the value is large and the request omits objects. An entry of a list is always a map.
	Before any `json:"before,omitempty"`
	After  any `json:"after,omitempty"`
}

// FieldEffect says how a field has changed.
type FieldEffect string

// The effects on a field.
const (
	FieldSet      FieldEffect = "set"
	FieldChanged  FieldEffect = "changed"
	FieldUnset    FieldEffect = "unset"
	EntryAdded    FieldEffect = "added" // a client, a route, an access point or a rule
	EntryRemoved  FieldEffect = "removed"
	ListReordered FieldEffect = "reordered"
)

// AgentEvent says what a change to a cluster's agent record did.
type AgentEvent string

// The events of an agent record.
const (
	AgentRevoked     AgentEvent = "revoked"     // the agent's certificates were revoked
	AgentTokenIssued AgentEvent = "tokenIssued" // a join token was created
	AgentAdmitted    AgentEvent = "admitted"    // an agent has used a token, or an admin has approved its key
	AgentAccepted    AgentEvent = "accepted"    // an admin has accepted the update that the agent had paused
)

// RolloutUpdate describes what a rollout did at one revision.
type RolloutUpdate struct {
	Phase  waves.Phase `json:"phase"`
	Reason string      `json:"reason,omitempty"` // set if the revision has changed the rollout's reason

	PreviousPhase waves.Phase `json:"previousPhase,omitempty"` // set if the revision has changed an existing rollout's phase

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
