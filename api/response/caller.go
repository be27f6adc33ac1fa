package response

import (
	"time"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// Caller describes the identity and roles of a request's sender.
type Caller struct {
	Name      string       `json:"name,omitempty"` // "" if the hub does not authenticate callers
	Groups    []string     `json:"groups,omitempty"`
	Roles     []CallerRole `json:"roles"`
	ExpiresAt time.Time    `json:"expiresAt,omitzero"` // when the credential expires
}

// CallerRole is a role that the caller has, for a project or a cluster.
type CallerRole struct {
	Role    v1.Role `json:"role"`
	Project string  `json:"project,omitempty"`
	Cluster string  `json:"cluster,omitempty"`
}
