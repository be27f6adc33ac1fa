package plan

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// The cidrs and the token of outside callers are conditions of ALLOW rules for the ingress gateways. Istio admits a call
// that any ALLOW rule matches, so another rule that matches a gateway would lift them. A DENY policy for the gateways'
// service accounts prevents that.

// gatewayFilterPolicies returns that DENY policy, if the service needs it. x may be nil.
func gatewayFilterPolicies(p *service, x *Ingress, out *report) []Policy {
	ports := p.filteredPorts(x)
	if len(ports) == 0 {
		return nil
	}
	gateways := ingressCallers(p)
	if slices.ContainsFunc(gateways.Identities, isWholeNamespace) {
		out.problem(warning.OutsideLimitIgnored, p.intent.Path, unnamedGateway)
		gateways.Identities = slices.DeleteFunc(gateways.Identities, isWholeNamespace) // a DENY would also refuse their neighbors
	}

	var scopes []Scope
	admitted := gatewayScopes(p)
	for _, port := range ports {
		scopes = append(scopes, filterScopes(p, port, admitted)...)
		if p.isGuessedAtGateway(port) {
			out.problem(warning.OutsideLimitIgnored, p.intent.Path, unknownPodPort)
		}
	}
	if len(gateways.Identities) == 0 || len(scopes) == 0 {
		return nil
	}
	policy := Policy{Kind: GatewayFilterPolicy, Owner: p.intent.Path, Action: v1.Deny, Rules: []AccessRule{{gateways, scopes}}}
	for _, other := range p.servicesWithCommonPods()[1:] {
		policy.Origins = append(policy.Origins, other.Path)
	}
	return []Policy{policy}
}

const (
	liftedLimits   = "a kept ALLOW policy, or a client that matches the ingress gateway, can admit outside callers regardless of cidrs and jwt: "
	unnamedGateway = liftedLimits + "set the serviceAccount of each ingress gateway in the cluster records, so that a DENY policy can name it"
	unknownPodPort = liftedLimits + "give each port of the pods a numeric targetPort, so that a DENY policy can name it"
)

// isGuessedAtGateway reports whether the rules for ingress gateways name a pod port that may not be the real one.
func (p *service) isGuessedAtGateway(port string) bool {
	exposed, _ := splitPorts(p.Ports, []string{port})
	namesPort := func(op Operation) bool { return len(op.Ports) > 0 }
	return !p.spec.Headless && slices.ContainsFunc(exposed, hasNoTargetPort) &&
		slices.ContainsFunc(gatewayOperations(p, []string{port}), namesPort)
}

func isWholeNamespace(id Identity) bool { return id.ServiceAccount == AnyAccount }

// filteredPorts returns the pod ports of x that restrict outside callers, and at which another ALLOW rule may match a gateway.
func (p *service) filteredPorts(x *Ingress) (ports []string) {
	for _, port := range p.limitedPorts(x) {
		if slices.ContainsFunc(p.servicesWithCommonPods(), intent.KeepsAllowPolicy) || len(p.clientsMatchingGateway(port)) > 0 {
			ports = append(ports, port)
		}
	}
	return ports
}

// limitedPorts returns the pod ports of x at which the pods check the addresses or tokens of outside callers. x may be nil.
func (p *service) limitedPorts(x *Ingress) (ports []string) {
	if x == nil {
		return nil
	}
	for _, l := range x.Listeners {
		isLimited := p.spec.NeedsOutsideToken() || len(limitingServices(p.state, p.podServices(), &l.Exposure)) > 0
		if isLimited && l.Port.Protocol.IsHTTP() && !l.IsClosed {
			ports = append(ports, podPort(&l.Exposure))
		}
	}
	return ports
}

// clientsMatchingGateway returns the clients of a pod port that are declared as apps, but have an ingress gateway's identity.
// It includes those that allow nothing, so that blocking a client doesn't lift the filter.
func (p *service) clientsMatchingGateway(port string) (clients []intent.Path) {
	gateways := p.clusterSpec.GatewaysOf(v1.Ingress)
	for _, in := range p.servicesWithCommonPods() {
		if len(CommonPorts([]string{port}, in)) == 0 || !intent.RestrictsCallers(in) {
			continue
		}
		for o := range p.state.List(intent.KindClient, in.Path) {
			namespaces := p.state.ClientNamespaces(o)
			for _, g := range gateways {
				if slices.Contains(namespaces, g.Namespace) && p.matchesGateway(o, g) {
					clients = append(clients, o.Path)
				}
			}
		}
	}
	return slices.Compact(clients)
}

// matchesGateway reports whether a client in the namespace of gateway g has that gateway's identity.
func (p *service) matchesGateway(client *intent.Object, g *v1.Gateway) bool {
	c := NewClient(p.state, client)
	if c.ServiceAccount != "" && !slices.Contains(gatewayAccounts(g), c.ServiceAccount) {
		return false
	}
	domains := c.DomainsAt(p.state, p.cluster.Path)
	return domains.HasOwn || slices.Contains(domains.Listed, p.clusterSpec.TrustDomain)
}

// gatewayScopes returns the outside calls that the services of the pods allow. The filter is derived from these, so that
// it never refuses a call that an intent allows.
func gatewayScopes(p *service) (scopes []Scope) {
	for _, in := range p.servicesWithCommonPods() {
		other := p
		if in != p.intent {
			other = newServiceWithoutEndpoints(p.state, in, p.cluster, nil).ofIntent()
		}
		if !other.restrictsCallers() {
			continue
		}
		for _, policy := range append(clientPolicies(other, nil), ingressPolicies(other, newIngress(other, nil), nil)...) {
			for _, rule := range policy.Rules {
				if policy.Action == v1.Allow && (policy.Kind == IngressPolicy || IsOutsideRule(rule)) {
					scopes = append(scopes, rule.Scopes...)
				}
			}
		}
	}
	return scopes
}

// filterScopes returns the calls to a pod port that come from no admitted address, or that lack a required token.
func filterScopes(p *service, port string, admitted []Scope) (denied []Scope) {
	var cidrs []string
	var anonymous []Operation
	admitsAllAddresses := false
	for _, s := range admitted {
		operations := s.operationsAt(port)
		switch {
		case len(operations) == 0:
			continue
		case len(s.Conditions) > 0 && s.Conditions[0].Key == remoteIPKey: // see outsideRules
			cidrs = append(cidrs, s.Conditions[0].Values...)
		default:
			admitsAllAddresses = true
		}
		if !s.needsToken() {
			anonymous = append(anonymous, operations...)
		}
	}

	atPort := atGatewayPort(p, port, []Operation{{}})
	if !admitsAllAddresses {
		if len(cidrs) == 0 {
			return []Scope{{Operations: atPort}}
		}
		denied = append(denied, Scope{Conditions: []v1.Condition{{Key: remoteIPKey, NotValues: sorted.Unique(cidrs)}}, Operations: atPort})
	}
	if others := otherRequests(anonymous); p.spec.NeedsOutsideToken() && len(others) > 0 {
		var users []string
		for _, in := range p.servicesWithCommonPods() {
			if len(CommonPorts([]string{port}, in)) > 0 {
				users = append(users, ingressUsers(in.ServiceSpec())...)
			}
		}
		denied = append(denied, Scope{NotUsers: sorted.Unique(users), Operations: atGatewayPort(p, port, others)})
	}
	return denied
}

// otherRequests returns operations that match exactly the methods and paths that none of operations match.
func otherRequests(operations []Operation) (others []Operation) {
	const every = "*"
	pathsOf := map[string][]string{} // by method
	for _, op := range operations {
		for _, method := range orEvery(op.Methods) {
			pathsOf[method] = append(pathsOf[method], orEvery(op.Paths)...)
		}
	}
	common := pathsOf[every]
	if slices.Contains(common, every) {
		return nil
	}
	delete(pathsOf, every)

	methods := slices.Sorted(maps.Keys(pathsOf))
	for _, method := range methods {
		if paths := sorted.Unique(slices.Concat(pathsOf[method], common)); !slices.Contains(paths, every) {
			others = append(others, Operation{Methods: []string{method}, NotPaths: paths})
		}
	}
	return append(others, Operation{NotMethods: methods, NotPaths: sorted.Unique(common)})
}

// orEvery returns patterns, or the wildcard if the list is empty.
func orEvery(patterns []string) []string {
	if len(patterns) == 0 {
		return []string{"*"}
	}
	return patterns
}

// GatewayFaults returns the clients and kept policies that undermine the restrictions on a service's outside callers on a cluster.
func GatewayFaults(st *state.State, svc, cluster *intent.Object) []Problem {
	p := newServiceWithoutEndpoints(st, svc, cluster, nil).ofIntent()
	if !p.IsLocal || !p.restrictsCallers() || !p.spec.HasSidecar() {
		return nil
	}
	var out report
	x := newIngress(p, nil)
	for _, port := range p.limitedPorts(x) {
		for _, client := range p.clientsMatchingGateway(port) {
			if len(topology.RulesOfClient(st, client, v1.Allow)) == 0 {
				continue
			}
			out.problem(warning.ClientMatchesGateway, client,
				"the client has the identity of an ingress gateway, and its rules would apply to outside callers, whom %s restricts by cidrs or jwt: give the client a serviceAccount of its own, or remove it, and let a client with cidrs allow those calls",
				svc.Path)
		}
	}
	gatewayFilterPolicies(p, x, &out)
	return out.problems
}
