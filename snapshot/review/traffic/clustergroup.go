package traffic

import (
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
)

// clusterGroups assigns names to cluster lists that are too long to spell out in a response.
type clusterGroups struct {
	fleet     *fleet
	groups    []response.ClusterGroup
	known     int                 // the number of groups that the response already had
	byMembers map[string][]string // the results of shorten, by space-separated clusters
	byClasses map[string][]string // the results of ofClasses, by a text of the classes
}

// newClusterGroups returns a clusterGroups for a response that already contains the groups in known.
func newClusterGroups(f *fleet, known []response.ClusterGroup) *clusterGroups {
	return &clusterGroups{
		fleet:     f,
		groups:    slices.Clone(known),
		known:     len(known),
		byMembers: map[string][]string{},
		byClasses: map[string][]string{},
	}
}

// shorten returns clusters, which must be sorted, in natural order if the list is short. Otherwise it returns
// the name of a group for them. The group's labels come from the last State that contains all of the clusters.
func (g *clusterGroups) shorten(clusters []string) []string {
	if len(clusters) <= response.MaxNamedClusters {
		return natural.Sorted(clusters)
	}
	key := strings.Join(clusters, " ")
	if g.byMembers[key] == nil {
		paths := make([]intent.Path, len(clusters))
		for i, name := range clusters {
			provider, cluster, _ := strings.Cut(name, "/")
			paths[i] = intent.ClusterPath(provider, cluster)
		}
		slices.Sort(paths)
		st := g.fleet.states[len(g.fleet.states)-1]
		if st != g.fleet.states[0] && slices.Contains(st.RecordsOf(paths), nil) {
			st = g.fleet.states[0]
		}
		g.byMembers[key] = topology.NameClusters(st, &g.groups, paths)
	}
	return g.byMembers[key]
}

// ofClasses is like shorten, for the clusters in classes. The classes may overlap.
func (g *clusterGroups) ofClasses(classes []classRef) []string {
	texts := make([]string, len(classes))
	for i, class := range classes {
		texts[i] = strconv.Itoa(class.division.id) + ":" + class.representative
	}
	key := strings.Join(sorted.Unique(texts), " ")

	if g.byClasses[key] == nil {
		clusters := []string{}
		for _, class := range classes {
			members := class.division.members[class.representative]
			if members == nil {
				clusters = append(clusters, class.representative)
			}
			for _, member := range members {
				clusters = append(clusters, member.ClusterName())
			}
		}
		slices.Sort(clusters)
		g.byClasses[key] = g.shorten(slices.Compact(clusters))
	}
	return g.byClasses[key]
}

// usedIn returns the new groups that texts name or describe, sorted by name. The unused groups were created for
// sentences that turned out to be identical before and after a change.
func (g *clusterGroups) usedIn(texts []string) (used []response.ClusterGroup) {
	for _, group := range g.groups[g.known:] {
		mentionsGroup := func(text string) bool { return text == group.Name || strings.Contains(text, group.Description) }
		if slices.ContainsFunc(texts, mentionsGroup) {
			used = append(used, group)
		}
	}
	slices.SortFunc(used, func(a, b response.ClusterGroup) int { return natural.Compare(a.Name, b.Name) })
	return used
}

// graphTexts returns the cluster names and sentences in graph that may mention a group.
func graphTexts(graph *response.Traffic) (texts []string) {
	for _, node := range graph.Nodes {
		texts = append(texts, node.Clusters...)
	}
	for _, call := range graph.Calls {
		for i := range call.Ways {
			texts = appendWayTexts(texts, &call.Ways[i])
		}
	}
	return texts
}

// appendWayTexts appends the callers' clusters, and the fields that [viewpoint.show] writes.
func appendWayTexts(texts []string, way *response.Way) []string {
	texts = append(texts, way.Clusters...)
	texts = append(texts, way.Summary...)
	for _, access := range way.Access {
		texts = append(texts, access.Clusters...)
	}
	return slices.AppendSeq(texts, serversOf(way))
}

// effectTexts is like graphTexts, for the fields that [AddEffects] sets.
func effectTexts(p *response.Preview) (texts []string) {
	for _, change := range p.Traffic {
		texts = append(texts, change.Clusters...)
		texts = append(texts, change.Now...)
		texts = append(texts, change.Before...)
		texts = append(texts, change.Text)
	}
	for _, drain := range p.Drains {
		texts = append(texts, drain.Clusters...)
		texts = append(texts, drain.Text)
	}
	return append(texts, p.Notes...)
}

// A viewpoint names clusters from the perspective of the callers on one cluster, in terms that are true for all
// equivalent clusters.
type viewpoint struct {
	*clusterGroups
	caller string        // the callers' cluster; "" if they don't run on a cluster
	class  []intent.Path // the clusters that caller represents
}

// seenFrom returns the viewpoint of a representative in d.
func (g *clusterGroups) seenFrom(d *division, caller string) viewpoint {
	return viewpoint{g, caller, d.members[caller]}
}

// name returns the names of servers, both as in a [response.Share] and as text. earlier lists the servers that
// the callers prefer. A group includes the earlier servers, because "the rest of the fleet" is the same group
// for callers in every region, whereas "the fleet without my region" is not.
func (v viewpoint) name(servers []string, earlier ...[]string) (names []string, words string) {
	own := slices.Index(servers, v.caller)
	if len(servers) <= response.MaxNamedClusters || (own >= 0 && len(servers) == response.MaxNamedClusters+1) {
		names = natural.Sorted(servers)
		if own >= 0 {
			names[slices.Index(names, v.caller)] = response.OwnCluster
		}
		return names, listClusters(nil, names)
	}

	all := sorted.Unique(slices.Concat(append(slices.Clip(earlier), servers)...))
	if len(v.class) > 1 { // the group contains either all equivalent clusters or none
		i, hasCaller := slices.BinarySearch(all, v.caller)
		switch hasPeers := contains(all, v.class[1].ClusterName()); {
		case hasPeers && !hasCaller:
			all = slices.Insert(all, i, v.caller)
		case hasCaller && !hasPeers:
			all = slices.Delete(all, i, i+1)
		}
	}

	names = v.shorten(all)
	count := len(servers)
	if own >= 0 && !contains(all, v.caller) {
		words = "its own cluster and "
		count--
	}
	if len(all) > count {
		words += "the rest of "
	}
	words += listClusters(v.groups, names)
	if own >= 0 {
		names = append([]string{response.OwnCluster}, names...)
	}
	return names, words
}

// words is like name, but returns only the words.
func (v viewpoint) words(servers []string, earlier ...[]string) string {
	_, words := v.name(servers, earlier...)
	return words
}

// show returns a copy of w with clusters named from v's perspective.
func (v viewpoint) show(w response.Way) *response.Way {
	w.Summary = append(summarize(&w, v), unevaluatedWords(w.NotEvaluated)...)
	w.Access = slices.Clone(w.Access)
	w.Routes = slices.Clone(w.Routes)
	for i := range w.Access {
		w.Access[i].Clusters, _ = v.name(w.Access[i].Clusters)
	}
	for i := range w.Routes {
		w.Routes[i].Shares = slices.Clone(w.Routes[i].Shares)
		for j, share := range w.Routes[i].Shares {
			shown := [][]string{}
			for k, together := range share.Clusters {
				if names, _ := v.name(together, share.Clusters[:k]...); len(names) > 0 {
					shown = append(shown, names)
				}
			}
			w.Routes[i].Shares[j].Clusters = shown
		}
	}
	return &w
}
