package state

import (
	"encoding/json"
	"iter"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// selectsWorkloads reports whether the resource is only for some workloads of
// its namespace.
func selectsWorkloads(o *intent.KubernetesObject) bool {
	var spec struct {
		WorkloadSelector *struct {
			Labels map[string]string `json:"labels"`
		} `json:"workloadSelector"`
	}
	return json.Unmarshal(o.Spec, &spec) == nil && spec.WorkloadSelector != nil && len(spec.WorkloadSelector.Labels) > 0
}

const networkingAPI = "networking.istio.io"

// checkSidecarScope requires that a namespace has at most one Sidecar without a
// workloadSelector on each cluster. Istio does not define the behavior of two.
func (tx *txn) checkSidecarScope(o *intent.Object, v *field.Violations) {
	spec := o.Spec.(*intent.IstioResourceSpec)
	namespace := tx.next.ResourceNamespace(o)
	if !isNamespaceSidecar(&spec.Resource) {
		return
	}
	for group := range tx.next.SidecarScopeGroups(namespace) {
		for _, choice := range clusterChoices(group) {
			if cluster := firstCommon(tx.next.SelectClusters(spec.Clusters), tx.next.SelectClusters(choice)); cluster != "" {
				v.In("spec").In("resource").In("spec").Add(
					"a Sidecar without workloadSelector for namespace %s on cluster %s is made by %s, which asks for sidecarScope: give this one a workloadSelector, or take sidecarScope out there",
					namespace, cluster.ClusterName(), group.Path)
				return
			}
		}
	}
}

// competingSidecars yields the Istio resources that may conflict with the
// Sidecar of a group.
func (tx *txn) competingSidecars(group *intent.Object) iter.Seq[*intent.Object] {
	spec := group.Spec.(*intent.GroupSpec)
	if !spec.SidecarScope {
		return func(func(*intent.Object) bool) {}
	}
	return tx.next.ResourcesIn(networkingAPI, "Sidecar", spec.Namespace)
}

// isNamespaceSidecar reports whether the resource is a Sidecar for all
// workloads of its namespace.
func isNamespaceSidecar(o *intent.KubernetesObject) bool {
	return o.Group() == networkingAPI && o.Kind == "Sidecar" && !selectsWorkloads(o)
}
