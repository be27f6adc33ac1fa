package response

import "time"

// JoinRequest is the request of an agent that the hub refuses unless an admin approves it.
type JoinRequest struct {
	Cluster     string    `json:"cluster"` // provider/cluster
	Key         string    `json:"key"`     // the fingerprint of the agent's key, which its log shows too
	Reason      string    `json:"reason"`  // why the hub refuses the agent
	Address     string    `json:"address"`
	Since       time.Time `json:"since"`
	SharedToken string    `json:"sharedToken,omitempty"` // its ID
	NameTaken   bool      `json:"nameTaken,omitempty"`   // it has a shared token, and the name of a registered cluster
	Denied      bool      `json:"denied,omitempty"`
}

// JoinRequests is a list of join requests, ordered by cluster.
type JoinRequests struct {
	Requests []JoinRequest `json:"requests"` // at most one page; the denied ones come last
	Total    int           `json:"total"`
}
