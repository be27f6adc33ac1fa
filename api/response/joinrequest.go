package response

import (
	"time"

	"github.com/meshwright/meshwright/api/warning"
)

// JoinRequest is a request from an agent that the hub refuses until an admin approves it.
type JoinRequest struct {
	Cluster     string    `json:"cluster"` // the cluster, as provider/cluster
	Key         string    `json:"key"`     // fingerprint of the agent's key, which also appears in the agent's log
	Reason      string    `json:"reason"`  // why the hub refuses the agent
	Address     string    `json:"address"` // the address from which the request came
	Since       time.Time `json:"since"`
	SharedToken string    `json:"sharedToken,omitempty"` // the ID of the shared token that the agent used
	// Whether the agent used a shared token with the name of a cluster that is already registered.
	NameTaken bool `json:"nameTaken,omitempty"`
	Denied    bool `json:"denied,omitempty"`
	// Whether the agent's certificate was revoked, for example because its machine was replaced.
	Revoked bool `json:"revoked,omitempty"`
}

// JoinRequests is a list of join requests, ordered by cluster.
type JoinRequests struct {
	Items []JoinRequest `json:"items"` // at most one page; denied requests come last
	Total int           `json:"total"`
}

// ExpectedAgent identifies an agent that an admin expects to request approval.
type ExpectedAgent struct {
	// The cluster, as provider/cluster. A request may omit the default provider.
	Cluster string `json:"cluster"`
	// The fingerprint of the agent's key, from the agent's log.
	Key string `json:"key" jsonschema:"pattern=^[0-9a-fA-F]{32}$"`
}

// Approvals is the result of approving a list of expected agents. Each expected agent is in exactly one of the
// first four lists.
type Approvals struct {
	Approved        []ExpectedAgent `json:"approved,omitempty"`
	AlreadyApproved []ExpectedAgent `json:"alreadyApproved,omitempty"`
	Missing         []ExpectedAgent `json:"missing,omitempty"` // the agents that have no join request
	Refused         []RefusedAgent  `json:"refused,omitempty"` // the expected agents whose requests the hub did not approve

	// The waiting requests that have an expected name or an expected key, but not the pair. They may come from an
	// attacker.
	Mismatches []JoinRequest     `json:"mismatches,omitempty"`
	Unlisted   int               `json:"unlisted,omitempty"` // the number of waiting requests that have neither an expected name nor an expected key
	Warnings   []warning.Warning `json:"warnings,omitempty"`
}

// RefusedAgent is an expected agent whose join request the hub did not approve.
type RefusedAgent struct {
	ExpectedAgent
	Message string `json:"message"`
}
