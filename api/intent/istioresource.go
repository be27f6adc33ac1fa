package intent

import (
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// IstioResourceSpec is an Istio object that is delivered unchanged to the selected clusters.
type IstioResourceSpec struct {
	Clusters ClusterSelector     `json:"clusters"`
	Resource v1.KubernetesObject `json:"resource"`
}

// Normalize implements [Spec].
func (r *IstioResourceSpec) Normalize() { r.Resource.Normalize() }

// Validate implements [Spec].
func (r *IstioResourceSpec) Validate(v *field.Violations) {
	at := v.In("clusters")
	validateClusterRefs(at.In("clusters"), r.Clusters.Clusters)
	r.Clusters.Selector.Validate(at.In("selector"))
	if len(r.Clusters.Clusters) == 0 && r.Clusters.Selector == nil {
		at.Add("selects no clusters: specify clusters, a selector, or both")
	}
	r.Resource.Validate(v.In("resource"))
}
