package state

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
)

// DescribeClusters returns a short description of clusters, which must be distinct and in path order. It names
// up to three clusters, and describes larger sets by their common labels:
//
//	shop-1, shop-2
//	300 clusters with tier=shop
//	298 clusters with tier=shop (not shop-1, shop-2)
//	75 clusters with tier=shop in region north
//	40 of the 300 clusters with tier=shop (shop-1 and others)
//
// Disjoint lists always have different descriptions.
func (s *State) DescribeClusters(clusters []intent.Path) string {
	if len(clusters) <= response.MaxNamedClusters {
		return clusterNames(clusters)
	}
	selector, matching := s.narrowestSelector(s.commonLabels(clusters))
	switch others := len(matching) - len(clusters); {
	case selector == "":
		return fmt.Sprintf("%d clusters (%s and others)", len(clusters), slices.MinFunc(clusters, natural.Compare).ShortClusterName())
	case others == 0:
		return fmt.Sprintf("%d clusters with %s", len(clusters), selector)
	case others <= response.MaxNamedClusters:
		missing := slices.DeleteFunc(matching, func(p intent.Path) bool { return contains(clusters, p) })
		return fmt.Sprintf("%d clusters with %s (not %s)", len(clusters), selector, clusterNames(missing))
	}
	if regions := s.regionsOf(clusters, matching); regions != "" {
		return fmt.Sprintf("%d clusters with %s in %s", len(clusters), selector, regions)
	}
	return fmt.Sprintf("%d of the %d clusters with %s (%s and others)", len(clusters), len(matching), selector, slices.MinFunc(clusters, natural.Compare).ShortClusterName())
}

// NameClusters returns the names under which a response lists clusters that have identical results. clusters
// must be in path order. Up to [response.MaxNamedClusters] clusters are listed by name. More are replaced by
// the name of a cluster group, which is added to groups if it is not already there.
func (s *State) NameClusters(groups *[]response.ClusterGroup, clusters []intent.Path) []string {
	names := sortedNames(clusters)
	if len(clusters) <= response.MaxNamedClusters {
		return names
	}
	if i := slices.IndexFunc(*groups, func(g response.ClusterGroup) bool { return slices.Equal(g.Clusters, names) }); i >= 0 {
		return []string{(*groups)[i].Name}
	}
	description := s.DescribeClusters(clusters)
	name := description
	for n := 2; slices.ContainsFunc(*groups, func(g response.ClusterGroup) bool { return g.Name == name }); n++ {
		name = fmt.Sprintf("%s, group %d", description, n)
	}
	*groups = append(*groups, response.ClusterGroup{Name: name, Clusters: names})
	return []string{name}
}

// regionsOf describes clusters by region, if they are exactly the clusters from among that are in a few
// regions. Otherwise it returns "".
func (s *State) regionsOf(clusters, among []intent.Path) string {
	var regions []string
	for _, o := range s.RecordsOf(clusters) {
		if region := o.ClusterSpec().Region; !slices.Contains(regions, region) {
			if regions = append(regions, region); region == "" || len(regions) > response.MaxNamedClusters {
				return ""
			}
		}
	}
	count := 0
	for _, o := range s.RecordsOf(among) {
		if slices.Contains(regions, o.ClusterSpec().Region) {
			count++
		}
	}
	if count != len(clusters) {
		return ""
	}
	slices.Sort(regions)
	return "region " + strings.Join(regions, " or ")
}

// commonLabels returns the labels that all the clusters have. A cluster that is not in s has no labels.
func (s *State) commonLabels(clusters []intent.Path) map[string]string {
	var common map[string]string
	for i, o := range s.RecordsOf(clusters) {
		if o == nil {
			return nil
		}
		if i == 0 {
			common = maps.Clone(o.Metadata.Labels)
		}
		maps.DeleteFunc(common, func(key, value string) bool {
			own, has := o.Metadata.Labels[key]
			return !has || own != value
		})
		if len(common) == 0 {
			break
		}
	}
	return common
}

// narrowestSelector returns a label selector for the clusters that have all of labels, and the matching
// clusters. It omits labels that do not narrow the selection.
func (s *State) narrowestSelector(labels map[string]string) (selector string, matching []intent.Path) {
	having := map[string][]intent.Path{}
	for key, value := range labels {
		having[key+"="+value] = slices.Collect(s.Lookup(ByLabel, key+"="+value))
	}
	var terms []string
	for i, label := range slices.SortedFunc(maps.Keys(having), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(having[a]), len(having[b])), cmp.Compare(a, b))
	}) {
		before := len(matching)
		if i == 0 {
			matching = having[label]
		} else {
			matching = slices.DeleteFunc(matching, func(p intent.Path) bool { return !contains(having[label], p) })
		}
		if len(matching) != before {
			terms = append(terms, strings.TrimSuffix(label, "="))
		}
	}
	return strings.Join(terms, ","), matching
}

func clusterNames(clusters []intent.Path) string {
	return intent.FormatClusters(sortedNames(clusters)...)
}

// sortedNames returns the names of clusters in natural order.
func sortedNames(clusters []intent.Path) []string {
	names := make([]string, len(clusters))
	for i, p := range clusters {
		names[i] = p.ClusterName()
	}
	slices.SortFunc(names, natural.Compare)
	return names
}
