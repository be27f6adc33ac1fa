package response

import "github.com/meshwright/meshwright/api/intent"

// Acceptance names the clusters for which an admin has accepted the store's timeline.
type Acceptance struct {
	// The timeline that was accepted. Creating a store, restoring into a different store, and recovering a store each
	// start a new timeline.
	Timeline      string          `json:"timeline"`
	Revision      intent.Revision `json:"revision"`
	Clusters      []string        `json:"clusters"` // each as provider/cluster, or as the name of an entry in `clusterGroups`
	ClusterGroups []ClusterGroup  `json:"clusterGroups,omitempty"`
}
