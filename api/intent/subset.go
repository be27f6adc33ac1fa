package intent

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent/routing"
)

// A Subset selects the instances of a service for a share of the calls: those of a version, of a
// cluster, or of a version on a cluster. The zero value selects all.
type Subset struct {
	Version *routing.Version `json:"version,omitempty"`
	Cluster string           `json:"cluster,omitempty"` // provider/cluster, or OtherClusters
}

// OtherClusters stands in a [Subset] for all clusters but that of the caller. No cluster has a name
// without a slash.
const OtherClusters = "others"

// Equal reports whether two subsets select the same instances.
func (s Subset) Equal(other Subset) bool {
	if s.Version == nil || other.Version == nil {
		return s == other
	}
	return s.Cluster == other.Cluster && maps.Equal(s.Version.Labels, other.Version.Labels)
}

// Subsets returns the subsets that callers may ask for because of the rule, some of them repeatedly.
// With hasWeights, callers divide each share between their own cluster and the others.
func (r *RoutingRuleSpec) Subsets(hasWeights bool) (out []Subset) {
	add := func(s Subset) {
		if s != (Subset{}) {
			out = append(out, s)
		}
		if s.Cluster == "" && hasWeights {
			out = append(out, Subset{s.Version, OtherClusters})
		}
	}
	add(Subset{})
	for _, s := range r.Split {
		add(Subset{s.Version, s.Cluster})
	}
	if r.Mirror != nil {
		add(Subset{Version: r.Mirror.Version})
	}
	return out
}

// CanRetainPort reports whether a port that the service no longer has leads to a port of the pods that it
// still offers, so that calls to it gain no access. That is known only for stated target ports.
func (s *ServiceSpec) CanRetainPort(former ServicePort) bool {
	ports := s.AllPorts()
	return !slices.ContainsFunc(ports, func(p ServicePort) bool { return p.TargetPort == 0 || p.Port == former.Port }) &&
		slices.ContainsFunc(ports, func(p ServicePort) bool { return p.TargetPort == former.TargetPort && p.Protocol == former.Protocol })
}
