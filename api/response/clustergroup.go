package response

import "slices"

// A ClusterGroup stands for several clusters that have identical results in a response. The response uses the
// group's name in place of a cluster name, and lists the group's clusters only once.
type ClusterGroup struct {
	Name     string   `json:"name"`     // such as "300 clusters with tier=shop"; unique within the response
	Clusters []string `json:"clusters"` // provider/cluster, sorted
}

// MaxNamedClusters is the maximum number of clusters with identical results that a response lists individually,
// rather than as a [ClusterGroup].
const MaxNamedClusters = 3

// ExpandClusters returns names with each [ClusterGroup] name replaced by the clusters in that group.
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
