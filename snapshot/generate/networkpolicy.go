package generate

import (
	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addNetworkPolicy adds the policy that controls who may connect to pods without a sidecar.
func addNetworkPolicy(in *plan.ServerConfig, out output) {
	spec := networkingv1.NetworkPolicySpec{
		PodSelector: metav1.LabelSelector{MatchLabels: in.Pods.Labels},
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
	}
	for _, r := range in.NetworkPolicy.Rules {
		var rule networkingv1.NetworkPolicyIngressRule
		for _, peer := range r.Peers {
			rule.From = append(rule.From, networkPeer(peer))
		}
		for _, port := range r.Ports {
			rule.Ports = append(rule.Ports, networkingv1.NetworkPolicyPort{
				Protocol: new(corev1.Protocol(plan.TransportProtocol(port))), Port: new(intstr.FromInt32(int32(port.PodPort()))),
			})
		}
		spec.Ingress = append(spec.Ingress, rule)
	}
	policy := kubernetes.NewSpec(&networkingv1.NetworkPolicy{Spec: spec})
	if len(spec.Ingress) == 0 { // server-side apply would keep another tool's rules if the field were omitted
		policy.Fields["spec"].GetStructValue().Fields["ingress"] = structpb.NewListValue(&structpb.ListValue{})
	}
	out.add(resource.NetworkPolicy, in.Pods.Namespace, roleMain, policy, in.NetworkPolicy.Origins...)
}

func networkPeer(peer plan.Peer) networkingv1.NetworkPolicyPeer {
	switch {
	case peer.CIDR != "":
		return networkingv1.NetworkPolicyPeer{IPBlock: &networkingv1.IPBlock{CIDR: peer.CIDR}}
	case peer.Namespace == "":
		return networkingv1.NetworkPolicyPeer{NamespaceSelector: &metav1.LabelSelector{}}
	}
	return networkingv1.NetworkPolicyPeer{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: peer.Namespace}},
		PodSelector:       &metav1.LabelSelector{MatchLabels: peer.Labels},
	}
}
