package state

import (
	"encoding/json"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// selectsWorkloads reports whether the resource has a workload selector.
func selectsWorkloads(o *v1.KubernetesObject) bool {
	var spec struct {
		WorkloadSelector *struct {
			Labels map[string]string `json:"labels"`
		} `json:"workloadSelector"`
	}
	if json.Unmarshal(o.Spec, &spec) != nil {
		return false
	}
	return spec.WorkloadSelector != nil && len(spec.WorkloadSelector.Labels) > 0
}

// NetworkingAPI is the API group of Istio's routing objects.
const NetworkingAPI = "networking.istio.io"

// IsNamespaceSidecar reports whether the resource is a Sidecar for all
// workloads of its namespace.
func IsNamespaceSidecar(o *v1.KubernetesObject) bool {
	return o.Group() == NetworkingAPI && o.Kind == "Sidecar" && !selectsWorkloads(o)
}
