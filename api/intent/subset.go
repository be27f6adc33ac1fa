package intent

import (
	"maps"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// A Subset selects the instances of a service that receive a share of the calls, by version, by cluster, or
// both. The zero value selects all instances.
type Subset struct {
	Version *v1.Version `json:"version,omitempty"`
	Cluster string      `json:"cluster,omitempty"` // provider/cluster, OtherClusters or OtherClustersFirst
}

// These values of [Subset.Cluster] stand for several clusters. They can't collide with cluster names, which
// always contain a slash.
const (
	OtherClusters      = "remote"   // all clusters except the caller's
	OtherClustersFirst = "failback" // like OtherClusters, but falls back to the caller's cluster if they all fail
)

// Equal reports whether two subsets select the same instances.
func (s Subset) Equal(other Subset) bool {
	if s.Version == nil || other.Version == nil {
		return s == other
	}
	return s.Cluster == other.Cluster && maps.Equal(s.Version.Labels, other.Version.Labels)
}

// SubsetsOf returns the subsets that a route refers to. The result may contain duplicates.
func SubsetsOf(r *v1.RouteSpec) (out []Subset) {
	for _, s := range r.Split {
		out = append(out, Subset{s.Version, s.Cluster})
	}
	if r.Mirror != nil {
		out = append(out, Subset{Version: r.Mirror.Version})
	}
	return out
}
