package traffictest

import (
	"slices"

	k8slabels "k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// DeliveredPolicies returns the policies of a snapshot that decide about a call with a valid token.
func DeliveredPolicies(s *snapshot.Snapshot) (policies []admit.Object) {
	types := []resource.TypeID{resource.AuthorizationPolicy, resource.PeerAuthentication, resource.NetworkPolicy}
	for o := range s.Objects() {
		if slices.Contains(types, o.Type.ID) {
			config := &resource.Config{Type: o.Type, Namespace: o.Namespace, Name: o.Name, Annotations: o.Annotations, Spec: Must(o.Spec())}
			policies = append(policies, admit.Object{Config: config})
		}
	}
	return policies
}

// PoliciesAtPods returns those of policies that select the pods in namespace with labels. It omits the policies for waypoints.
func PoliciesAtPods(policies []admit.Object, namespace string, labels map[string]string) []admit.Object {
	return slices.DeleteFunc(slices.Clone(policies), func(o admit.Object) bool {
		selector := admit.SelectorOf(o)
		if o.Type.ID == resource.NetworkPolicy {
			selector = admit.NetworkPolicyOf(o).PodSelector.MatchLabels
		}
		return o.Namespace != namespace || admit.HasTargets(o) || !k8slabels.SelectorFromSet(selector).Matches(k8slabels.Set(labels))
	})
}
