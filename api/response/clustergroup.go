package response

import (
	"slices"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/intent"
)

// A ClusterGroup stands for several clusters that have identical results in a response. The response uses the
// group's name in place of a cluster name, and lists the group's clusters only once.
type ClusterGroup struct {
	// The name that other fields use for the group. It is unique within the response, and is never a cluster's name.
	// It is a label selector, such as `tier=shop`, if the selector matches exactly these clusters. Otherwise it ends
	// with a number, as in `tier=shop#1` or `group#1`.
	Name string `json:"name"`
	// The text to show, such as "300 clusters with tier=shop". It is also unique within the response.
	Description string   `json:"description"`
	Clusters    []string `json:"clusters"` // the group's clusters, each as provider/cluster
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

// DescribeClusters is like [intent.FormatClusters], but prints the description of each name that is in groups.
func DescribeClusters(groups []ClusterGroup, names ...string) string {
	words := slices.Clone(names)
	for i, name := range names {
		if j := slices.IndexFunc(groups, func(g ClusterGroup) bool { return g.Name == name }); j >= 0 {
			words[i] = groups[j].Description
		}
	}
	return intent.FormatClusters(words...)
}

// AbbreviateClusters is like [intent.FormatClusters], but only counts the names after the first [MaxNamedClusters].
func AbbreviateClusters(names []string) string {
	return abbrev.WithMore(intent.FormatClusters(names[:min(len(names), MaxNamedClusters)]...), len(names)-MaxNamedClusters)
}
