package state

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// clustersByLabel returns the clusters that match a selector. It looks up the
// clusters with one of the labels, then filters them by the others.
func (s *State) clustersByLabel(sel *v1.Selector) []intent.Path {
	if sel == nil || len(sel.MatchLabels) == 0 {
		return nil
	}
	first := slices.Sorted(maps.Keys(sel.MatchLabels))[0]
	var out []intent.Path
	for p := range s.Lookup(ByLabel, first+"="+sel.MatchLabels[first]) {
		if len(sel.MatchLabels) == 1 || sel.Matches(s.Get(p).Metadata.Labels) {
			out = append(out, p)
		}
	}
	return out
}

// LabeledClusters returns the provider's clusters that have label with an empty value, in path order.
func (s *State) LabeledClusters(provider, label string) []intent.Path {
	return slices.DeleteFunc(slices.Collect(s.Lookup(ByLabel, label+"=")), func(p intent.Path) bool { return p.Segment(2) != provider })
}

// ClusterSelectors returns all cluster selectors in o.
func ClusterSelectors(o *intent.Object) []intent.ClusterSelector {
	switch spec := o.Spec.(type) {
	case *intent.GroupSpec:
		out := make([]intent.ClusterSelector, len(spec.Placements))
		for i, p := range spec.Placements {
			out[i] = p.ClusterSelector()
		}
		return out
	case *intent.IstioResourceSpec:
		return []intent.ClusterSelector{spec.Clusters}
	}
	return nil
}
