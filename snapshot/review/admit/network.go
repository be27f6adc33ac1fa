package admit

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/meshwright/meshwright/internal/sorted"
)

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
	for namespace, spec := range ingressPolicies(policies) {
		isRestricted = true
		for _, rule := range spec.Ingress {
			for _, peers := range peerTerms(rule.From, namespace) {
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

// A Peer is a pod in the cluster of the called pods. Calls from elsewhere arrive from a gateway's pod.
type Peer struct {
	Namespace string            // "" stands for a namespace that no policy names
	Labels    map[string]string // all labels of the pod
	CIDRs     []string          // the caller is certain to be admitted by a rule that covers one of these ranges
}

// Admits reports whether a peer may connect to a port of the pods. The result is [Maybe] if that depends on its address.
func (n Network) Admits(from Peer, protocol corev1.Protocol, port int) Truth {
	attributes := Attributes{transportKey: {string(protocol)}, podNamespaceKey: {cmp.Or(from.Namespace, unknownName)}}
	for key, value := range from.Labels {
		attributes[podLabelPrefix+key] = []string{value}
	}
	admits := n.judge(attributes, port, true)
	if admits == Maybe && len(from.CIDRs) > 0 {
		attributes[sourceIPKey] = from.CIDRs
		admits = max(admits, n.judge(attributes, port, true))
	}
	return admits
}

// judge reports whether n admits a connection, which uses TCP by default. An attribute without an entry is unknown, except that a
// label is absent if hasAllLabels is true.
func (n Network) judge(attributes Attributes, port int, hasAllLabels bool) Truth {
	admits := Never
	ports := []string{strconv.Itoa(port)}
	for _, t := range n.terms {
		isMatch := Always
		for _, c := range t {
			values, isKnown := attributes[c.attribute]
			switch {
			case c.attribute == portKey:
				isMatch = min(isMatch, TruthOf(c.holds(ports)))
			case !isKnown && c.attribute == transportKey:
				isMatch = min(isMatch, TruthOf(c.holds(usualValues[transportKey][:1])))
			case !isKnown && (!hasAllLabels || isAddress(c.attribute) || strings.HasPrefix(c.attribute, assumptionPrefix)):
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
