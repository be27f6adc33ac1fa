package response

import "slices"

// A ClusterGroup stands for clusters of which an answer says the same. The answer has the
// group's name in the place of a cluster's, and lists the members once.
type ClusterGroup struct {
	Name     string   `json:"name"`     // such as "300 clusters with tier=shop"; unique in the answer
	Clusters []string `json:"clusters"` // provider/name, in order
}

// MaxNamedClusters is the number of equal clusters that an answer still names one by one.
const MaxNamedClusters = 3

// ExpandClusters returns a list of clusters from an answer, with the members in the place of each of its groups.
func ExpandClusters(names []string, groups []ClusterGroup) (clusters []string) {
	for _, name := range names {
		if i := slices.IndexFunc(groups, func(g ClusterGroup) bool { return g.Name == name }); i >= 0 {
			clusters = append(clusters, groups[i].Clusters...)
		} else {
			clusters = append(clusters, name)
		}
	}
	return clusters
}
