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
	// Who made the change. Omitted if authentication was disabled.
	By string `json:"by,omitempty"`
	// The `message` parameter of the write. Unlike `by`, it is not verified.
	Message string        `json:"message,omitempty"`
	Path    intent.Path   `json:"path"`
	Effect  intent.Effect `json:"effect" jsonschema:"enum=created,enum=updated,enum=deleted"`
	// The metadata and the document's spec before the change, if the object existed. To roll back to this version,
	// specify its resourceVersion.
	Before *Object `json:"before,omitempty"`
	After  *Object `json:"after,omitempty"` // the metadata and the document's spec after the change, if the object still exists

	// The differences between `before` and `after`, if the object was replaced. `omitObjects` keeps them.
	Fields []FieldChange `json:"fields,omitempty"`
	Agent  []AgentEvent  `json:"agent,omitempty"` // what a change to the agent record or the join request at `path` did
	// What the rollout at `path` did. An object's history includes the steps of the rollouts that delivered it.
	Rollout *RolloutUpdate `json:"rollout,omitempty"`
	// The access that the deadline at `path` has ended. A service's history includes the deadlines of its clients.
	Ended *EndedAccess `json:"ended,omitempty"`
}

// EndedAccess lists the clients whose `until` has passed.
type EndedAccess struct {
	Until   time.Time     `json:"until"`
	Clients []intent.Path `json:"clients"` // limited to those that the request covers, and that the caller may read
}

// FieldChange is one difference between two versions of an object.
type FieldChange struct {
	// The path to the field, such as `[spec, clients, frontend, allow]`. Clients, routes and long-form rules are
	// identified by their names, and other rules by their text.
	Field []string `json:"field"`
	// A field is `set`, `changed` or `unset`. A client, a route or a rule is `added` or `removed`,
	// and their list may be `reordered`.
	Effect FieldEffect `json:"effect"`

	// The old value. Omitted if the field was not set, if a list was reordered, or if the value is large and the
	// request omits objects. An entry of a list is always a map.
	Before any `json:"before,omitempty"`
	After  any `json:"after,omitempty"` // the new value, in the same form as `before`
}

// FieldEffect says how a field has changed.
type FieldEffect string

// The effects on a field.
const (
	FieldSet      FieldEffect = "set"
	FieldChanged  FieldEffect = "changed"
	FieldUnset    FieldEffect = "unset"
	EntryAdded    FieldEffect = "added" // a client, a route or a rule
	EntryRemoved  FieldEffect = "removed"
	ListReordered FieldEffect = "reordered"
)

// AgentEvent says what a change to a cluster's agent record, or to a join request, did.
type AgentEvent string

// The events of an agent record or a join request.
const (
	AgentRevoked     AgentEvent = "revoked"     // the agent's certificates were revoked
	AgentTokenIssued AgentEvent = "tokenIssued" // a join token was created
	AgentAdmitted    AgentEvent = "admitted"    // an agent has used a token, or an admin has approved its key
	AgentAccepted    AgentEvent = "accepted"    // an admin has accepted the update that the agent had paused
	AgentDenied      AgentEvent = "denied"      // an admin has denied the agent's join request
)

// RolloutUpdate describes what a rollout did at one revision.
type RolloutUpdate struct {
	Phase  waves.Phase `json:"phase"`
	Reason string      `json:"reason,omitempty"` // why the rollout was paused, rolled back or superseded at this revision

	PreviousPhase waves.Phase `json:"previousPhase,omitempty"` // set if the revision has changed an existing rollout's phase

	// The clusters that the rollout reached or reverted. Omitted if the caller may read only some of the rollout's
	// objects.
	Clusters   []string `json:"clusters,omitempty"`
	Wave       int      `json:"wave,omitempty"`     // the first wave of these clusters, or 0 if there are none
	IsRollback bool     `json:"rollback,omitempty"` // whether the change was reverted on these clusters
}

// BundleRevision is a revision at which a cluster's bundle changed.
type BundleRevision struct {
	Revision intent.Revision `json:"revision"` // the revision at which the bundle or another of the cluster's objects changed
	At       time.Time       `json:"at"`
	Hash     string          `json:"hash"`    // the ETag of the bundle's JSON representation from this revision on
	Objects  int             `json:"objects"` // number of objects in the bundle at that revision
}
