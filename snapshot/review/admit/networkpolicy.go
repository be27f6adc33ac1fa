package admit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/resource"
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

// The attributes that only a NetworkPolicy tests. A label's attribute ends with the label's key.
const (
	transportKey    = "connection.protocol"
	podLabelPrefix  = "source.pod.labels/"
	namespacePrefix = "source.namespace.labels/"

	// podNamespaceKey is absent unless the caller is a pod in the same cluster.
	podNamespaceKey = namespacePrefix + corev1.LabelMetadataName
)

// A Network holds the connections that the NetworkPolicies of some pods admit.
type Network struct{ terms []term }

// NewNetwork reads the NetworkPolicies among policies. Unless one of them restricts ingress, all connections are admitted.
func NewNetwork(policies []Object) Network {
	var n Network
	isRestricted := false
	for _, o := range OfType(policies, resource.NetworkPolicy) {
		spec := NetworkPolicyOf(o)
		if !LimitsDirection(spec, networkingv1.PolicyTypeIngress) {
			continue
		}
		isRestricted = true
		for _, rule := range spec.Ingress {
			for _, peers := range peerTerms(rule.From, o.Namespace) {
				for _, ports := range portTerms(rule.Ports) {
					n.terms = append(n.terms, peers.with(ports...))
				}
			}
		}
	}
	if !isRestricted {
		n.terms = []term{{}}
	}
	return n
}

// A Peer is a caller as a NetworkPolicy sees it.
type Peer struct {
	IsPod     bool              // in the cluster of the called pods
	Namespace string            // of the pod; "" stands for a namespace that no policy names
	Labels    map[string]string // all labels of the pod
	CIDRs     []string          // it may connect from each of these ranges; its address is unknown if there are none
}

// Admits reports whether a peer may connect to a port of the pods. The result is [Maybe] if that depends on its address.
func (n Network) Admits(from Peer, protocol corev1.Protocol, port int) Truth {
	attributes := Attributes{transportKey: {string(protocol)}}
	if from.IsPod {
		attributes[podNamespaceKey] = []string{cmp.Or(from.Namespace, unknownName)}
		for key, value := range from.Labels {
			attributes[podLabelPrefix+key] = []string{value}
		}
	}
	if len(from.CIDRs) > 0 {
		attributes[sourceIPKey] = from.CIDRs
	}
	return n.judge(attributes, port)
}

// judge reports whether n admits a connection. Only an address or an assumption can be unknown, and other attributes are absent.
func (n Network) judge(attributes Attributes, port int) Truth {
	admits := Never
	ports := []string{strconv.Itoa(port)}
	for _, t := range n.terms {
		isMatch := Always
		for _, c := range t {
			values, isKnown := attributes[c.attribute]
			switch {
			case c.attribute == portKey:
				isMatch = min(isMatch, TruthOf(c.holds(ports)))
			case !isKnown && (isAddress(c.attribute) || strings.HasPrefix(c.attribute, assumptionPrefix)):
				isMatch = min(isMatch, Maybe)
			default:
				isMatch = min(isMatch, TruthOf(c.holds(values)))
			}
		}
		admits = max(admits, isMatch)
	}
	return admits
}

// peerTerms returns the callers that a rule of a NetworkPolicy in namespace admits.
func peerTerms(peers []networkingv1.NetworkPolicyPeer, namespace string) (terms []term) {
	if len(peers) == 0 {
		return []term{{}}
	}
	for _, peer := range peers {
		var t term
		switch {
		case peer.IPBlock != nil:
			t = t.withValues(sourceIPKey, []string{peer.IPBlock.CIDR}, peer.IPBlock.Except)
		case peer.NamespaceSelector == nil:
			t = term{has(podNamespaceKey, namespace)}
		default:
			t = selectorTerm(namespacePrefix, peer.NamespaceSelector).with(has(podNamespaceKey, "*"))
		}
		terms = append(terms, t.with(selectorTerm(podLabelPrefix, peer.PodSelector)...))
	}
	return terms
}

// selectorTerm returns the conditions of a selector, which may be nil. prefix turns the key of a label into its attribute.
func selectorTerm(prefix string, selector *metav1.LabelSelector) (t term) {
	if selector == nil {
		return nil
	}
	for _, key := range sorted.Keys(selector.MatchLabels) {
		t = append(t, has(prefix+key, selector.MatchLabels[key]))
	}
	for _, e := range selector.MatchExpressions {
		c := has(prefix+e.Key, e.Values...)
		if len(e.Values) == 0 {
			c.patterns = []string{"*", ""}
		}
		c.isNegated = e.Operator == metav1.LabelSelectorOpNotIn || e.Operator == metav1.LabelSelectorOpDoesNotExist
		t = append(t, c)
	}
	return t
}

// portTerms returns the ports that a rule of a NetworkPolicy opens.
func portTerms(ports []networkingv1.NetworkPolicyPort) (terms []term) {
	if len(ports) == 0 {
		return []term{{}}
	}
	for _, p := range ports {
		t := term{has(transportKey, string(*cmp.Or(p.Protocol, new(corev1.ProtocolTCP))))}
		switch {
		case p.Port == nil:
		case p.Port.Type == intstr.String:
			t = append(t, assume("the port is named "+p.Port.StrVal))
		default:
			t = append(t, has(portKey, fmt.Sprint(p.Port.IntVal, "-", *cmp.Or(p.EndPort, &p.Port.IntVal))))
		}
		terms = append(terms, t)
	}
	return terms
}
