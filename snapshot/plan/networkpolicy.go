package plan

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// A NetworkPolicy says who may connect to pods without a sidecar, and to which ports.
type NetworkPolicy struct {
	Rules   []NetworkRule
	Origins []intent.Path
}

// A NetworkRule lets peers connect to the target ports of some service ports.
type NetworkRule struct {
	Peers []Peer
	Ports []intent.ServicePort // if empty, all ports
}

// A Peer is either a CIDR, or the pods with some labels in a namespace. The zero peer is every
// pod of the cluster.
type Peer struct {
	CIDR      string
	Namespace string
	Labels    map[string]string
}

// planNetworkPolicy returns the policy of a workload without a sidecar, or nil. It stands in for
// [planAccess], as far as the network can enforce access. It recognizes a
// client by its namespace and the label of its pods, if it runs on this cluster, and
// by its CIDRs.
//
// Without a mesh, authorization "open" accepts every pod of the cluster and the
// clients' CIDRs. Otherwise only declared clients may connect, and nobody if there
// are none. In a mesh, there is a policy only if the service intent limits who may call.
//
// A policy applies to the pods, and closes every port that it does not open. So it
// also opens the ports of other services of the same pods that have no policy of
// their own, to every pod of the cluster.
func planNetworkPolicy(p *service, out *report) *NetworkPolicy {
	if !p.spec.HasSidecar() && p.spec.IsAudited() {
		out.problem(p.intent.Path, "calls are neither refused nor audited, because a NetworkPolicy has no dry run: give the pods a sidecar, or set authorization to clients or open")
	}
	if !hasNetworkPolicy(p.intent) {
		return nil
	}
	if p.spec.IsInMesh() {
		out.problem(p.intent.Path, "NOT ENFORCED BY IDENTITY: with management.sidecarProxy no, no proxy authenticates callers. A NetworkPolicy in the cluster's bundle limits calls to the namespaces, pods and CIDRs of declared clients, by port only, if the network of the cluster enforces it")
	}
	var rules []NetworkRule
	var origins []intent.Path
	var callers []networkClient
	for _, c := range p.clients {
		callers = append(callers, newNetworkClient(p, &c, out))
		origins = append(origins, c.Path)
		origins = append(origins, accessPointPaths(c.AccessPoints)...)
	}
	if p.spec.Authorization == intent.AuthorizeOpen {
		callers = append([]networkClient{{peers: []Peer{{}}, allowed: p.Ports}}, callers...)
	}
	limited := slices.DeleteFunc(slices.Clone(callers), func(c networkClient) bool { return len(c.denied) == 0 })
	for _, c := range callers {
		rules = append(rules, networkRules(c, limited)...)
	}
	if g := p.clusterSpec.Gateway(intent.Ingress); g != nil && p.spec.ExternalSupport {
		// Clients outside the mesh call through it, and it authenticates them.
		from := []Peer{{Namespace: g.Namespace, Labels: g.Selector}}
		rules = append(rules, NetworkRule{Peers: from, Ports: policyPorts(p.Ports, nil)})
	}
	others, ports := unprotectedPorts(p)
	if len(ports) > 0 {
		rules = append(rules, NetworkRule{Peers: []Peer{{}}, Ports: ports})
		origins = append(origins, others...)
	}
	return &NetworkPolicy{slices.Concat(rules, peerRules(p), openPortRules(p)), origins}
}

// unprotectedPorts finds the services that select the same pods and have no
// NetworkPolicy, and those of their ports that no NetworkPolicy protects.
func unprotectedPorts(p *service) (others []intent.Path, ports []intent.ServicePort) {
	guarded := slices.Clone(p.Ports)
	var theirs []intent.ServicePort
	for _, other := range p.overlapping {
		if hasNetworkPolicy(other) {
			guarded = append(guarded, other.ServiceSpec().AllPorts()...)
		} else {
			theirs = append(theirs, other.ServiceSpec().AllPorts()...)
			others = append(others, other.Path)
		}
	}
	return others, policyPorts(theirs, guarded)
}

// hasNetworkPolicy reports whether a service has a NetworkPolicy on the clusters where it
// runs.
func hasNetworkPolicy(svc *intent.Object) bool {
	spec := svc.ServiceSpec()
	return !spec.HasSidecar() && !spec.IsAudited() && (!spec.IsInMesh() || intent.RestrictsCallers(svc))
}

// networkClient is a client as a NetworkPolicy describes it.
type networkClient struct {
	peers   []Peer
	allowed []intent.ServicePort
	denied  []intent.ServicePort

	// unlabeledIn lists the namespaces in which the client runs with unknown labels. No pod there is admitted
	// as the client, and its denied ports apply to every pod.
	unlabeledIn []string
}

func newNetworkClient(p *service, c *Client, out *report) networkClient {
	allow, deny := c.SplitByAction()
	n := networkClient{allowed: p.Ports}
	switch {
	case p.spec.Authorization == intent.AuthorizeOpen:
		deny = nil // access points have no effect, as with a sidecar
	case p.restrictsCallers() && p.state.RestrictsClient(p.state.Get(c.Path)):
		n.allowed = nil
		for _, ap := range allow {
			n.allowed = append(n.allowed, allowedPorts(p, ap, out)...)
		}
	}
	if p.spec.Authorization != intent.AuthorizeOpen && p.isOutOfScope(c) {
		n.allowed = nil
	}
	for _, ap := range deny {
		n.denied = append(n.denied, deniedPorts(p, ap, out)...)
	}
	switch {
	case !c.runsHere || p.spec.Authorization == intent.AuthorizeOpen:
	case c.PodLabels == "":
		n.unlabeledIn = c.Namespaces
		out.problem(c.Path, "the NetworkPolicy does not admit its pods, because their labels are unknown: set apps.%s.labels in its group", c.Spec.App)
	default:
		for _, ns := range c.Namespaces {
			n.peers = append(n.peers, Peer{Namespace: ns, Labels: Labels(c.PodLabels)})
		}
	}
	for _, cidr := range sorted.Unique(c.Spec.CIDRs) {
		n.peers = append(n.peers, Peer{CIDR: cidr})
	}
	elsewhere := func(on intent.Path) bool { return !p.runsOn(on) }
	if !p.spec.IsInMesh() && len(c.Spec.CIDRs) == 0 && slices.ContainsFunc(p.callersOf(c), elsewhere) {
		out.problem(c.Path, "it also calls from other clusters, and these calls are refused: without a mesh, only addresses identify them. List in cidrs where its calls come from")
	}
	return n
}

// allowedPorts returns the ports that an ALLOW access point opens. Only a proxy could
// check methods, paths and tokens. An access point with methods or paths opens the
// ports that it names, and none if it names none. One with users or conditions opens
// none.
func allowedPorts(p *service, ap AccessPoint, out *report) []intent.ServicePort {
	ports := namedPorts(p, ap, out)
	methods, paths := HTTPLimits(ap.Spec)
	switch {
	case len(ap.Spec.Users)+len(ap.Spec.When) > 0:
		out.problem(ap.Path, "users and when can't be checked without a sidecar, so this access point allows nothing")
		return nil
	case len(methods)+len(paths) == 0 && len(ap.Spec.Ports) == 0:
		return p.Ports
	case len(methods)+len(paths) == 0:
		return ports
	case len(ap.Spec.Ports) == 0:
		out.problem(ap.Path, "methods and paths can't be checked without a sidecar, so this access point allows nothing: give ports, or only * for url and access")
		return nil
	}
	out.problem(ap.Path, "methods and paths can't be checked without a sidecar: every call is allowed on ports %s", describePorts(ports))
	return ports
}

// deniedPorts returns the ports that a DENY access point closes. It closes them for every
// call, even if it has methods, paths or users.
func deniedPorts(p *service, ap AccessPoint, out *report) []intent.ServicePort {
	ports := namedPorts(p, ap, out)
	if len(ap.Spec.Ports) == 0 {
		ports = p.Ports
	}
	methods, paths := HTTPLimits(ap.Spec)
	if len(methods)+len(paths)+len(ap.Spec.Users)+len(ap.Spec.When) > 0 {
		out.problem(ap.Path, "methods, paths, users and when can't be checked without a sidecar: every call is denied on ports %s", describePorts(ports))
	}
	return ports
}

// namedPorts returns the service's ports that an access point names, by the number of
// the service's port or the pods'.
func namedPorts(p *service, ap AccessPoint, out *report) []intent.ServicePort {
	var ports []intent.ServicePort
	for _, number := range ap.Spec.Ports {
		before := len(ports)
		for _, port := range p.Ports {
			if port.Port == number || port.PodPort() == number {
				ports = append(ports, port)
			}
		}
		if len(ports) == before {
			out.problem(ap.Path, "the service has no port %d, so it has no effect here", number)
		}
	}
	return ports
}

// networkRules returns the rules for a caller: each of its peers may connect to its
// ports, except those that are denied to a limited caller with an overlapping peer. Rules
// can only allow, so a denied port must be missing from all of them.
func networkRules(caller networkClient, limited []networkClient) []NetworkRule {
	var rules []NetworkRule
	for _, peer := range caller.peers {
		var denied []intent.ServicePort
		for _, other := range limited {
			if slices.Contains(other.unlabeledIn, peer.Namespace) || slices.ContainsFunc(other.peers, func(o Peer) bool { return peersOverlap(peer, o) }) {
				denied = append(denied, other.denied...)
			}
		}
		ports := policyPorts(caller.allowed, denied)
		last := len(rules) - 1
		switch {
		case len(ports) == 0: // a rule without ports would open every port
		case last >= 0 && slices.Equal(rules[last].Ports, ports):
			rules[last].Peers = append(rules[last].Peers, peer)
		default:
			rules = append(rules, NetworkRule{Peers: []Peer{peer}, Ports: ports})
		}
	}
	return rules
}

// peersOverlap reports whether two peers may match the same caller.
func peersOverlap(a, b Peer) bool {
	if a.CIDR == "" || b.CIDR == "" {
		return a.CIDR == b.CIDR && a.Namespace == b.Namespace && intent.AreNestedLabels(intent.FormatLabels(a.Labels), intent.FormatLabels(b.Labels))
	}
	one, err := netip.ParsePrefix(a.CIDR)
	other, err2 := netip.ParsePrefix(b.CIDR)
	return err == nil && err2 == nil && one.Overlaps(other)
}

// policyPorts returns the service ports that are allowed and not denied, one for each port of
// the pods.
func policyPorts(allowed, denied []intent.ServicePort) []intent.ServicePort {
	key := func(p intent.ServicePort) string { return fmt.Sprintf("%s %05d", TransportProtocol(p), p.PodPort()) }
	closed := map[string]bool{}
	for _, port := range denied {
		closed[key(port)] = true
	}
	open := slices.SortedFunc(slices.Values(allowed), func(a, b intent.ServicePort) int { return strings.Compare(key(a), key(b)) })
	var out []intent.ServicePort
	for _, port := range open {
		if !closed[key(port)] {
			closed[key(port)] = true
			out = append(out, port)
		}
	}
	return out
}
