package admit

import (
	"cmp"
	"encoding/json"
	"iter"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// NetworkPolicyOf returns the spec of a NetworkPolicy.
func NetworkPolicyOf(o Object) networkingv1.NetworkPolicySpec {
	var policy networkingv1.NetworkPolicy
	text, _ := o.Spec.(*structpb.Struct).MarshalJSON() // it was decoded from JSON
	_ = json.Unmarshal(text, &policy)                  // its fields were checked when it was written
	return policy.Spec
}

// RestrictsPods reports whether the NetworkPolicies among policies restrict ingress, and have no rule that opens port to all pods.
func RestrictsPods(policies []Object, port int) bool {
	isRestricted := false
	for _, spec := range ingressPolicies(policies) {
		isRestricted = true
		if slices.ContainsFunc(spec.Ingress, func(r networkingv1.NetworkPolicyIngressRule) bool { return admitsEveryPod(&r, port) }) {
			return false
		}
	}
	return isRestricted
}

// ingressPolicies yields the namespace and the spec of each NetworkPolicy among policies that restricts ingress.
func ingressPolicies(policies []Object) iter.Seq2[string, networkingv1.NetworkPolicySpec] {
	return func(yield func(string, networkingv1.NetworkPolicySpec) bool) {
		for _, o := range policies {
			if o.Type.ID != resource.NetworkPolicy {
				continue
			}
			if spec := NetworkPolicyOf(o); LimitsDirection(spec, networkingv1.PolicyTypeIngress) && !yield(o.Namespace, spec) {
				return
			}
		}
	}
}

// admitsEveryPod reports whether rule lets all pods of the cluster connect to port.
func admitsEveryPod(rule *networkingv1.NetworkPolicyIngressRule, port int) bool {
	isEveryPod := func(peer networkingv1.NetworkPolicyPeer) bool {
		return peer.NamespaceSelector != nil && peer.NamespaceSelector.Size()+peer.PodSelector.Size() == 0
	}
	hasPort := func(p networkingv1.NetworkPolicyPort) bool {
		if p.Port == nil {
			return true
		}
		last := int(*cmp.Or(p.EndPort, &p.Port.IntVal))
		return p.Port.Type == intstr.Int && p.Port.IntValue() <= port && port <= last
	}

	coversPods := len(rule.From) == 0 || slices.ContainsFunc(rule.From, isEveryPod)
	coversPort := len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, hasPort)
	return coversPods && coversPort
}

// LimitsEgress reports whether a NetworkPolicy restricts the connections that its pods open.
func LimitsEgress(o Object) bool {
	return LimitsDirection(NetworkPolicyOf(o), networkingv1.PolicyTypeEgress)
}

// LimitsDirection reports whether a NetworkPolicy applies to direction, given Kubernetes' default for policyTypes.
func LimitsDirection(spec networkingv1.NetworkPolicySpec, direction networkingv1.PolicyType) bool {
	if len(spec.PolicyTypes) == 0 {
		return direction == networkingv1.PolicyTypeIngress || len(spec.Egress) > 0
	}
	return slices.Contains(spec.PolicyTypes, direction)
}
