package generate

import (
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addAuthorizationPolicies adds the policies that say who may call the serving
// workload, on clusters where it runs with a sidecar that enforces them. Without a
// sidecar see [addNetworkPolicies]. The inbound's authorization decides:
//
//   - open: there are no policies, apart from those of [servicePlan.allowEverybody].
//   - clients: everybody may call until a client is declared. From then on, each
//     declared client may call what its ALLOW access points name, or everything if it
//     never had one.
//   - access-points: everybody may call until an access point is declared. From then
//     on it is like clients, but a client without access points may call nothing.
//
// A client may never call what its DENY access points name. A deletion never lets in
// more callers than before (see [intent.Set.RestrictsCallers]).
//
// Each client has its own ALLOW policy and, for its DENY access points, a DENY
// policy. If no client may call, a policy without rules refuses every call: with no
// ALLOW policy at all, Istio would accept everybody.
func addAuthorizationPolicies(p *servicePlan, out *output) {
	if !p.serves || !p.spec.HasSidecar() || p.inRootNamespace() {
		return
	}
	if !p.restrictsCallers() {
		p.allowEverybody(out)
		return
	}
	if p.spec.TLSMode() == intent.TLSNone && len(p.clients) > 0 && p.ambient.plane.HasSidecars() {
		out.problem(p.inbound.Path, "clients are recognized by their mutual TLS identity, and with management.tlsType NONE calls inside a cluster have none: they are refused")
	}
	allowed := false
	for _, c := range p.clients {
		from := p.clientIdentities(&c, out)
		if len(from) == 0 {
			continue
		}
		allow, deny := c.splitByAction()
		if scopes := p.restrictToOwnPorts(security.AuthorizationPolicy_ALLOW, &c, p.allowedScopes(&c, allow, out), out); len(scopes) > 0 {
			allowed = true
			accessPoints := allow
			if len(allow) == 0 {
				accessPoints = deny // because of these, the client may call everything else
			}
			out.configs = append(out.configs, p.authorizationPolicy(c.path, roleAllow, security.AuthorizationPolicy_ALLOW, authorizationRules(from, scopes), accessPointPaths(accessPoints)...))
		}
		if scopes := p.restrictToOwnPorts(security.AuthorizationPolicy_DENY, &c, p.deniedScopes(deny, out), out); len(scopes) > 0 {
			out.configs = append(out.configs, p.authorizationPolicy(c.path, roleDeny, security.AuthorizationPolicy_DENY, authorizationRules(from, scopes), accessPointPaths(deny)...))
		}
	}
	if !allowed {
		out.configs = append(out.configs, p.authorizationPolicy(p.inbound.Path, roleAllow, security.AuthorizationPolicy_ALLOW, nil))
	}
}

// restrictsCallers reports whether calls are limited to declared clients at all.
func (p *servicePlan) restrictsCallers() bool { return p.set.RestrictsCallers(p.inbound) }

func (c *client) splitByAction() (allow, deny []accessPoint) {
	for _, ap := range c.accessPoints {
		if ap.spec.Action == intent.Deny {
			deny = append(deny, ap)
		} else {
			allow = append(allow, ap)
		}
	}
	return allow, deny
}

func accessPointPaths(points []accessPoint) []intent.Path {
	var out []intent.Path
	for _, ap := range points {
		out = append(out, ap.path)
	}
	return out
}

// authorizationPolicy returns an AuthorizationPolicy for the serving workload. Its name comes from
// the intent that it belongs to. ALLOW without rules refuses every call.
func (p *servicePlan) authorizationPolicy(of intent.Path, r objectRole, action security.AuthorizationPolicy_Action, rules []*security.Rule, origins ...intent.Path) resource.Config {
	spec := &security.AuthorizationPolicy{Selector: p.workload(), Action: action, Rules: rules}
	return p.newConfig(resource.AuthorizationPolicy, p.namespace, of, r, spec, append(origins, of)...)
}

// authorizationRules returns one rule for each pair of a client identity and a scope: a call has to
// match one of each.
func authorizationRules(identities []clientIdentity, scopes []accessScope) []*security.Rule {
	var out []*security.Rule
	for _, c := range identities {
		for _, s := range scopes {
			out = append(out, &security.Rule{From: requireUsers(c.from, s.users), To: s.to, When: slices.Concat(c.when, s.when)})
		}
	}
	return out
}

// requireUsers returns sources that also require the token of one of the users, if
// there are any.
func requireUsers(from []*security.Rule_From, users []string) []*security.Rule_From {
	if len(users) == 0 {
		return from
	}
	var out []*security.Rule_From
	for _, f := range from {
		f = proto.Clone(f).(*security.Rule_From)
		f.Source.RequestPrincipals = users
		out = append(out, f)
	}
	return out
}

// A clientIdentity is one way to recognize a client's calls: by their source, and by
// conditions that must hold as well.
type clientIdentity struct {
	from []*security.Rule_From
	when []*security.Condition
}

// clientIdentities returns how to recognize a client: by its service account in each
// namespace and trust domain from which it calls, or by any account of these
// namespaces if it has none, and by its CIDRs. A call has to match one of them. A
// client without an identity can't be recognized, so it may not call.
//
// A client without a service account whose app is placed on no cluster is taken to
// be in this cluster's trust domain: a namespace of the same name in another mesh
// must not be accepted. If such a client gives only CIDRs, it runs outside the mesh,
// and the workloads in its group's namespace are not accepted.
func (p *servicePlan) clientIdentities(c *client, out *output) []clientIdentity {
	domains := trustDomains(p.set, c.clusters())
	switch {
	case len(domains) > 0:
	case c.serviceAccount != "":
		out.problem(c.path, "its app is placed on no cluster, so its identity has no trust domain and its calls are refused: place app %s", c.spec.App)
	case len(c.spec.CIDRs) > 0 && len(c.spec.Namespaces) == 0:
		if p.spec.TLSMode() == intent.TLSMutual {
			out.problem(c.path, "its app is placed on no cluster, and with management.tlsType %s the service refuses calls from outside the mesh, even from cidrs: place app %s, or let it call through an ingress gateway (externalSupport)", intent.TLSMutual, c.spec.App)
		}
	case p.set.HasLostPlacement(p.set.Get(c.path)):
		out.problem(c.path, "its app %s runs on no cluster any more, so it is allowed nothing by its identity: place the app, or delete the client", c.spec.App)
	default:
		domains = []string{p.clusterSpec.TrustDomain}
	}
	account := c.serviceAccount
	if account == "" {
		account = "*" // at the end of a principal, this is a wildcard
	}
	var principals []string
	var from []clientIdentity
	for _, td := range domains {
		if td == localTrustDomain && p.clusterSpec.TrustDomain != localTrustDomain {
			from = append(from, c.localTrustDomainIdentity())
			continue
		}
		for _, ns := range c.namespaces {
			principals = append(principals, td+"/ns/"+ns+"/sa/"+account)
		}
	}
	if len(principals) > 0 {
		from = append([]clientIdentity{{from: []*security.Rule_From{{Source: &security.Source{Principals: principals}}}}}, from...)
	}
	if len(c.spec.CIDRs) > 0 {
		if p.spec.TLSMode() != intent.TLSMutual && p.set.ExternalHost(p.inbound) != "" {
			out.problem(c.path, "calls from outside the mesh come from the address of the ingress gateway and, with management.tlsType %s, have no identity: if cidrs contain that address, all of them are accepted", p.spec.TLSMode())
		}
		from = append(from, p.addressIdentity(c, out))
	}
	return from
}

// localTrustDomain is Istio's default trust domain. In a principal it stands for the
// trust domain of the istiod that reads it, whatever that is.
const localTrustDomain = "cluster.local"

// localTrustDomainIdentity returns the identity of a client in trust domain
// cluster.local for a server in another trust domain. There, a full principal would
// mean the server's own trust domain: it would refuse the client, and accept a
// workload of the same name next to the server. Istio does not replace the name in a
// pattern that covers only a part of the identity. So the beginning and the end of
// the identity are matched separately, and both must match.
func (c *client) localTrustDomainIdentity() clientIdentity {
	source := &security.Source{}
	for _, ns := range c.namespaces {
		if c.serviceAccount == "" {
			source.Namespaces = append(source.Namespaces, ns)
		} else {
			source.Principals = append(source.Principals, "*/ns/"+ns+"/sa/"+c.serviceAccount)
		}
	}
	return clientIdentity{
		from: []*security.Rule_From{{Source: source}},
		when: []*security.Condition{{Key: "source.principal", Values: []string{localTrustDomain + "/*"}}},
	}
}

// addressIdentity returns the identity of a client by its CIDRs. They are compared with the
// address of the connection (ipBlocks), not with X-Forwarded-For (remoteIpBlocks),
// which a caller can forge and TCP does not have.
//
// Calls through a gateway come from the gateway's address. A CIDR that contains it
// must not accept all of them. Calls through an east-west gateway are recognized by
// their server name. Calls through an ingress gateway have the gateway's identity,
// which is recognized by its namespace. Calls without an identity have no namespace,
// and are accepted.
func (p *servicePlan) addressIdentity(c *client, out *output) clientIdentity {
	source := &security.Source{IpBlocks: sortedUnique(c.spec.CIDRs)}
	for _, g := range p.clusterSpec.GatewaysOf(intent.Ingress) {
		source.NotNamespaces = append(source.NotNamespaces, g.Namespace)
	}
	source.NotNamespaces = sortedUnique(source.NotNamespaces)
	known := clientIdentity{from: []*security.Rule_From{{Source: source}}}
	if p.clusterSpec.Gateway(intent.EastWest) == nil && findGateway(p.cluster.LastGateways, intent.EastWest) == nil {
		return known
	}
	if p.ambient.isServed() { // ztunnel drops a rule that asks for the server name
		if p.ambient.plane == intent.Ambient || !p.hasRemoteClients && len(p.overlapping) == 0 {
			return known
		}
		out.problem(c.path, "ambient pods of the service don't accept it by its cidrs while sidecars of other clusters may call: they do with dataPlane ambient")
	}
	names := []string{"*_." + p.host}
	for _, other := range p.overlapping {
		names = append(names, "*_."+p.set.Host(other))
	}
	known.when = []*security.Condition{{Key: "connection.sni", NotValues: sortedUnique(names)}}
	return known
}

// addIngressAuthorization adds a policy that lets the ingress gateways call the exposed
// ports, if only declared clients may call (see [addAuthorizationPolicies]). It
// recognizes gateways by their namespace, because a cluster's record does not have
// their service accounts.
func (p *servicePlan) addIngressAuthorization(x *ingressExposure, out *output) {
	if !p.spec.HasSidecar() || !p.restrictsCallers() || p.inRootNamespace() {
		return
	}
	if p.spec.TLSMode() != intent.TLSMutual {
		out.problem(p.inbound.Path, "ingress gateways are recognized by their mutual TLS identity, and with management.tlsType %s they have none: calls from outside the mesh are refused", p.spec.TLSMode())
	}
	users := ingressUsers(p.spec)
	var ports []string
	for _, e := range x.exposures {
		if len(users) > 0 && !e.Port.Protocol.IsHTTP() {
			out.problem(p.inbound.Path, "calls from outside the mesh to port %d are refused: they need a token (jwt), and only HTTP has tokens", e.Port.Port)
			continue
		}
		ports = append(ports, strconv.Itoa(targetPort(e.Port)))
	}
	if len(ports) == 0 {
		return
	}
	rule := &security.Rule{
		From: []*security.Rule_From{{Source: &security.Source{Principals: p.namespacePrincipals(x.namespaces()), RequestPrincipals: users}}},
		To:   authorizationOperations(nil, nil, ports, nil),
	}
	out.configs = append(out.configs, p.authorizationPolicy(p.inbound.Path, roleExternal, security.AuthorizationPolicy_ALLOW, []*security.Rule{rule}))
}

// ingressUsers returns the request principals that may call from outside the mesh:
// every user of the issuers that the service accepts. It is empty when the service
// does not accept tokens.
func ingressUsers(spec *intent.InboundSpec) []string {
	var out []string
	for _, rule := range spec.JWT {
		out = append(out, rule.Issuer+"/*")
	}
	return sortedUnique(out)
}

// namespacePrincipals returns principals that match every workload in namespaces of this
// cluster's trust domain.
func (p *servicePlan) namespacePrincipals(namespaces []string) []string {
	var out []string
	for _, ns := range namespaces {
		out = append(out, p.clusterSpec.TrustDomain+"/ns/"+ns+"/sa/*")
	}
	return out
}
