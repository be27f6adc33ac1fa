package clusterclass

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

// Names assigns names to cluster lists that are too long to spell out in a response.
type Names struct {
	fleet     *Fleet
	Groups    []response.ClusterGroup
	known     int                 // the number of groups that the response already had
	byMembers map[string][]string // the results of Shorten, by space-separated clusters
	byClasses map[string][]string // the results of OfClasses, by a text of the classes
}

// NewNames returns the Names for a response that already contains the groups in known.
func NewNames(f *Fleet, known []response.ClusterGroup) *Names {
	return &Names{
		fleet:     f,
		Groups:    slices.Clone(known),
		known:     len(known),
		byMembers: map[string][]string{},
		byClasses: map[string][]string{},
	}
}

// Shorten returns clusters, which must be sorted, in natural order if the list is short. Otherwise it returns
// the name of a group for them. The group's labels come from the last State that contains all of the clusters.
func (g *Names) Shorten(clusters []string) []string {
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
		st := g.fleet.States[len(g.fleet.States)-1]
		if st != g.fleet.States[0] && slices.Contains(st.RecordsOf(paths), nil) {
			st = g.fleet.States[0]
		}
		g.byMembers[key] = topology.NameClusters(st, &g.Groups, paths)
	}
	return g.byMembers[key]
}

// OfClasses is like [Names.Shorten], for the clusters in classes. The classes may overlap.
func (g *Names) OfClasses(classes []Ref) []string {
	texts := make([]string, len(classes))
	for i, class := range classes {
		texts[i] = strconv.Itoa(class.Division.ID) + ":" + class.Representative
	}
	key := strings.Join(sorted.Unique(texts), " ")

	if g.byClasses[key] == nil {
		clusters := []string{}
		for _, class := range classes {
			members := class.Division.Members[class.Representative]
			if members == nil {
				clusters = append(clusters, class.Representative)
			}
			for _, member := range members {
				clusters = append(clusters, member.ClusterName())
			}
		}
		slices.Sort(clusters)
		g.byClasses[key] = g.Shorten(slices.Compact(clusters))
	}
	return g.byClasses[key]
}

// UsedIn returns the new groups that texts name or describe, sorted by name. The unused groups were created for
// sentences that turned out to be identical before and after a change.
func (g *Names) UsedIn(texts []string) (used []response.ClusterGroup) {
	for _, group := range g.Groups[g.known:] {
		mentionsGroup := func(text string) bool { return text == group.Name || strings.Contains(text, group.Description) }
		if slices.ContainsFunc(texts, mentionsGroup) {
			used = append(used, group)
		}
	}
	slices.SortFunc(used, func(a, b response.ClusterGroup) int { return natural.Compare(a.Name, b.Name) })
	return used
}
