package admit

import (
	"cmp"
	"encoding/json"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// NetworkPolicyOf returns the spec of a NetworkPolicy.
func NetworkPolicyOf(o Object) networkingv1.NetworkPolicySpec {
	var policy networkingv1.NetworkPolicy
	text, _ := o.Spec.(*structpb.Struct).MarshalJSON() // it was decoded from JSON
	_ = json.Unmarshal(text, &policy)                  // its fields were checked when it was written
	return policy.Spec
}

// AdmitsEveryPod reports whether rule lets all pods of the cluster connect to port.
func AdmitsEveryPod(rule *networkingv1.NetworkPolicyIngressRule, port int) bool {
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
