package plan

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
)

// A NetworkPolicy specifies who may connect to pods without a sidecar, and on which ports.
type NetworkPolicy struct {
	Rules   []NetworkRule
	Origins []intent.Path
}

// A NetworkRule allows Peers to connect to the target ports of Ports.
type NetworkRule struct {
	Peers []Peer
	Ports []v1.ServicePort // if empty, all ports
}

// A Peer is either a CIDR or the pods that match Labels in Namespace. The zero Peer matches every pod in the
// cluster.
type Peer struct {
	CIDR      string
	Namespace string
	Labels    map[string]string
}

// planNetworkPolicy returns the policy for a workload without a sidecar, or nil. It replaces [planAccess], to
// the extent that the network can enforce access. It identifies a client by its CIDRs and, if the client runs
// on this cluster, by its namespace and pod labels.
//
// Without a mesh, authorization "open" allows every pod in the cluster plus the clients' CIDRs. Otherwise only
// declared clients may connect, so a service without clients accepts no connections. In a mesh, the policy
// exists only if the service restricts its callers.
//
// A NetworkPolicy applies to pods and closes every port that it does not open. So if other services select the
// same pods and have no policy of their own, this policy also opens their ports to every pod in the cluster.
func planNetworkPolicy(p *service, out *report) *NetworkPolicy {
	if !p.spec.HasSidecar() && p.spec.IsAudited() {
		out.problem(warning.AuditUnsupported, p.intent.Path,
			"calls are neither refused nor audited, because a NetworkPolicy has no dry-run mode: add a sidecar to the pods, or set authorization to clients or open")
	}
	if !hasNetworkPolicy(p.intent) {
		return nil
	}
	if p.spec.IsInMesh() {
		out.problem(warning.IdentityNotEnforced, p.intent.Path,
			"NOT ENFORCED BY IDENTITY: mesh is no-proxy, so no proxy authenticates callers. Instead, a NetworkPolicy in the cluster's bundle limits calls to the declared clients' namespaces, pods and CIDRs. It filters by port only, and works only if the cluster's network enforces NetworkPolicies")
	}
	var rules []NetworkRule
	var origins []intent.Path
	var callers []networkClient
	for _, c := range p.clients {
		callers = append(callers, newNetworkClient(p, &c, out))
		origins = append(origins, c.Path)
		origins = append(origins, clientRulePaths(c.ClientRules)...)
	}
	if p.spec.Authorization == v1.AuthorizeOpen {
		callers = append([]networkClient{{peers: []Peer{{}}, allowed: p.Ports}}, callers...)
	}
	limited := slices.DeleteFunc(slices.Clone(callers), func(c networkClient) bool { return len(c.denied) == 0 })
	for _, c := range callers {
		rules = append(rules, networkRules(c, limited)...)
	}
	if g := p.clusterSpec.Gateway(v1.Ingress); g != nil && p.spec.IsExposed() {
		// Clients outside the mesh call through the ingress gateway, which authenticates them.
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

// unprotectedPorts returns the services that select the same pods but have no NetworkPolicy, and the subset of
// their ports that no NetworkPolicy protects.
func unprotectedPorts(p *service) (others []intent.Path, ports []v1.ServicePort) {
	guarded := slices.Clone(p.Ports)
	var theirs []v1.ServicePort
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
	if spec.HasSidecar() || spec.IsAudited() {
		return false
	}

	return !spec.IsInMesh() || intent.RestrictsCallers(svc)
}

// networkClient is a client as a NetworkPolicy describes it.
type networkClient struct {
	peers   []Peer
	allowed []v1.ServicePort
	denied  []v1.ServicePort

	// unlabeledIn lists the namespaces in which the client's pod labels are unknown. No pod in these namespaces
	// is allowed as the client, and the client's denied ports apply to every pod in them.
	unlabeledIn []string
}

func newNetworkClient(p *service, c *Client, out *report) networkClient {
	allow, deny := c.SplitByAction()
	n := networkClient{allowed: p.Ports}
	switch {
	case p.spec.Authorization == v1.AuthorizeOpen:
		deny = nil // client rules have no effect, as with a sidecar
	case p.restrictsCallers() && topology.RestrictsClient(p.state, p.state.Get(c.Path)):
		n.allowed = nil
		for _, rule := range allow {
			n.allowed = append(n.allowed, allowedPorts(p, rule, out)...)
		}
	}
	if p.spec.Authorization != v1.AuthorizeOpen && p.isOutOfScope(c) {
		n.allowed = nil
	}
	for _, rule := range deny {
		n.denied = append(n.denied, deniedPorts(p, rule, out)...)
	}
	switch {
	case c.Spec.IngressGateway && p.IsLocal:
		for _, g := range admittedGateways(p, c, out) {
			n.peers = append(n.peers, Peer{Namespace: g.Namespace, Labels: g.Selector})
		}
	case !c.runsHere || p.spec.Authorization == v1.AuthorizeOpen:
	case c.PodLabels == "":
		n.unlabeledIn = c.Namespaces
		out.problem(warning.ClientLabelsUnknown, c.Path,
			"the NetworkPolicy does not allow the client's pods, because their labels are unknown: set apps.%s.labels in the client's group",
			c.Spec.App)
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
		out.problem(warning.ClientAddressesUnknown, c.Path,
			"the client's calls from other clusters are refused, because without a mesh they can be identified only by address: list their source addresses in cidrs")
	}
	return n
}

// allowedPorts returns the ports that an ALLOW rule opens. Methods, paths and tokens can't be checked
// without a proxy. A client rule with methods or paths therefore opens only the ports that it lists
// explicitly, and a client rule with users or conditions opens no ports.
func allowedPorts(p *service, rule ClientRule, out *report) []v1.ServicePort {
	ports := namedPorts(p, rule, out)
	methods, paths := intent.HTTPLimits(rule.Spec)
	switch {
	case len(rule.Spec.Users)+len(rule.Spec.When) > 0:
		out.problem(warning.AllowRuleEmpty, rule.Path,
			"this rule allows nothing, because its users and when fields can't be checked without a sidecar")
		return nil
	case len(methods)+len(paths) == 0 && len(rule.Spec.Ports) == 0:
		return p.Ports
	case len(methods)+len(paths) == 0:
		return ports
	case len(rule.Spec.Ports) == 0:
		out.problem(warning.AllowRuleEmpty, rule.Path,
			"this rule allows nothing, because methods and paths can't be checked without a sidecar: specify ports, or remove the limits on methods and paths")
		return nil
	}
	out.problem(warning.AllowRuleWidened, rule.Path,
		"methods and paths can't be checked without a sidecar, so every call is allowed on %s",
		describePorts(ports))
	return ports
}

// deniedPorts returns the ports that a DENY rule closes. The ports are closed for every call, even if
// the client rule is limited to certain methods, paths or users.
func deniedPorts(p *service, rule ClientRule, out *report) []v1.ServicePort {
	ports := namedPorts(p, rule, out)
	if len(rule.Spec.Ports) == 0 {
		ports = p.Ports
	}
	methods, paths := intent.HTTPLimits(rule.Spec)
	if len(methods)+len(paths)+len(rule.Spec.Users)+len(rule.Spec.When) > 0 {
		out.problem(warning.DenyRuleWidened, rule.Path,
			"methods, paths, users and when conditions can't be checked without a sidecar, so every call is denied on %s",
			describePorts(ports))
	}
	return ports
}

// namedPorts returns the service ports that a client rule lists, by either their service port or pod port
// number.
func namedPorts(p *service, rule ClientRule, out *report) []v1.ServicePort {
	var ports []v1.ServicePort
	for _, number := range rule.Spec.Ports {
		before := len(ports)
		for _, port := range p.Ports {
			if port.Port == number || port.PodPort() == number {
				ports = append(ports, port)
			}
		}
		if len(ports) == before {
			out.problem(warning.RulePortIgnored, rule.Path, "port %d has no effect, because the service has no such port", number)
		}
	}
	return ports
}

// networkRules returns the rules for caller. Each of its peers may connect to its allowed ports, except for
// ports that are denied to a client in limited with an overlapping peer. NetworkPolicy rules can only allow, so
// a denied port must be omitted from all of them.
func networkRules(caller networkClient, limited []networkClient) []NetworkRule {
	var rules []NetworkRule
	for _, peer := range caller.peers {
		overlaps := func(other Peer) bool { return peersOverlap(peer, other) }
		var denied []v1.ServicePort
		for _, other := range limited {
			if slices.Contains(other.unlabeledIn, peer.Namespace) || slices.ContainsFunc(other.peers, overlaps) {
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
		arePodsOfOneNamespace := a.CIDR == b.CIDR && a.Namespace == b.Namespace
		return arePodsOfOneNamespace && intent.AreNestedLabels(intent.FormatLabels(a.Labels), intent.FormatLabels(b.Labels))
	}
	one, err := netip.ParsePrefix(a.CIDR)
	other, err2 := netip.ParsePrefix(b.CIDR)
	return err == nil && err2 == nil && one.Overlaps(other)
}

// policyPorts returns the service ports that are allowed and not denied, with one entry per pod port.
func policyPorts(allowed, denied []v1.ServicePort) []v1.ServicePort {
	type portKey struct {
		protocol string
		number   int
	}
	key := func(p v1.ServicePort) portKey { return portKey{TransportProtocol(p), p.PodPort()} }
	closed := map[portKey]bool{}
	for _, port := range denied {
		closed[key(port)] = true
	}

	open := slices.SortedFunc(slices.Values(allowed), func(a, b v1.ServicePort) int {
		return cmp.Or(cmp.Compare(TransportProtocol(a), TransportProtocol(b)), cmp.Compare(a.PodPort(), b.PodPort()))
	})
	var out []v1.ServicePort
	for _, port := range open {
		if !closed[key(port)] {
			closed[key(port)] = true
			out = append(out, port)
		}
	}
	return out
}
