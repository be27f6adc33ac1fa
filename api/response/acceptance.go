package response

import "github.com/meshwright/meshwright/api/intent"

// Acceptance names the clusters for which an admin has accepted the store's timeline.
type Acceptance struct {
	Timeline      string          `json:"timeline"`
	Revision      intent.Revision `json:"revision"`
	Clusters      []string        `json:"clusters"` // provider/cluster, or the name of a ClusterGroup
	ClusterGroups []ClusterGroup  `json:"clusterGroups,omitempty"`
}
