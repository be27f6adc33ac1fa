package plan

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// An ExternalService is a host outside the mesh that the apps of one namespace on one
// cluster call. It has an outbound for each app and port, in path order.
//
// All outbounds of the host share a ServiceEntry and a DestinationRule, which are
// generated for the first of them. istiod merges ServiceEntries of one host only
// when they are alike, and uses the traffic policy of only one DestinationRule: the
// other ports would lose their TLS, and their calls would leave in plain text.
type ExternalService struct {
	Namespace string // of the apps
	Host      string
	Addresses []string // that apps dial; without any, proxies recognize the calls by the host's name
	Outbounds []Outbound
	Own       *Outbound // the one of the unit that is planned

	Gateway        *intent.Gateway // the egress gateway through which all calls leave, or nil
	GatewayCallers []Identity      // whose calls the gateway passes on with the settings of Own

	Waypoint       string  // through which the calls of ambient pods leave, or ""
	WaypointPolicy *Policy // it limits who may call, because ztunnel shows the service to all namespaces

	strandsAmbient bool // sidecars need the egress gateway, which ambient pods can't call
	wantsGateway   bool // the intents ask for an egress gateway, even if the waypoint stands for it
}

// An Outbound is one app's use of one port of an external service.
type Outbound struct {
	Source
	Spec *intent.OutboundSpec

	account string // the app's service account, or "" if it is unknown
}

// Ports returns the first outbound of each port. The others differ from it only in their apps and credentials.
func (e *ExternalService) Ports() (out []*Outbound) {
	for i := range e.Outbounds {
		if o := &e.Outbounds[i]; e.firstAt(o.Spec.Port) == o {
			out = append(out, o)
		}
	}
	return out
}

func (e *ExternalService) firstAt(port int) *Outbound {
	return &e.Outbounds[slices.IndexFunc(e.Outbounds, func(o Outbound) bool { return o.Spec.Port == port })]
}

// OutboundFor returns the first outbound with a port and an appLabel, which may be "", or nil if there
// is none. The others have the same settings.
func (e *ExternalService) OutboundFor(port int, label string) *Outbound {
	if i := slices.IndexFunc(e.Outbounds, func(o Outbound) bool { return o.Spec.Port == port && o.Spec.AppLabel == label }); i >= 0 {
		return &e.Outbounds[i]
	}
	return nil
}

// OwnsSharedObjects reports whether the planned outbound is the first.
func (e *ExternalService) OwnsSharedObjects() bool { return e.Own == &e.Outbounds[0] }

// LacksGateway reports whether calls must leave through an egress gateway, and there is none.
func (e *ExternalService) LacksGateway() bool { return e.Own.Spec.EgressGateway && e.Gateway == nil }

// HasCredentials reports whether any outbound has certificates.
func (e *ExternalService) HasCredentials() bool {
	return slices.ContainsFunc(e.Outbounds, func(o Outbound) bool { return o.Spec.HasCredentials() })
}

func newExternalService(set *state.Set, unit, cluster *intent.Object) *ExternalService {
	e := &ExternalService{Namespace: set.Namespace(unit.Path), Host: unit.Spec.(*intent.OutboundSpec).ExternalServiceName}
	for other := range set.OutboundsWithSameHost(unit) {
		if Concerns(set, other, cluster) && (other.Path == unit.Path || !set.IsLeftOut(other, state.WholeIntent, cluster.Path)) {
			spec := other.Spec.(*intent.OutboundSpec)
			e.Outbounds = append(e.Outbounds, Outbound{sourceOf(other), spec, serviceAccountOf(set, other.Path.Group(), spec.App)})
			e.wantsGateway = spec.EgressGateway
		}
	}
	if i := slices.IndexFunc(e.Outbounds, func(o Outbound) bool { return o.Path == unit.Path }); i >= 0 {
		e.Own = &e.Outbounds[i]
	}
	e.chooseWaypoint(set, cluster)
	return e
}

// planExternalService plans how apps call a service outside the mesh: directly from their
// sidecars, through the cluster's egress gateway, or through a waypoint.
func planExternalService(set *state.Set, unit, cluster *intent.Object, out *report) *ExternalService {
	e, record := newExternalService(set, unit, cluster), cluster.Spec.(*intent.ClusterSpec)
	if e.strandsAmbient {
		out.problem(unit.Path, "calls of ambient pods fail while sidecars of the namespace use the egress gateway: turn off egressGateway until all apps that call the host are ambient")
	}
	spec := e.Own.Spec
	e.Addresses = e.addresses(set, cluster)
	if spec.EgressGateway {
		e.Gateway, e.GatewayCallers = findEgressGateway(unit, cluster, out), e.gatewayCallers(out)
	}
	if !e.LacksGateway() && spec.HasCredentials() && spec.TLS.CredentialName == "" && record.Delivery == intent.DeliverXDS {
		out.problem(unit.Path, "this cluster takes no bundles (delivery xds), and certificates reach it in no other way: calls fail until the Secret of its bundle is applied. Set delivery to both, or name a Secret that is there in tls.credentialName")
	}
	if e.Waypoint != "" && e.OwnsSharedObjects() {
		e.WaypointPolicy = e.waypointPolicy(out)
	}
	return e
}

// addresses returns the addresses that apps dial: the service's own, or virtual ones.
func (e *ExternalService) addresses(set *state.Set, cluster *intent.Object) (out []string) {
	for _, o := range e.Outbounds {
		if own := o.Spec.Addresses(); len(own) > 0 {
			return own
		}
		if o.Spec.NeedsVIP() {
			out = virtualAddresses(set.VIP(e.Host), clusterIPFamilies(cluster))
		}
	}
	return out
}

// gatewayCallers returns the apps whose sidecars may use the planned outbound: those with its port and label.
func (e *ExternalService) gatewayCallers(out *report) (callers []Identity) {
	if reason := e.Own.gatewayRefusal(); reason != "" {
		out.problem(e.Own.Path, "%s", reason)
	}
	for _, o := range e.Outbounds {
		id := Identity{OwnTrustDomain, e.Namespace, cmp.Or(o.account, AnyAccount)}
		if o.Spec.Port == e.Own.Spec.Port && o.Spec.AppLabel == e.Own.Spec.AppLabel && o.gatewayRefusal() == "" && !slices.Contains(callers, id) {
			callers = append(callers, id)
		}
	}
	return callers
}

// gatewayRefusal returns why an egress gateway refuses the app's calls, or "". An app of which neither
// label nor service account is known stands for its whole namespace, so it gets no client certificate.
func (o *Outbound) gatewayRefusal() string {
	if o.account != "" || o.Spec.AppLabel != "" || !o.Spec.HasClientCertificate() {
		return ""
	}
	return "the egress gateway refuses its calls, because nothing says which pods may use the client certificate: set appLabel, or add app " + o.Spec.App + " to the serviceAccounts of its group"
}

// waypointRefusal returns why the waypoint has no rule for an app's calls, or "". A waypoint has one set of
// credentials for a port, those of its first outbound.
func (e *ExternalService) waypointRefusal(o *Outbound) string {
	switch {
	case !o.Spec.HasSameCredentials(e.firstAt(o.Spec.Port).Spec):
		return "its tls does not apply to ambient pods, because the waypoint has only the credentials of another outbound intent for this port: use the same ones, or another namespace"
	case o.Spec.HasCredentials() && o.account == "":
		return "calls of ambient pods are refused, because the waypoint can't tell by a label who may use the credentials: add app " + o.Spec.App + " to the serviceAccounts of its group"
	}
	return ""
}

// CredentialRefusal returns why the app of an outbound can't use its credentials on a cluster, or "".
func CredentialRefusal(set *state.Set, unit, cluster *intent.Object) string {
	e := newExternalService(set, unit, cluster)
	switch {
	case e.Own.Spec.EgressGateway:
		return e.Own.gatewayRefusal()
	case e.Waypoint != "" && set.DataPlane(unit.Path.Group(), e.Own.Spec.App, cluster).HasZtunnel():
		return e.waypointRefusal(e.Own)
	}
	return ""
}

// EgressGateway returns the egress gateway through which calls of an outbound leave a cluster, or nil if
// they leave it directly. canLeave is false if the gateway is missing, so that the calls fail.
func EgressGateway(set *state.Set, unit, cluster *intent.Object) (gateway *intent.Gateway, canLeave bool) {
	if !unit.Spec.(*intent.OutboundSpec).EgressGateway || newExternalService(set, unit, cluster).Waypoint != "" {
		return nil, true
	}
	gateway = findEgressGateway(unit, cluster, nil)
	return gateway, gateway != nil
}

// findEgressGateway returns the cluster's egress gateway, or reports why there is none.
func findEgressGateway(o, cluster *intent.Object, out *report) *intent.Gateway {
	g := cluster.Spec.(*intent.ClusterSpec).Gateway(intent.Egress)
	switch {
	case g == nil:
		out.problem(o.Path, "this cluster has no egress gateway, so calls can't leave it: add one to its gateways")
	case naming.DNSLabel(g.Name) != g.Name:
		out.problem(o.Path, "this cluster has an egress gateway %q, which can't be the name of a Kubernetes service, so calls can't leave it: rename the gateway to its Kubernetes service", g.Name)
	default:
		return g
	}
	return nil
}

// chooseWaypoint decides how the calls of ambient pods leave the cluster. ztunnel can neither open TLS nor
// call an egress gateway: the waypoint does the first, and stands for the second.
func (e *ExternalService) chooseWaypoint(set *state.Set, cluster *intent.Object) {
	hasSidecars, hasZtunnel := false, false
	for _, o := range e.Outbounds {
		plane := set.DataPlane(o.Path.Group(), o.Spec.App, cluster)
		hasSidecars, hasZtunnel = hasSidecars || plane.HasSidecars(), hasZtunnel || plane.HasZtunnel()
	}
	if !hasZtunnel || !slices.ContainsFunc(e.Outbounds, func(o Outbound) bool { return o.Spec.EgressGateway || o.Spec.OriginatesTLS() }) {
		return
	}
	if e.strandsAmbient = hasSidecars && e.Outbounds[0].Spec.EgressGateway; e.strandsAmbient {
		return
	}
	e.Waypoint = naming.Object(e.Outbounds[0].Path.Group(), naming.Waypoint)
	for i, o := range e.Outbounds {
		direct := *o.Spec
		direct.EgressGateway, e.Outbounds[i].Spec = false, &direct
	}
}

// waypointPolicy lets the apps of the outbounds call their ports.
func (e *ExternalService) waypointPolicy(out *report) *Policy {
	policy := &Policy{Kind: WaypointPolicy, Owner: e.Own.Path, Action: intent.Allow}
	for _, o := range e.Outbounds {
		if reason := e.waypointRefusal(&o); reason != "" {
			out.problem(o.Path, "%s", reason)
			continue
		}
		account := AnyAccount
		if o.Spec.HasCredentials() || e.wantsGateway {
			account = cmp.Or(o.account, AnyAccount)
		}
		callers := Callers{Identities: []Identity{{OwnTrustDomain, e.Namespace, account}}}
		policy.Rules = append(policy.Rules, AccessRule{callers, portScopes([]string{strconv.Itoa(o.Spec.Port)})})
	}
	return policy
}
