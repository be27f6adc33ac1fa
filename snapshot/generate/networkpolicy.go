package generate

import (
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addNetworkPolicies adds the policy that says who may connect to a serving workload
// without a sidecar, and to which ports. It does what [addAuthorizationPolicies] do for
// workloads with a sidecar, as far as the network can enforce it. It recognizes a
// client by its namespace and the label of its pods, if it runs on this cluster, and
// by its CIDRs.
//
// Without a mesh, authorization "open" accepts every pod of the cluster and the
// clients' CIDRs. Otherwise only declared clients may connect, and nobody if there
// are none. In a mesh, there is a policy only if the inbound limits who may call.
//
// A policy applies to the pods, and closes every port that it does not open. So it
// also opens the ports of other services of the same pods that have no policy of
// their own, to every pod of the cluster.
func addNetworkPolicies(p *servicePlan, out *output) {
	if !p.serves || !hasNetworkPolicy(p.set, p.inbound) {
		return
	}
	if p.spec.IsInMesh() {
		out.problem(p.inbound.Path, "NOT ENFORCED BY IDENTITY: with management.sidecarProxy no, no proxy authenticates callers. A NetworkPolicy in the cluster's bundle limits calls to the namespaces, pods and CIDRs of declared clients, by port only, if the network of the cluster enforces it")
	}
	spec := networkingv1.NetworkPolicySpec{
		PodSelector: podSelector(p.spec.AppLabel),
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
	}
	origins := []intent.Path{}
	var callers []networkClient
	for _, c := range p.clients {
		callers = append(callers, p.newNetworkClient(&c, out))
		origins = append(origins, c.path)
		for _, ap := range c.accessPoints {
			origins = append(origins, ap.path)
		}
	}
	if p.spec.Authorization == intent.AuthorizeOpen {
		callers = append([]networkClient{{peers: allPods(), allowed: p.ports}}, callers...)
	}
	for i := range callers {
		spec.Ingress = append(spec.Ingress, ingressRules(callers, i)...)
	}
	if g := p.clusterSpec.Gateway(intent.Ingress); g != nil && p.spec.ExternalSupport {
		// Clients outside the mesh call through it, and it authenticates them.
		pods := metav1.LabelSelector{MatchLabels: g.Selector}
		from := []networkingv1.NetworkPolicyPeer{{NamespaceSelector: namespaceSelector(g.Namespace), PodSelector: &pods}}
		spec.Ingress = append(spec.Ingress, networkingv1.NetworkPolicyIngressRule{From: from, Ports: policyPorts(p.ports, nil)})
	}
	others, ports := p.unprotectedPorts()
	if len(ports) > 0 {
		spec.Ingress = append(spec.Ingress, networkingv1.NetworkPolicyIngressRule{From: allPods(), Ports: ports})
		origins = append(origins, others...)
	}
	object := kubernetes.NewSpec(&networkingv1.NetworkPolicy{Spec: spec})
	out.configs = append(out.configs, p.newConfig(resource.NetworkPolicy, p.namespace, p.inbound.Path, roleMain, object, origins...))
}

// unprotectedPorts finds the inbounds that select the same pods and have no
// NetworkPolicy, and those of their ports that no NetworkPolicy protects.
func (p *servicePlan) unprotectedPorts() (others []intent.Path, ports []networkingv1.NetworkPolicyPort) {
	guarded := slices.Clone(p.ports)
	var theirs []intent.ServicePort
	for other := range p.set.InboundsWithSamePods(p.inbound) {
		switch {
		case !slices.Contains(p.set.ServerClusters(other), p.cluster.Path):
		case hasNetworkPolicy(p.set, other):
			guarded = append(guarded, other.Spec.(*intent.InboundSpec).AllPorts()...)
		default:
			theirs = append(theirs, other.Spec.(*intent.InboundSpec).AllPorts()...)
			others = append(others, other.Path)
		}
	}
	return others, policyPorts(theirs, guarded)
}

// hasNetworkPolicy reports whether an inbound has a NetworkPolicy on the clusters where it
// runs.
func hasNetworkPolicy(set *intent.Set, inbound *intent.Object) bool {
	spec := inbound.Spec.(*intent.InboundSpec)
	return !spec.HasSidecar() && (!spec.IsInMesh() || set.RestrictsCallers(inbound))
}

// allPods selects every pod of the cluster.
func allPods() []networkingv1.NetworkPolicyPeer {
	return []networkingv1.NetworkPolicyPeer{{NamespaceSelector: &metav1.LabelSelector{}}}
}

// networkClient is a client as a NetworkPolicy describes it.
type networkClient struct {
	peers   []networkingv1.NetworkPolicyPeer
	allowed []intent.ServicePort
	denied  []intent.ServicePort
}

func (p *servicePlan) newNetworkClient(c *client, out *output) networkClient {
	allow, deny := c.splitByAction()
	n := networkClient{allowed: p.ports}
	switch {
	case p.spec.Authorization == intent.AuthorizeOpen:
		deny = nil // access points have no effect, as with a sidecar
	case p.restrictsCallers() && p.set.RestrictsClient(p.set.Get(c.path)):
		n.allowed = nil
		for _, ap := range allow {
			n.allowed = append(n.allowed, p.allowedPorts(ap, out)...)
		}
	}
	for _, ap := range deny {
		n.denied = append(n.denied, p.deniedPorts(ap, out)...)
	}
	if c.runsHere && p.spec.Authorization != intent.AuthorizeOpen {
		pods := podSelector(c.spec.AppLabel)
		for _, ns := range c.namespaces {
			n.peers = append(n.peers, networkingv1.NetworkPolicyPeer{
				NamespaceSelector: namespaceSelector(ns), PodSelector: &pods,
			})
		}
	}
	for _, cidr := range sortedUnique(c.spec.CIDRs) {
		n.peers = append(n.peers, networkingv1.NetworkPolicyPeer{IPBlock: &networkingv1.IPBlock{CIDR: cidr}})
	}
	elsewhere := func(on intent.Path) bool { return !slices.Contains(p.set.ServerClusters(p.inbound), on) }
	if !p.spec.IsInMesh() && len(c.spec.CIDRs) == 0 && slices.ContainsFunc(c.clusters(), elsewhere) {
		out.problem(c.path, "it also calls from other clusters, and these calls are refused: without a mesh, only addresses identify them. List in cidrs where its calls come from")
	}
	return n
}

// allowedPorts returns the ports that an ALLOW access point opens. Only a proxy could
// check methods, paths and tokens. An access point with methods or paths opens the
// ports that it names, and none if it names none. One with users or conditions opens
// none.
func (p *servicePlan) allowedPorts(ap accessPoint, out *output) []intent.ServicePort {
	ports := p.namedPorts(ap, out)
	methods, paths := httpLimits(ap.spec)
	switch {
	case len(ap.spec.Users)+len(ap.spec.When) > 0:
		out.problem(ap.path, "users and when can't be checked without a sidecar, so this access point allows nothing")
		return nil
	case len(methods)+len(paths) == 0 && len(ap.spec.Ports) == 0:
		return p.ports
	case len(methods)+len(paths) == 0:
		return ports
	case len(ap.spec.Ports) == 0:
		out.problem(ap.path, "methods and paths can't be checked without a sidecar, so this access point allows nothing: give ports, or only * for url and access")
		return nil
	}
	out.problem(ap.path, "methods and paths can't be checked without a sidecar: every call is allowed on ports %s", describePorts(ports))
	return ports
}

// deniedPorts returns the ports that a DENY access point closes. It closes them for every
// call, even if it has methods, paths or users.
func (p *servicePlan) deniedPorts(ap accessPoint, out *output) []intent.ServicePort {
	ports := p.namedPorts(ap, out)
	if len(ap.spec.Ports) == 0 {
		ports = p.ports
	}
	methods, paths := httpLimits(ap.spec)
	if len(methods)+len(paths)+len(ap.spec.Users)+len(ap.spec.When) > 0 {
		out.problem(ap.path, "methods, paths, users and when can't be checked without a sidecar: every call is denied on ports %s", describePorts(ports))
	}
	return ports
}

// namedPorts returns the service's ports that an access point names, by the number of
// the service's port or the pods'.
func (p *servicePlan) namedPorts(ap accessPoint, out *output) []intent.ServicePort {
	var ports []intent.ServicePort
	for _, number := range ap.spec.Ports {
		before := len(ports)
		for _, port := range p.ports {
			if port.Port == number || targetPort(port) == number {
				ports = append(ports, port)
			}
		}
		if len(ports) == before {
			out.problem(ap.path, "the service has no port %d, so it has no effect here", number)
		}
	}
	return ports
}

// ingressRules returns the rules for the i-th caller: each of its peers may connect to its
// ports, except those that are denied to any caller with an overlapping peer. Rules
// can only allow, so a denied port must be missing from all of them.
func ingressRules(callers []networkClient, i int) []networkingv1.NetworkPolicyIngressRule {
	var rules []networkingv1.NetworkPolicyIngressRule
	for _, peer := range callers[i].peers {
		var denied []intent.ServicePort
		for _, other := range callers {
			if slices.ContainsFunc(other.peers, func(o networkingv1.NetworkPolicyPeer) bool { return peersOverlap(peer, o) }) {
				denied = append(denied, other.denied...)
			}
		}
		ports := policyPorts(callers[i].allowed, denied)
		last := len(rules) - 1
		switch {
		case len(ports) == 0: // a rule without ports would open every port
		case last >= 0 && reflect.DeepEqual(rules[last].Ports, ports):
			rules[last].From = append(rules[last].From, peer)
		default:
			rules = append(rules, networkingv1.NetworkPolicyIngressRule{From: []networkingv1.NetworkPolicyPeer{peer}, Ports: ports})
		}
	}
	return rules
}

// peersOverlap reports whether two peers may match the same caller.
func peersOverlap(a, b networkingv1.NetworkPolicyPeer) bool {
	if a.IPBlock == nil || b.IPBlock == nil {
		return reflect.DeepEqual(a, b)
	}
	one, err := netip.ParsePrefix(a.IPBlock.CIDR)
	other, err2 := netip.ParsePrefix(b.IPBlock.CIDR)
	return err == nil && err2 == nil && one.Overlaps(other)
}

// policyPorts returns the pods' ports of the service ports that are allowed and not
// denied, each once.
func policyPorts(allowed, denied []intent.ServicePort) []networkingv1.NetworkPolicyPort {
	key := func(p intent.ServicePort) string { return fmt.Sprintf("%s %05d", transportProtocol(p), targetPort(p)) }
	closed := map[string]bool{}
	for _, port := range denied {
		closed[key(port)] = true
	}
	open := slices.SortedFunc(slices.Values(allowed), func(a, b intent.ServicePort) int { return strings.Compare(key(a), key(b)) })
	var out []networkingv1.NetworkPolicyPort
	for _, port := range open {
		if !closed[key(port)] {
			closed[key(port)] = true
			out = append(out, networkingv1.NetworkPolicyPort{Protocol: new(transportProtocol(port)), Port: new(intstr.FromInt32(int32(targetPort(port))))})
		}
	}
	return out
}

// namespaceSelector selects a namespace by name, for which Kubernetes sets a label.
func namespaceSelector(name string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{"kubernetes.io/metadata.name": name}}
}

// podSelector selects the pods with an appLabel.
func podSelector(appLabel string) metav1.LabelSelector {
	key, value := intent.SplitLabel(appLabel)
	return metav1.LabelSelector{MatchLabels: map[string]string{key: value}}
}

// sidecarlessWarnings finds settings that have no effect without a sidecar, and clients
// for which every address is accepted.
func sidecarlessWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	spec := inbound.Spec.(*intent.InboundSpec)
	if spec.HasSidecar() {
		return nil
	}
	var out []resource.Problem
	warn := func(p intent.Path, format string, args ...any) {
		out = append(out, resource.NewProblem(p, format, args...))
	}
	if !spec.IsInMesh() {
		if spec.TrafficPolicy != nil {
			warn(inbound.Path, "trafficPolicy has no effect without the mesh's proxies")
		}
		if spec.GlobalName != "" {
			warn(inbound.Path, "globalName has no effect without a mesh: clients call the service as %s.%s", spec.ServiceName, set.Namespace(inbound.Path))
		}
		if spec.Management != nil && spec.Management.SidecarProxy == "yes" {
			warn(inbound.Path, "management.sidecarProxy has no effect without a mesh")
		}
	}
	for client := range set.List(intent.KindClient, inbound.Path) {
		for _, cidr := range client.Spec.(*intent.ClientSpec).CIDRs {
			if prefix, err := netip.ParsePrefix(cidr); err == nil && prefix.Bits() == 0 {
				warn(client.Path, "%s accepts every address, and without a sidecar nothing authenticates callers", cidr)
			}
		}
	}
	for o := range set.List(intent.KindAccessPoint, inbound.Path) {
		ap := o.Spec.(*intent.AccessPointSpec)
		methods, paths := httpLimits(ap)
		if len(methods)+len(paths)+len(ap.Users)+len(ap.When) > 0 {
			warn(o.Path, "methods, paths, users and when can't be checked without a sidecar: only ports are")
		}
	}
	return out
}
