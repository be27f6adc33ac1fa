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
