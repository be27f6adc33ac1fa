package plan

import (
	"cmp"
	"slices"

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

	hasAmbientRefusal bool // see [ExternalCallRefusal]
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

// IsBlocked reports whether calls must fail, because they can't leave the cluster as the intents require.
func (e *ExternalService) IsBlocked() bool {
	lacksGateway := e.Own.Spec.EgressGateway && e.Gateway == nil
	return lacksGateway || e.hasAmbientRefusal
}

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
		}
	}
	if i := slices.IndexFunc(e.Outbounds, func(o Outbound) bool { return o.Path == unit.Path }); i >= 0 {
		e.Own = &e.Outbounds[i]
	}
	return e
}

// planExternalService plans how apps call a service outside the mesh: directly from their
// sidecars, or through the cluster's egress gateway.
func planExternalService(set *state.Set, unit, cluster *intent.Object, out *report) *ExternalService {
	e, record := newExternalService(set, unit, cluster), cluster.Spec.(*intent.ClusterSpec)
	spec := e.Own.Spec
	e.Addresses = e.addresses(set, cluster)
	if reason := ExternalCallRefusal(set, unit, cluster); reason != "" {
		out.problem(unit.Path, "%s", reason)
		e.hasAmbientRefusal = true
		return e
	}
	if spec.EgressGateway {
		e.Gateway, e.GatewayCallers = findEgressGateway(unit, cluster, out), e.gatewayCallers(out)
	}
	if !e.IsBlocked() && spec.HasCredentials() && spec.TLS.CredentialName == "" && record.Delivery == intent.DeliverXDS {
		out.problem(unit.Path, "this cluster takes no bundles (delivery xds), and certificates reach it in no other way: calls fail until the Secret of its bundle is applied. Set delivery to both, or name a Secret that is there in tls.credentialName")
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

// CredentialRefusal returns why the app of an outbound can't use its credentials, or "".
func CredentialRefusal(set *state.Set, unit *intent.Object) string {
	spec := unit.Spec.(*intent.OutboundSpec)
	if !spec.EgressGateway {
		return ""
	}
	outbound := Outbound{Spec: spec, account: serviceAccountOf(set, unit.Path.Group(), spec.App)}
	return outbound.gatewayRefusal()
}

// ExternalCallRefusal returns why ambient mode prevents the calls of an outbound on a cluster, or "".
// The outbounds of a namespace share one ServiceEntry for a host, so one ambient app blocks them all.
func ExternalCallRefusal(set *state.Set, unit, cluster *intent.Object) string {
	if !set.MayUseAmbient() {
		return ""
	}
	for other := range set.OutboundsWithSameHost(unit) {
		spec := other.Spec.(*intent.OutboundSpec)
		isDelivered := Concerns(set, other, cluster) && !set.IsLeftOut(other, state.WholeIntent, cluster.Path)
		needsSidecar := spec.EgressGateway || spec.OriginatesTLS()
		if isDelivered && needsSidecar && set.DataPlane(other.Path.Group(), spec.App, cluster).HasZtunnel() {
			return "ambient mode does not support tls or egressGateway for an external service, so app " + spec.App +
				" needs sidecars: set its dataPlane to sidecar, or remove these fields and let the app open TLS itself"
		}
	}
	return ""
}

// EgressGateway returns the egress gateway through which calls of an outbound leave a cluster, or nil if
// they leave it directly. canLeave is false if the gateway is missing, so that the calls fail.
func EgressGateway(unit, cluster *intent.Object) (gateway *intent.Gateway, canLeave bool) {
	if !unit.Spec.(*intent.OutboundSpec).EgressGateway {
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
