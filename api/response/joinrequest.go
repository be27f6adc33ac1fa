package response

import "time"

// JoinRequest is a request from an agent that the hub refuses until an admin approves it.
type JoinRequest struct {
	Cluster     string    `json:"cluster"` // provider/cluster
	Key         string    `json:"key"`     // fingerprint of the agent's key, which also appears in the agent's log
	Reason      string    `json:"reason"`  // why the hub refuses the agent
	Address     string    `json:"address"`
	Since       time.Time `json:"since"`
	SharedToken string    `json:"sharedToken,omitempty"` // the shared token's ID
	NameTaken   bool      `json:"nameTaken,omitempty"`   // the request uses a shared token with the name of a registered cluster
	Denied      bool      `json:"denied,omitempty"`
}

// JoinRequests is a list of join requests, ordered by cluster.
type JoinRequests struct {
	Requests []JoinRequest `json:"requests"` // at most one page; denied requests come last
	Total    int           `json:"total"`
}

// ExpectedAgent identifies an agent that an admin expects to request approval.
type ExpectedAgent struct {
	Cluster string `json:"cluster"` // provider/cluster
	Key     string `json:"key"`     // fingerprint of the agent's key
}

// Approvals is the result of approving a list of expected agents. Each expected agent is in exactly one of the
// first four lists.
type Approvals struct {
	Approved        []ExpectedAgent `json:"approved,omitempty"`
	AlreadyApproved []ExpectedAgent `json:"alreadyApproved,omitempty"`
	Missing         []ExpectedAgent `json:"missing,omitempty"` // the agents that have no join request
	Refused         []RefusedAgent  `json:"refused,omitempty"`

	// Mismatches are the waiting requests that have an expected name or an expected key, but not the pair.
	Mismatches []JoinRequest `json:"mismatches,omitempty"`
	// Unlisted is the number of waiting requests that have neither an expected name nor an expected key.
	Unlisted int      `json:"unlisted,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
}

// RefusedAgent is an expected agent whose join request the hub did not approve.
type RefusedAgent struct {
	ExpectedAgent
	Message string `json:"message"`
}
