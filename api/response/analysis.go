package response

import "github.com/meshwright/meshwright/api/intent"

// Analysis holds the findings of Istio's analyzers for a set of clusters.
type Analysis struct {
	Revision intent.Revision `json:"revision"`
	FindingList
}

// FindingList is a list of findings.
type FindingList struct {
	Findings []Finding `json:"findings"`
	LeftOut  int       `json:"leftOut,omitempty"` // number of clusters that were not analyzed

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`
}

// Finding is an analyzer's message about one object.
type Finding struct {
	Level     string      `json:"level"`
	Code      string      `json:"code"`
	Kind      string      `json:"kind"`
	Namespace string      `json:"namespace"`
	Name      string      `json:"name"`
	Message   string      `json:"message"`
	Intent    intent.Path `json:"intent,omitempty"`
	Clusters  []string    `json:"clusters,omitempty"` // the clusters that have the finding, or ClusterGroup names
}
