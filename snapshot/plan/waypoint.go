package plan

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// A Waypoint is the proxy that handles calls to a service in ambient mode. A group has a waypoint on a cluster
// if any of its intents needs features there that ztunnel lacks. Only those intents' services use the waypoint.
//
// The waypoint enforces the same access rules as sidecars would (see [planAccess]). The pods keep the policies
// that are needed for callers that don't go through the waypoint (see [accessBehindWaypoint]).
type Waypoint struct {
	Name            string   // "" if the service has none
	IsUsedByIngress bool     // ingress gateways also send calls through the waypoint
	Access          []Access // one for each service intent that selects the pods, translated to service ports

	// Routes holds the routing rules as a single table that sidecars can also use. It may be nil.
	Routes *RouteTable
	// HasPortRoutes is true if PortRoutes can replace Routes, which requires that no sidecars remain and no
	// rule splits non-HTTP connections.
	HasPortRoutes bool
	PortRoutes    []PortRoutes
}

// PortRoutes holds the routes for one HTTP port, for all callers.
type PortRoutes struct {
	Port int
	HTTP []HTTPRoute
}

// A ZtunnelMode specifies how a policy is adapted for ztunnel when its pods are behind a waypoint. ztunnel
// can't inspect requests, and must not allow a call that it can't evaluate.
type ZtunnelMode int

// The ztunnel modes.
const (
	ZtunnelUnchanged         ZtunnelMode = iota // ztunnel receives the same policy as sidecars
	ZtunnelOnly                                 // no pod has a sidecar, so the DENY policy omits conditions on requests
	ZtunnelDeniesConnections                    // ztunnel denies every connection that could carry a denied request
	ZtunnelAllowsNobody                         // the ALLOW policy takes effect only at sidecars
)

// ztunnelKeys lists the condition keys that ztunnel can evaluate.
var ztunnelKeys = []string{"source.ip", "source.namespace", "source.principal", "destination.ip", "destination.port"}

// IsL4Condition reports whether ztunnel can evaluate conditions with the given key.
func IsL4Condition(key string) bool { return slices.Contains(ztunnelKeys, key) }

// UsedWaypoint is like [WaypointOf], but returns "" if the objects that would use the waypoint are omitted
// because of a conflict.
func UsedWaypoint(st *state.State, unit, cluster *intent.Object) string {
	name := WaypointOf(st, unit, cluster)
	if name == "" || topology.IsLeftOut(st, unit, topology.ServicePart, cluster.Path) {
		return ""
	}
	return name
}

// WaypointOf returns the name of the waypoint that a service needs on a cluster, or "".
func WaypointOf(st *state.State, unit, cluster *intent.Object) string {
	spec, isService := unit.Spec.(*v1.ServiceSpec)
	if !isService {
		return ""
	}
	group := unit.Path.Group()
	isNeeded := ServedPlane(st, unit, cluster).HasZtunnel() && topology.IsAppOnCluster(st, group, spec.App, cluster) &&
		slices.ContainsFunc(append(overlappingServices(st, unit, cluster.Path), unit), func(o *intent.Object) bool {
			return NeedsL7(st, o)
		})
	if !isNeeded {
		return ""
	}
	return naming.Object(group, naming.Waypoint)
}

// NeedsL7 reports whether svc uses any feature that requires Envoy.
func NeedsL7(st *state.State, svc *intent.Object) bool {
	spec := svc.ServiceSpec()
	t := spec.TrafficPolicy
	hasL7TrafficPolicy := t != nil && (t.LoadBalancing != nil || t.CircuitBreaking != nil)
	if len(spec.JWT) > 0 || spec.EffectiveTLSMode() == v1.TLSSimple || hasL7TrafficPolicy {
		return true
	}
	if checksRemoteIP(st, svc) {
		return true
	}
	for range topology.RoutingRules(st, svc.Path) {
		return true
	}
	for o := range st.List(intent.KindClientRule, svc.Path) {
		if isL7(o.ClientRuleSpec(), spec) {
			return intent.RestrictsCallers(svc)
		}
	}
	return false
}

// isL7 reports whether enforcing rule requires more than ztunnel can do.
func isL7(rule *v1.ClientRuleSpec, service *v1.ServiceSpec) bool {
	methods, paths := intent.HTTPLimits(rule)
	limitsRequests := service.IsHTTP() && len(methods)+len(paths)+len(rule.Users) > 0
	return limitsRequests || slices.ContainsFunc(rule.When, func(c v1.Condition) bool { return !IsL4Condition(c.Key) })
}

// checksTokens reports whether the tokens in calls to the pods must be validated.
func (p *service) checksTokens() bool {
	return slices.ContainsFunc(p.podServices(), func(o *intent.Object) bool { return len(o.ServiceSpec().JWT) > 0 })
}

// waypointIdentity returns the identity of svc's waypoint, which runs in p's namespace.
func waypointIdentity(p *service, svc *intent.Object) Identity {
	return Identity{
		TrustDomain:    p.clusterSpec.TrustDomain,
		Namespace:      p.Namespace,
		ServiceAccount: naming.Object(svc.Path.Group(), naming.Waypoint),
	}
}

// ingressUsesWaypoint reports whether ingress gateways send calls through the waypoint. Gateways do their own
// routing, so they need the waypoint only to check tokens, caller addresses and the rules of their own client.
func ingressUsesWaypoint(p *service) bool {
	if p.Ambient.Waypoint.Name == "" {
		return false
	}
	checksAddresses := func(o *intent.Object) bool { return checksRemoteIP(p.state, o) }
	return p.checksTokens() || p.hasGatewayClient() || slices.ContainsFunc(p.podServices(), checksAddresses)
}

// planWaypoint adds the access rules and routes to the service's waypoint.
func planWaypoint(p *service) {
	w := &p.Ambient.Waypoint
	w.IsUsedByIngress = ingressUsesWaypoint(p)
	w.Access = waypointAccess(p)
	if len(p.rules) == 0 {
		return
	}
	var from []callerLocation
	for _, c := range append(callerNamespaces(p.clients), CallerNamespace{}) {
		from = append(from, callerLocation{host: p.KubernetesHost, namespace: c.Namespace, isShared: true})
	}
	w.Routes = routeTable(p, slices.Compact([]string{p.KubernetesHost, p.Host}), from, nil)
	hasConnections := slices.ContainsFunc(p.Ports, func(port v1.ServicePort) bool { return !port.Protocol.IsHTTP() })
	w.HasPortRoutes = p.Ambient.Plane == v1.Ambient && (!hasConnections || connectionRule(p.rules) == defaultRule)
	for _, port := range p.Ports {
		if w.HasPortRoutes && port.Protocol.IsHTTP() { // like an ingress gateway, a waypoint does not route by client
			w.PortRoutes = append(w.PortRoutes, PortRoutes{port.Port, httpRoutes(p, []callerLocation{ingressLocation(p)}, port, nil)})
		}
	}
}

// waypointAccess returns the waypoint's access rules. As with a sidecar, they cover all service intents that
// select the pods. Otherwise an open service could be used to bypass a restricted service with the same pods.
// The rules are derived from the clients and their rules in access.go.
func waypointAccess(p *service) (all []Access) {
	ports := servicePorts{}
	for _, port := range p.Ports {
		target := strconv.Itoa(port.PodPort())
		ports[target] = append(ports[target], strconv.Itoa(port.Port))
	}
	for _, in := range p.podServices() {
		atPods := SidecarAccess(p.state, in, p.cluster).ServerConfig.Access
		access := Access{Service: in.Path, JWT: atPods.JWT}
		for _, policy := range atPods.Policies {
			policy.Rules = ports.translateRules(policy.Rules)
			if policy.Kind != OpenPortPolicy && (len(policy.Rules) > 0 || policy.Action == v1.Allow) {
				access.Policies = append(access.Policies, policy)
			}
		}
		all = append(all, access)
	}
	return all
}

// servicePorts maps each pod port to the service ports that target it. A sidecar sees pod ports, whereas a
// waypoint sees service ports.
type servicePorts map[string][]string

// translateRules converts the pod ports in rules to service ports, and drops the rules that no call to the
// service can match.
func (s servicePorts) translateRules(rules []AccessRule) (out []AccessRule) {
	for _, rule := range rules {
		var scopes []Scope
		for _, scope := range rule.Scopes {
			if translated, canMatch := s.translateScope(scope); canMatch {
				scopes = append(scopes, translated)
			}
		}
		if len(scopes) > 0 {
			out = append(out, AccessRule{rule.Callers, scopes})
		}
	}
	return out
}

func (s servicePorts) translateScope(scope Scope) (out Scope, canMatch bool) {
	out.Users = scope.Users
	out.NotUsers = scope.NotUsers
	for _, op := range scope.Operations {
		if s.translate(&op.Ports, &op.NotPorts) {
			out.Operations = append(out.Operations, op)
		}
	}
	canMatch = len(scope.Operations) == 0 || len(out.Operations) > 0
	if slices.ContainsFunc(out.Operations, Operation.isUnlimited) {
		out.Operations = nil
	}
	for _, c := range scope.Conditions {
		canMatch = canMatch && (c.Key != "destination.port" || s.translate(&c.Values, &c.NotValues))
		if len(c.Values)+len(c.NotValues) > 0 {
			out.Conditions = append(out.Conditions, c)
		}
	}
	return out, canMatch
}

func (s servicePorts) translate(ports, notPorts *[]string) (canMatch bool) {
	isLimited := len(*ports) > 0
	*ports = s.leadingTo(*ports)
	*notPorts = s.leadingTo(*notPorts)
	return !isLimited || len(*ports) > 0
}

func (s servicePorts) leadingTo(podPorts []string) (out []string) {
	for _, port := range podPorts {
		out = append(out, s[port]...)
	}
	return out
}

// accessBehindWaypoint returns the access rules for pods that have a waypoint, which prevent callers from
// bypassing it. While some pods still have sidecars, all policies are kept, and ztunnel refuses the calls that
// it can't evaluate.
func accessBehindWaypoint(p *service, access Access, out *report) Access {
	var waypoints []Identity
	for _, in := range p.podServices() {
		waypoints = append(waypoints, waypointIdentity(p, in))
	}
	slices.SortFunc(waypoints, func(a, b Identity) int { return cmp.Compare(a.ServiceAccount, b.ServiceAccount) })
	waypoints = slices.Compact(waypoints)

	isAmbient := p.Ambient.Plane == v1.Ambient
	checksTokens := p.checksTokens()
	if isAmbient {
		access.JWT = nil
		access.Policies = directPolicies(p, access.Policies, out)
	}
	for i := range access.Policies {
		policy := &access.Policies[i]
		isForClients := policy.Kind == ClientPolicy || policy.Kind == PeerPolicy
		switch {
		case policy.Action == v1.Deny: // kept, because the ALLOW policy that it restricts may be deleted later
			policy.Ztunnel = ZtunnelDeniesConnections
			if isAmbient {
				policy.Ztunnel = ZtunnelOnly
			}
			for j := range policy.Rules {
				policy.Rules[j].Callers.Except = waypoints // the client's identity may cover the waypoints' whole namespace
			}
		case !isAmbient && checksTokens,
			!isAmbient && isForClients && deniesByL7Condition(p):
			policy.Ztunnel = ZtunnelAllowsNobody
		}
	}

	action := v1.Allow
	rule := AccessRule{Callers{Identities: []Identity{waypointIdentity(p, p.intent)}}, portScopes(p.Pods.Ports)}
	if !hasRestrictedPods(p) {
		if !checksTokens || !isAmbient {
			return access // the waypoint only routes
		}
		action = v1.Deny
		rule = AccessRule{Callers{IsEverybody: true, Except: waypoints}, []Scope{{Operations: nonWaypointOperations(p)}}}
	}
	access.Policies = append(access.Policies, Policy{Kind: WaypointPolicy, Owner: p.intent.Path, Action: action, Rules: []AccessRule{rule}})
	return access
}

// closeToZtunnel protects pods that should have sidecars but are ambient by mistake. ztunnel would ignore rules
// that deny requests or check tokens, so if there are such rules, it must allow no callers.
func closeToZtunnel(access Access) {
	deniesRequests := func(p Policy) bool { return p.Kind == ClientPolicy && p.Action == v1.Deny }
	if len(access.JWT) == 0 && !slices.ContainsFunc(access.Policies, deniesRequests) {
		return
	}
	for i, policy := range access.Policies {
		if policy.Action == v1.Allow && !policy.IsDryRun {
			access.Policies[i].Ztunnel = ZtunnelAllowsNobody
		}
	}
}

// directPolicies removes the ALLOW policies for callers whose requests only the waypoint can check. Other
// callers may bypass the waypoint, so their calls keep working while a new waypoint starts.
func directPolicies(p *service, policies []Policy, out *report) []Policy {
	usesWaypoint := map[intent.Path]bool{}
	for _, c := range p.clients {
		callsByAddress := len(c.Spec.CIDRs) > 0 && !p.callsOnlyThroughIngress(&c)
		isDirect := callsByAddress || (c.runsHere && p.planeOf(&c).HasSidecars())
		if isDirect && needsWaypointFor(p, &c) {
			out.problem(warning.WaypointRequired, c.Path,
				"the client's calls from sidecars and from outside the mesh are refused, because they don't go through the waypoint that checks requests: keep app %s on sidecars for as long as app %s has a sidecar",
				p.spec.App, c.Spec.App)
		}
		usesWaypoint[c.Path] = needsWaypointFor(p, &c)
	}
	for i, policy := range policies {
		if policy.Action == v1.Allow {
			policies[i].Rules = slices.DeleteFunc(policy.Rules, IsOutsideRule)
		}
	}
	return slices.DeleteFunc(policies, func(policy Policy) bool {
		return policy.Action == v1.Allow && (usesWaypoint[policy.Owner] || p.checksTokens())
	})
}

// needsWaypointFor reports whether evaluating client c's calls requires a waypoint.
func needsWaypointFor(p *service, c *Client) bool {
	return p.checksTokens() || hasL7Rules(p.state, c, p.spec)
}

// hasL7Rules reports whether the rules of client c, which calls a service with the given spec, inspect requests.
func hasL7Rules(st *state.State, c *Client, spec *v1.ServiceSpec) bool {
	needsL7 := func(rule ClientRule) bool { return isL7(rule.Spec, spec) }
	return intent.RestrictsCallers(st.Get(c.Path.Service())) && slices.ContainsFunc(c.ClientRules, needsL7)
}

// NeedsWaypoint reports whether only a waypoint could check a client's calls to the ambient pods of its service.
func NeedsWaypoint(st *state.State, client *intent.Object) bool {
	spec := st.Get(client.Path.Service()).ServiceSpec()
	return len(spec.JWT) > 0 || hasL7Rules(st, new(NewClient(st, client)), spec)
}

// deniesByL7Condition reports whether the pods have a DENY rule with a condition that ztunnel can't evaluate,
// and therefore never matches.
func deniesByL7Condition(p *service) bool {
	return p.hasClientRule(func(rule *v1.ClientRuleSpec) bool {
		return rule.Action != v1.Allow && slices.ContainsFunc(rule.When, func(c v1.Condition) bool { return !IsL4Condition(c.Key) })
	})
}

// hasRestrictedPods reports whether the pods have an ALLOW policy, and therefore refuse any call that no policy
// allows.
func hasRestrictedPods(p *service) bool {
	return slices.ContainsFunc(p.podServices(), func(o *intent.Object) bool {
		return o.ServiceSpec().HasSidecar() && intent.RestrictsCallers(o)
	})
}
