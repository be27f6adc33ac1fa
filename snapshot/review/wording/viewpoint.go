package wording

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
)

// A Viewpoint names clusters from the perspective of the callers on one cluster, in terms that are true for all
// equivalent clusters.
type Viewpoint struct {
	*clusterclass.Names
	Caller string        // the callers' cluster; "" if they don't run on a cluster
	class  []intent.Path // the clusters that caller represents
}

// ViewpointOf returns the viewpoint of a representative in d.
func ViewpointOf(g *clusterclass.Names, d *clusterclass.Division, caller string) Viewpoint {
	return Viewpoint{g, caller, d.Members[caller]}
}

// name returns the names of servers, both as in a [response.Share] and as text. earlier lists the servers that
// the callers prefer. A group includes the earlier servers, because "the rest of the fleet" is the same group
// for callers in every region, whereas "the fleet without my region" is not.
func (v Viewpoint) name(servers []string, earlier ...[]string) (names []string, words string) {
	own := slices.Index(servers, v.Caller)
	if len(servers) <= response.MaxNamedClusters || (own >= 0 && len(servers) == response.MaxNamedClusters+1) {
		names = natural.Sorted(servers)
		if own >= 0 {
			names[slices.Index(names, v.Caller)] = response.OwnCluster
		}
		return names, ListClusters(nil, names)
	}

	all := sorted.Unique(slices.Concat(append(slices.Clip(earlier), servers)...))
	if len(v.class) > 1 { // the group contains either all equivalent clusters or none
		i, hasCaller := slices.BinarySearch(all, v.Caller)
		switch hasPeers := sorted.Contains(all, v.class[1].ClusterName()); {
		case hasPeers && !hasCaller:
			all = slices.Insert(all, i, v.Caller)
		case hasCaller && !hasPeers:
			all = slices.Delete(all, i, i+1)
		}
	}

	names = v.Shorten(all)
	count := len(servers)
	if own >= 0 && !sorted.Contains(all, v.Caller) {
		words = "its own cluster and "
		count--
	}
	if len(all) > count {
		words += "the rest of "
	}
	words += ListClusters(v.Groups, names)
	if own >= 0 {
		names = append([]string{response.OwnCluster}, names...)
	}
	return names, words
}

// Words is like name, but returns only the words.
func (v Viewpoint) Words(servers []string, earlier ...[]string) string {
	_, words := v.name(servers, earlier...)
	return words
}
