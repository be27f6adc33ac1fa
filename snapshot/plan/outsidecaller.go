package plan

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// Callers outside the mesh arrive with the identity of an ingress gateway. If a client has CIDRs, they
// must be such a client, and its access points apply to them.
//
// The pods judge HTTP requests. A gateway appends the address of its peer to X-Forwarded-For, and a
// sidecar or waypoint takes the last entry as remote.ip, so a caller can't forge it. (A policy at
// the gateway would have to be a DENY, which Istio applies without its HTTP conditions to
// the connections of all other services there.) Other protocols don't carry the
// address, so the gateways judge these connections.

const remoteIPKey = "remote.ip"

// An AddressFilter says from which addresses gateways accept the connections of a listener.
type AddressFilter struct {
	Allowed, Denied []string      // CIDRs; a denied address is refused even if it is allowed
	Origins         []intent.Path // the clients
}

// An outsidePort is a port of the pods that callers outside the mesh reach.
type outsidePort struct {
	number string
	isHTTP bool
	users  []string // the request principals of the service that exposes it
}

// outsidePorts returns the ports of a service intent that any service intent of its service exposes.
func outsidePorts(st *state.State, svc *intent.Object) (ports []outsidePort) {
	own := TargetPorts(svc.ServiceSpec().AllPorts())
	for _, in := range st.IntentsOfService(svc) {
		spec := in.ServiceSpec()
		exposures, _ := spec.Exposures()
		for _, e := range exposures {
			if number := podPort(&e); slices.Contains(own, number) && !hasPort(ports, number) {
				ports = append(ports, outsidePort{number, e.Port.Protocol.IsHTTP(), ingressUsers(spec)})
			}
		}
	}
	return ports
}

func podPort(e *intent.Exposure) string { return strconv.Itoa(e.Port.PodPort()) }

func hasPort(ports []outsidePort, number string) bool {
	return slices.ContainsFunc(ports, func(port outsidePort) bool { return port.number == number })
}

// limitingServices returns those of some services that admit only their clients' CIDRs to the port of an exposure.
func limitingServices(st *state.State, services []*intent.Object, e *intent.Exposure) (out []*intent.Object) {
	for _, in := range services {
		if st.RestrictsAddresses(in) && hasPort(outsidePorts(st, in), podPort(e)) {
			out = append(out, in)
		}
	}
	return out
}

// checksRemoteIP reports whether the pods of a service need the addresses of callers outside the mesh.
func checksRemoteIP(st *state.State, svc *intent.Object) bool {
	return slices.ContainsFunc(outsidePorts(st, svc), func(port outsidePort) bool { return port.isHTTP }) && st.RestrictsAddresses(svc)
}

// guardListener closes or filters a listener as far as the pods can't judge its callers. It
// returns false if the listener must not exist.
func guardListener(p *service, x *Ingress, l *Listener, out *report) bool {
	if l.Port.Protocol.IsHTTP() {
		isLimited := p.spec.NeedsOutsideToken() || len(limitingServices(p.state, p.podServices(), &l.Exposure)) > 0
		if l.IsClosed = isLimited && (p.spec.TLSMode() != intent.TLSMutual || p.inRootNamespace()); l.IsClosed {
			out.problem(p.intent.Path, "all requests from outside the mesh are refused: to check cidrs and tokens, the pods need a sidecar, management.tlsType %s, and another namespace than the root namespace of Istio", intent.TLSMutual)
		}
		return true
	}
	limiting := limitingServices(p.state, p.state.IntentsOfService(p.intent), &l.Exposure)
	if len(limiting) == 0 {
		if p.spec.NeedsOutsideToken() {
			out.problem(p.intent.Path, "calls from outside the mesh to port %d are refused: they need a token (jwt), and only HTTP has tokens", l.Port.Port)
		}
		return !p.spec.NeedsOutsideToken()
	}
	for _, g := range x.Gateways {
		if l.IngressPort == intent.IngressServicePort && g.TargetPort(l.Port.Port) == 0 {
			out.problem(p.intent.Path, "port %d is not exposed: to check cidrs, a policy needs its targetPort in the Service of gateway %s. Add it to the gateway's tcpPorts in the cluster's record", l.Port.Port, g.Name)
			return false
		}
	}
	l.Addresses = addressFilter(p, limiting, podPort(&l.Exposure))
	return true
}

// addressFilter returns the addresses from which the clients of some services may connect to a port that is
// not HTTP. A gateway can't evaluate the conditions of access points: an ALLOW with any
// admits nobody, and a DENY applies without them.
func addressFilter(p *service, services []*intent.Object, port string) *AddressFilter {
	f := &AddressFilter{}
	covers := func(s Scope) bool { return len(s.operationsAt(port)) > 0 }
	admits := func(s Scope) bool { return covers(s) && !s.isHTTP && len(s.Conditions) == 0 }
	for _, in := range services {
		spec := in.ServiceSpec()
		for _, o := range p.state.ClientsWithCIDRs(in.Path) {
			c := NewClient(p.state, o)
			allow, deny := c.SplitByAction()
			isAllowed := !p.spec.NeedsOutsideToken()
			if p.state.RestrictsClient(o) {
				isAllowed = slices.ContainsFunc(mergedScopes(spec, allow, nil), admits)
			}
			if isAllowed {
				f.Allowed = append(f.Allowed, c.Spec.CIDRs...)
			}
			if slices.ContainsFunc(mergedScopes(spec, deny, nil), covers) {
				f.Denied = append(f.Denied, c.Spec.CIDRs...)
			}
			f.Origins = append(f.Origins, c.Path)
		}
	}
	f.Allowed, f.Denied = sorted.Unique(f.Allowed), sorted.Unique(f.Denied)
	return f
}

// operationsAt returns those operations of a scope that are about a port of the pods. A scope
// without any has an unlimited one.
func (s Scope) operationsAt(port string) []Operation {
	if len(s.Operations) == 0 {
		return []Operation{{}}
	}
	return slices.DeleteFunc(slices.Clone(s.Operations), func(op Operation) bool {
		return len(op.Ports) > 0 && !slices.Contains(op.Ports, port) || slices.Contains(op.NotPorts, port)
	})
}

// outsideRules returns the rule for the requests that a client makes through ingress gateways within
// some scopes, if it can make any. A client without ALLOW access points needs a token if the
// service accepts any. Otherwise its access points say which requests need one.
func outsideRules(p *service, c *Client, action intent.Action, scopes []Scope) []AccessRule {
	if len(c.Spec.CIDRs) == 0 || c.Spec.Plaintext {
		return nil
	}
	ports := slices.DeleteFunc(outsidePorts(p.state, p.intent), func(port outsidePort) bool { return !port.isHTTP })
	var kept []Scope
	for _, s := range scopes {
		s.Conditions = append([]intent.Condition{{Key: remoteIPKey, Values: sorted.Unique(c.Spec.CIDRs)}}, s.Conditions...)
		for _, port := range ports {
			matching := s.operationsAt(port.number)
			if len(matching) == 0 {
				continue
			}
			if action == intent.Deny {
				kept = append(kept, s) // it holds at any port of the pods
				break
			}
			part := s
			part.Operations = atGatewayPort(p, port.number, matching)
			if !p.state.RestrictsClient(p.state.Get(c.Path)) {
				part.Users = port.users
			}
			kept = append(kept, part)
		}
	}
	if gateways := ingressCallers(p); len(kept) > 0 && len(gateways.Identities) > 0 {
		return []AccessRule{{gateways, kept}}
	}
	return nil
}

// atGatewayPort returns the methods and paths of some operations at the port to which gateways lead.
func atGatewayPort(p *service, port string, all []Operation) (out []Operation) {
	for _, op := range all {
		op.Ports, op.NotPorts = nil, nil
		if at := gatewayOperations(p, []string{port}); len(at) > 0 {
			op.Ports, op.NotPorts = at[0].Ports, at[0].NotPorts
		}
		if op.isUnlimited() {
			return nil
		}
		out = append(out, op)
	}
	return out
}

// IsOutsideRule reports whether a rule judges the address of the gateway's caller, which ztunnel can't see.
func IsOutsideRule(r AccessRule) bool {
	return slices.ContainsFunc(r.Scopes[0].Conditions, func(c intent.Condition) bool { return c.Key == remoteIPKey })
}

// ingressCallers recognizes the ingress gateways by their namespaces, because a cluster's record does
// not have their service accounts.
func ingressCallers(p *service) Callers {
	return Callers{Identities: addRemoteIngresses(p, identities([]string{p.ownTrustDomain()}, GatewayNamespaces(p.clusterSpec.GatewaysOf(intent.Ingress)), AnyAccount))}
}

// ingressPolicies let the ingress gateways call the exposed ports of a service that restricts its
// callers, except for the HTTP ports that only clients may call.
func ingressPolicies(p *service, x *Ingress, out *report) []Policy {
	if x == nil {
		return nil
	}
	if p.spec.TLSMode() != intent.TLSMutual {
		out.problem(p.intent.Path, "ingress gateways are recognized by their mutual TLS identity, and with management.tlsType %s they have none: calls from outside the mesh are refused. Use MUTUAL, or set authorization to open", p.spec.TLSMode())
	}
	var scopes []Scope
	var ports []string // that need no token
	for _, l := range x.Listeners {
		limiting, users := limitingServices(p.state, p.podServices(), &l.Exposure), ingressUsers(p.spec)
		if p.spec.IsAudited() && p.state.ListsAddresses(p.intent) {
			limiting = append(limiting, p.intent)
		}
		switch port := podPort(&l.Exposure); {
		case !l.Port.Protocol.IsHTTP():
			ports = append(ports, port)
		case len(limiting) > 0:
			for _, other := range limiting {
				if other.Path != p.intent.Path && (!intent.IsSameService(other, p.intent) || other.ServiceSpec().ExternalSupport) {
					out.problem(p.intent.Path, "%s exposes port %s of the same pods, which can't tell the two apart: only clients with cidrs may call from outside the mesh, and those of either may call both. Limit their calls with allow", other.Path, port)
				}
			}
		case len(users) > 0:
			scopes = append(scopes, Scope{Users: users, Operations: gatewayOperations(p, []string{port})})
		default:
			ports = append(ports, port)
		}
	}
	if len(ports) > 0 {
		scopes = append(scopes, Scope{Operations: gatewayOperations(p, ports)})
	}
	if len(scopes) == 0 {
		return nil
	}
	return []Policy{{Kind: IngressPolicy, Owner: p.intent.Path, Action: intent.Allow, Rules: []AccessRule{{ingressCallers(p), scopes}}}}
}

// ingressUsers returns the request principals that may call from outside the mesh:
// every user of the issuers that the service accepts. It is empty when the service
// does not accept tokens.
func ingressUsers(spec *intent.ServiceSpec) []string {
	var out []string
	for _, rule := range spec.JWT {
		out = append(out, rule.Issuer+"/*")
	}
	return sorted.Unique(out)
}

// callsOnlyThroughIngress reports whether a client can't connect to the pods itself: it runs outside the
// mesh, and they require mutual TLS. Workloads of the mesh are not this client, whatever their address.
func (p *service) callsOnlyThroughIngress(c *Client) bool {
	return p.spec.TLSMode() == intent.TLSMutual && !c.Spec.Plaintext && p.state.IsOutsideClient(p.state.Get(c.Path))
}

// gatewayConditions returns the conditions under which gateways pass calls to a listener on to the
// service. isRefused is true if they pass none.
func gatewayConditions(p *service, l *Listener) (conditions []intent.Condition, isRefused bool) {
	if f := l.Addresses; f != nil {
		return []intent.Condition{{Key: remoteIPKey, Values: f.Allowed, NotValues: f.Denied}}, len(f.Allowed) == 0
	}
	if !l.Port.Protocol.IsHTTP() {
		return nil, false
	}
	paths := intent.Condition{Key: "request.path"}
	if prefix := p.spec.PathPrefix(); prefix != "" {
		paths.Values = []string{prefix, prefix + "/*"}
	}
	for _, prefix := range longerPrefixes(p) {
		paths.NotValues = append(paths.NotValues, prefix, prefix+"/*")
	}
	if len(paths.Values)+len(paths.NotValues) > 0 {
		conditions = append(conditions, paths)
	}
	return conditions, l.IsClosed
}

// IsIngressClient reports whether all calls of a client are among those from outside the mesh.
func IsIngressClient(st *state.State, client *intent.Object) bool {
	if client.ClientSpec().Plaintext {
		return false
	}
	svc := st.Get(client.Path.Service())
	return st.IsOutsideClient(client) && len(outsidePorts(st, svc)) > 0 && intent.MergeServiceSpecs(st.IntentsOfService(svc)).TLSMode() == intent.TLSMutual
}
