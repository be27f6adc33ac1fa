package intent

import (
	"github.com/meshwright/meshwright/api/intent/field"
)

// IstioResourceSpec is an Istio object that is delivered unchanged to the selected clusters.
type IstioResourceSpec struct {
	Clusters ClusterSelector  `json:"clusters"`
	Resource KubernetesObject `json:"resource"`
}

func (r *IstioResourceSpec) normalize() { r.Resource.normalize() }

func (r *IstioResourceSpec) validate(v *field.Violations) {
	at := v.In("clusters")
	validateClusterRefs(at.In("clusters"), r.Clusters.Clusters)
	r.Clusters.Selector.validate(at.In("selector"))
	if len(r.Clusters.Clusters) == 0 && r.Clusters.Selector == nil {
		at.Add("selects no clusters: specify clusters, a selector, or both")
	}
	r.Resource.validate(v.In("resource"))
}
