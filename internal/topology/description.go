package topology

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
)

// DescribeClusters returns a short description of clusters, which must be distinct and in path order. It names
// up to three clusters, and describes larger sets by the labels that the user chose:
//
//	shop-1, shop-2
//	300 clusters with tier=shop
//	298 clusters with tier=shop (not shop-1, shop-2)
//	75 clusters with tier=shop in region north
//	40 of the 300 clusters with tier=shop (shop-1 and others)
//	center and 300 clusters with tier=shop
//
// Disjoint lists always have different descriptions.
func DescribeClusters(s *state.State, clusters []intent.Path) string {
	if len(clusters) <= response.MaxNamedClusters {
		return intent.FormatClusters(sortedNames(clusters)...)
	}
	selector, matching := narrowestSelector(s, commonLabels(s, clusters))
	return describeSelection(s, clusters, selector, matching)
}

// DescribeClusterNames is like [DescribeClusters] for names of the form provider/cluster, in any order. If it
// lists the names, it keeps their order.
func DescribeClusterNames(s *state.State, names []string) string {
	if len(names) <= response.MaxNamedClusters {
		return intent.FormatClusters(names...)
	}
	return DescribeClusters(s, intent.ClusterPaths(names))
}

// describeSelection describes many clusters, given the result of [narrowestSelector]. It may modify matching.
func describeSelection(s *state.State, clusters []intent.Path, selector string, matching []intent.Path) string {
	switch others := len(matching) - len(clusters); {
	case selector == "":
		most, rest := splitByLabel(s, clusters)
		isRestDescribable := len(rest) <= response.MaxNamedClusters || len(commonLabels(s, rest)) > 0
		// No selector matches quarantined or retired clusters, even if all of them have the same label.
		if len(most) > response.MaxNamedClusters && len(rest) > 0 && isRestDescribable {
			return DescribeClusters(s, rest) + " and " + DescribeClusters(s, most)
		}
		return fmt.Sprintf("%d clusters (%s and others)", len(clusters), slices.MinFunc(clusters, natural.Compare).ShortClusterName())
	case others == 0:
		return fmt.Sprintf("%d clusters with %s", len(clusters), selector)
	case others <= response.MaxNamedClusters:
		missing := slices.DeleteFunc(matching, func(p intent.Path) bool { return sorted.Contains(clusters, p) })
		return fmt.Sprintf("%d clusters with %s (not %s)", len(clusters), selector, intent.FormatClusters(sortedNames(missing)...))
	}
	if regions := regionsOf(s, clusters, matching); regions != "" {
		return fmt.Sprintf("%d clusters with %s in %s", len(clusters), selector, regions)
	}
	return fmt.Sprintf("%d of the %d clusters with %s (%s and others)",
		len(clusters), len(matching), selector, slices.MinFunc(clusters, natural.Compare).ShortClusterName())
}

// NameClusters returns the names under which a response lists clusters that have identical results. clusters
// must be in path order. Up to [response.MaxNamedClusters] clusters are listed by name. More are replaced by
// the name of a cluster group, which is added to groups if it is not already there.
func NameClusters(s *state.State, groups *[]response.ClusterGroup, clusters []intent.Path) []string {
	names := sortedNames(clusters)
	if len(clusters) <= response.MaxNamedClusters {
		return names
	}
	if i := slices.IndexFunc(*groups, func(g response.ClusterGroup) bool { return slices.Equal(g.Clusters, names) }); i >= 0 {
		return []string{(*groups)[i].Name}
	}
	isTaken := func(text string) bool {
		return slices.ContainsFunc(*groups, func(g response.ClusterGroup) bool { return g.Name == text || g.Description == text })
	}
	selector, matching := narrowestSelector(s, commonLabels(s, clusters))
	isExact := len(matching) == len(clusters) && strings.Contains(selector, "=") // a key alone could be a cluster's name
	description := describeSelection(s, clusters, selector, matching)
	group := response.ClusterGroup{Name: selector, Description: description, Clusters: names}
	for n := 1; (n == 1 && !isExact) || isTaken(group.Name); n++ {
		group.Name = fmt.Sprintf("%s#%d", cmp.Or(selector, "group"), n)
	}
	for n := 2; isTaken(group.Description); n++ {
		group.Description = fmt.Sprintf("%s, group %d", description, n)
	}
	*groups = append(*groups, group)
	return []string{group.Name}
}

// splitByLabel returns the clusters that have the most frequent of their [ownLabels], and the other clusters.
func splitByLabel(s *state.State, clusters []intent.Path) (most, rest []intent.Path) {
	having := map[[2]string][]intent.Path{}
	for _, o := range s.RecordsOf(clusters) {
		if o == nil {
			continue
		}
		for key, value := range ownLabels(o) {
			having[[2]string{key, value}] = append(having[[2]string{key, value}], o.Path)
		}
	}
	for members := range maps.Values(having) {
		if cmp.Or(cmp.Compare(len(members), len(most)), slices.Compare(most, members)) > 0 {
			most = members
		}
	}
	return most, slices.DeleteFunc(slices.Clone(clusters), func(p intent.Path) bool { return sorted.Contains(most, p) })
}

// ownLabels returns a copy of the labels that the user chose for a cluster. The label of its apply set only says how
// the record was written.
func ownLabels(cluster *intent.Object) map[string]string {
	labels := maps.Clone(cluster.Metadata.Labels)
	delete(labels, intent.SetLabel)
	return labels
}

// regionsOf describes clusters by region, if they are exactly the clusters from among that are in a few
// regions. Otherwise it returns "".
func regionsOf(s *state.State, clusters, among []intent.Path) string {
	var regions []string
	for _, o := range s.RecordsOf(clusters) {
		if region := o.ClusterSpec().Region; !slices.Contains(regions, region) {
			regions = append(regions, region)
			if region == "" || len(regions) > response.MaxNamedClusters {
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

// commonLabels returns the [ownLabels] that all the clusters have. A cluster that is not in s has no labels.
func commonLabels(s *state.State, clusters []intent.Path) map[string]string {
	var common map[string]string
	for i, o := range s.RecordsOf(clusters) {
		if o == nil {
			return nil
		}
		if i == 0 {
			common = ownLabels(o)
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
func narrowestSelector(s *state.State, labels map[string]string) (selector string, matching []intent.Path) {
	having := map[string][]intent.Path{}
	for key, value := range labels {
		having[key+"="+value] = slices.Collect(s.Lookup(state.ByLabel, key+"="+value))
	}
	var terms []string
	for i, label := range slices.SortedFunc(maps.Keys(having), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(having[a]), len(having[b])), cmp.Compare(a, b))
	}) {
		before := len(matching)
		if i == 0 {
			matching = having[label]
		} else {
			matching = slices.DeleteFunc(matching, func(p intent.Path) bool { return !sorted.Contains(having[label], p) })
		}
		if len(matching) != before {
			terms = append(terms, strings.TrimSuffix(label, "="))
		}
	}
	return strings.Join(terms, ","), matching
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
