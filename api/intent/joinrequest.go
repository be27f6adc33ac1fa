package intent

import (
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// JoinRequestsPath is the collection of all join requests.
const JoinRequestsPath Path = "/v2/join-requests"

// JoinRequestSpec is a request from an agent that needs an admin's approval to receive a certificate. The
// request's path contains the cluster, which need not exist, and the fingerprint of the agent's key.
type JoinRequestSpec struct {
	Reason      string    `json:"reason"`                // why the hub refuses the agent
	Address     string    `json:"address"`               // source address of the request
	SharedToken string    `json:"sharedToken,omitempty"` // the shared token's ID; "" if the agent presented an old credential for the cluster
	ExpiresAt   time.Time `json:"expiresAt"`
	Denied      bool      `json:"denied,omitempty"`
	Revoked     bool      `json:"revoked,omitempty"` // the agent's certificate was revoked
}

// Normalize implements [Spec].
func (*JoinRequestSpec) Normalize() {}

// Validate implements [Spec].
func (*JoinRequestSpec) Validate(*field.Violations) {}

// JoinRequestsOf returns the collection of a cluster's join requests.
func JoinRequestsOf(cluster Path) Path { return JoinRequestsPath + "/" + Path(cluster.ClusterName()) }

// JoinRequestPath returns the path of a join request for cluster. key is the fingerprint of the agent's key.
func JoinRequestPath(cluster Path, key string) Path { return JoinRequestsOf(cluster) + "/" + Path(key) }

// RequestedCluster returns the cluster of the join request at p.
func (p Path) RequestedCluster() Path { return ClusterPath(p.Segment(2), p.Segment(3)) }
