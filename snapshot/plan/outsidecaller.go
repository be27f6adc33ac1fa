package plan

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// Callers outside the mesh arrive with an ingress gateway's identity. If any of a service's clients has CIDRs,
// an outside caller's address must be in one client's CIDRs, and that client's rules apply to the
// caller.
//
// HTTP requests are checked at the pods. The gateway appends the connection's source address to
// X-Forwarded-For, and the sidecar or waypoint uses the last entry as remote.ip, so a caller can't forge the
// address. (A policy at the gateway would have to be a DENY policy, which Istio would apply without its HTTP
// conditions to all other services' connections on that gateway.) Other protocols don't carry the caller's
// address, so their connections are checked at the gateways.

const remoteIPKey = "remote.ip"

// An AddressFilter specifies the source addresses from which gateways accept connections to a listener.
type AddressFilter struct {
	Allowed, Denied []string      // CIDRs; a denied address is refused even if it is allowed
	Origins         []intent.Path // the clients whose CIDRs the filter was built from
}

// An outsidePort is a pod port that callers outside the mesh can reach.
type outsidePort struct {
	number string
	isHTTP bool
	users  []string // the request principals accepted by the service that exposes the port
}

// outsidePorts returns the ports of svc that are exposed by any intent for the same Kubernetes Service.
func outsidePorts(st *state.State, svc *intent.Object) (ports []outsidePort) {
	own := TargetPorts(svc.ServiceSpec().AllPorts())
	for _, in := range topology.IntentsOfService(st, svc) {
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

func podPort(e *v1.Exposure) string { return strconv.Itoa(e.Port.PodPort()) }

func hasPort(ports []outsidePort, number string) bool {
	return slices.ContainsFunc(ports, func(port outsidePort) bool { return port.number == number })
}

// limitingServices returns the subset of services that expose the same pod port as e, and accept outside
// callers only from their clients' CIDRs.
func limitingServices(st *state.State, services []*intent.Object, e *v1.Exposure) (out []*intent.Object) {
	for _, in := range services {
		if topology.RestrictsAddresses(st, in) && hasPort(outsidePorts(st, in), podPort(e)) {
			out = append(out, in)
		}
	}
	return out
}

// checksRemoteIP reports whether the service's pods need to see the addresses of callers outside the mesh.
func checksRemoteIP(st *state.State, svc *intent.Object) bool {
	return slices.ContainsFunc(outsidePorts(st, svc), func(port outsidePort) bool { return port.isHTTP }) &&
		topology.RestrictsAddresses(st, svc)
}

// IsExposedByAny reports whether any intent for the same Kubernetes Service exposes one of the service's ports.
func IsExposedByAny(st *state.State, svc *intent.Object) bool { return len(outsidePorts(st, svc)) > 0 }

// ChecksAddressesAtGateway reports whether the service has an exposed port at which only a gateway can see the caller's address.
func ChecksAddressesAtGateway(st *state.State, svc *intent.Object) bool {
	return slices.ContainsFunc(outsidePorts(st, svc), func(port outsidePort) bool { return !port.isHTTP })
}

// guardListener makes the gateways restrict listener l when the pods can't check outside callers' addresses or
// tokens. An HTTP listener then responds to every request with status 403, and a non-HTTP listener gets an
// address filter. guardListener returns false if the gateways can't enforce the restriction, in which case the
// listener must not be generated.
func guardListener(p *service, x *Ingress, l *Listener, out *report) bool {
	if l.Port.Protocol.IsHTTP() {
		isLimited := p.spec.NeedsOutsideToken() || len(limitingServices(p.state, p.podServices(), &l.Exposure)) > 0
		l.IsClosed = isLimited && (p.spec.EffectiveTLSMode() != v1.TLSIstioMutual || p.inRootNamespace())
		if l.IsClosed {
			out.problem(warning.OutsideCallersRefused, p.intent.Path,
				"all requests from outside the mesh are refused: to check cidrs and tokens, the pods must have a sidecar, use tlsMode %s, and run outside Istio's root namespace",
				v1.TLSIstioMutual)
		}
		return true
	}
	limiting := limitingServices(p.state, topology.IntentsOfService(p.state, p.intent), &l.Exposure)
	if len(limiting) == 0 {
		if p.spec.NeedsOutsideToken() {
			out.problem(warning.TokenNeedsHTTP, p.intent.Path,
				"calls from outside the mesh to port %d are refused, because they require a token (jwt) and only HTTP can carry tokens",
				l.Port.Port)
		}
		return !p.spec.NeedsOutsideToken()
	}
	for _, g := range x.Gateways {
		if l.IngressPort == v1.IngressServicePort && g.TargetPort(l.Port.Port) == 0 {
			out.problem(warning.PortNotExposed, p.intent.Path,
				"port %d is not exposed, because checking cidrs requires the port's targetPort in the Service of gateway %s: add the port to the gateway's tcpPorts in the cluster record",
				l.Port.Port, g.Name)
			return false
		}
	}
	l.Addresses = addressFilter(p, limiting, podPort(&l.Exposure))
	return true
}

// addressFilter returns the addresses from which the services' clients may connect to a non-HTTP port. A
// gateway can't evaluate client rule conditions, so an ALLOW rule with conditions allows nothing, and
// a DENY rule applies regardless of its conditions.
func addressFilter(p *service, services []*intent.Object, port string) *AddressFilter {
	f := &AddressFilter{}
	covers := func(s Scope) bool { return len(s.operationsAt(port)) > 0 }
	admits := func(s Scope) bool { return covers(s) && !s.isHTTP && len(s.Conditions) == 0 }
	for _, in := range services {
		spec := in.ServiceSpec()
		for _, o := range topology.ClientsWithCIDRs(p.state, in.Path) {
			c := NewClient(p.state, o)
			allow, deny := c.SplitByAction()
			isAllowed := !p.spec.NeedsOutsideToken()
			if topology.RestrictsClient(p.state, o) {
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

// operationsAt returns the scope's operations that apply to the given pod port. A scope without operations is
// treated as having one unrestricted operation.
func (s Scope) operationsAt(port string) []Operation {
	if len(s.Operations) == 0 {
		return []Operation{{}}
	}
	return slices.DeleteFunc(slices.Clone(s.Operations), func(op Operation) bool {
		return (len(op.Ports) > 0 && !slices.Contains(op.Ports, port)) || slices.Contains(op.NotPorts, port)
	})
}

// outsideRules returns the authorization rule that matches client c's HTTP requests through ingress gateways,
// limited to scopes. It returns nil if no such request is possible. A client without ALLOW rules must
// present a token if the service accepts tokens. For any other client, the client rules determine which
// requests need a token.
func outsideRules(p *service, c *Client, action v1.Action, scopes []Scope) []AccessRule {
	if len(c.Spec.CIDRs) == 0 || c.Spec.Plaintext {
		return nil
	}
	ports := slices.DeleteFunc(outsidePorts(p.state, p.intent), func(port outsidePort) bool { return !port.isHTTP })
	var kept []Scope
	for _, s := range scopes {
		s.Conditions = append([]v1.Condition{{Key: remoteIPKey, Values: sorted.Unique(c.Spec.CIDRs)}}, s.Conditions...)
		for _, port := range ports {
			matching := s.operationsAt(port.number)
			if len(matching) == 0 {
				continue
			}
			if action == v1.Deny {
				kept = append(kept, s) // a DENY scope is not limited to the gateway's port
				break
			}
			part := s
			part.Operations = atGatewayPort(p, port.number, matching)
			if !topology.RestrictsClient(p.state, p.state.Get(c.Path)) {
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

// atGatewayPort returns the operations' methods and paths, restricted to the port that gateways forward to.
func atGatewayPort(p *service, port string, all []Operation) (out []Operation) {
	for _, op := range all {
		op.Ports = nil
		op.NotPorts = nil
		if at := gatewayOperations(p, []string{port}); len(at) > 0 {
			op.Ports = at[0].Ports
			op.NotPorts = at[0].NotPorts
		}
		if op.isUnlimited() {
			return nil
		}
		out = append(out, op)
	}
	return out
}

// IsOutsideRule reports whether r checks the address of the gateway's caller, which ztunnel can't see.
func IsOutsideRule(r AccessRule) bool {
	return slices.ContainsFunc(r.Scopes[0].Conditions, func(c v1.Condition) bool { return c.Key == remoteIPKey })
}

// ingressPolicies returns the policy that lets the ingress gateways call the exposed ports of a service that
// restricts its callers. The policy omits the HTTP ports that accept only the clients' CIDRs, which
// outsideRules covers.
func ingressPolicies(p *service, x *Ingress, out *report) []Policy {
	if x == nil {
		return nil
	}
	if p.spec.EffectiveTLSMode() != v1.TLSIstioMutual {
		out.problem(warning.OutsideCallersRefused, p.intent.Path,
			"calls from outside the mesh are refused: ingress gateways are identified by mutual TLS, which tlsMode %s does not use. Use ISTIO_MUTUAL, or set authorization to open",
			p.spec.EffectiveTLSMode())
	}

	var scopes []Scope
	var ports []string // the ports that require no token
	for _, l := range x.Listeners {
		limiting := limitingServices(p.state, p.podServices(), &l.Exposure)
		users := ingressUsers(p.spec)
		if p.spec.IsAudited() && topology.ListsAddresses(p.state, p.intent) {
			limiting = append(limiting, p.intent)
		}
		switch port := podPort(&l.Exposure); {
		case !l.Port.Protocol.IsHTTP():
			ports = append(ports, port)
		case len(limiting) > 0:
			for _, other := range limiting {
				if other.Path == p.intent.Path {
					continue
				}
				if !intent.IsSameService(other, p.intent) || other.ServiceSpec().IsExposed() {
					out.problem(warning.ExposedPortShared, p.intent.Path,
						"%s exposes port %s of the same pods, and the pods can't distinguish the two services: only clients with cidrs may call from outside the mesh, and a client of either service may call both. Use allow to limit their calls",
						other.Path, port)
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
	return []Policy{{Kind: IngressPolicy, Owner: p.intent.Path, Action: v1.Allow, Rules: []AccessRule{{ingressCallers(p), scopes}}}}
}

// ingressUsers returns the request principals that may call from outside the mesh:
// every user of the issuers that the service accepts. It is empty when the service
// does not accept tokens.
func ingressUsers(spec *v1.ServiceSpec) []string {
	var out []string
	for _, rule := range spec.JWT {
		out = append(out, rule.Issuer+"/*")
	}
	return sorted.Unique(out)
}

// callsOnlyThroughIngress reports whether c can't connect to the pods directly, because it runs outside the
// mesh and the pods require mutual TLS. Workloads in the mesh never match such a client, even if their address
// is in its CIDRs.
func (p *service) callsOnlyThroughIngress(c *Client) bool {
	needsMutualTLS := p.spec.EffectiveTLSMode() == v1.TLSIstioMutual && !c.Spec.Plaintext
	return needsMutualTLS && topology.IsOutsideClient(p.state, p.state.Get(c.Path))
}

// gatewayConditions returns the conditions that calls to host at listener l must meet for gateways to forward them to
// the service. isRefused is true if gateways forward no calls.
func gatewayConditions(p *service, l *Listener, host string) (conditions []v1.Condition, isRefused bool) {
	if f := l.Addresses; f != nil {
		return []v1.Condition{{Key: remoteIPKey, Values: f.Allowed, NotValues: f.Denied}}, len(f.Allowed) == 0
	}
	if !l.Port.Protocol.IsHTTP() {
		return nil, false
	}
	paths := v1.Condition{Key: "request.path"}
	if prefix := p.spec.PathPrefix(); prefix != "" {
		paths.Values = []string{prefix, prefix + "/*"}
	}
	for _, prefix := range longerPrefixes(p, host) {
		paths.NotValues = append(paths.NotValues, prefix, prefix+"/*")
	}
	if len(paths.Values)+len(paths.NotValues) > 0 {
		conditions = append(conditions, paths)
	}
	return conditions, l.IsClosed
}

// IsIngressClient reports whether all of a client's calls arrive from outside the mesh through an ingress
// gateway.
func IsIngressClient(st *state.State, client *intent.Object) bool {
	if client.ClientSpec().Plaintext {
		return false
	}
	svc := st.Get(client.Path.Service())
	canUseIngress := topology.IsOutsideClient(st, client) && IsExposedByAny(st, svc)
	return canUseIngress && intent.MergeServiceSpecs(topology.IntentsOfService(st, svc)).EffectiveTLSMode() == v1.TLSIstioMutual
}
