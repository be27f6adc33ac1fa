package intent

import (
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// JoinRequestsPath is the collection of all join requests.
const JoinRequestsPath Path = "/v2/join-requests"

// JoinRequestSpec is the request of an agent that gets a certificate only with an admin's
// approval. The path has the cluster, which need not exist, and the fingerprint of the agent's key.
type JoinRequestSpec struct {
	Reason      string    `json:"reason"`                // why the hub refuses the agent
	Address     string    `json:"address"`               // from which the request came
	SharedToken string    `json:"sharedToken,omitempty"` // its ID; "" if the agent has an old credential of the cluster
	ExpiresAt   time.Time `json:"expiresAt"`
	Denied      bool      `json:"denied,omitempty"`
}

func (*JoinRequestSpec) normalize() {}

func (*JoinRequestSpec) validate(*field.Violations) {}

// JoinRequestsOf returns the collection of a cluster's join requests.
func JoinRequestsOf(cluster Path) Path { return JoinRequestsPath + "/" + Path(cluster.ClusterName()) }

// JoinRequestPath returns the path of the join request of an agent whose key has a fingerprint.
func JoinRequestPath(cluster Path, key string) Path { return JoinRequestsOf(cluster) + "/" + Path(key) }

// RequestedCluster returns the cluster of the join request at p.
func (p Path) RequestedCluster() Path { return ClusterPath(p.Segment(2), p.Segment(3)) }
