package plan

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// An ExternalService is a host outside the mesh, as called by the apps in one namespace on one cluster. It
// combines the external service intents for that host, one per app and port, in path order.
//
// All intents for the host share one ServiceEntry and one DestinationRule, which are generated for the first
// intent. This is necessary because istiod merges ServiceEntries for the same host only if they are compatible,
// and applies only one DestinationRule's traffic policy. The other ports would lose their TLS settings, and
// their calls would leave in plaintext.
type ExternalService struct {
	Namespace string // the apps' namespace
	Host      string
	Addresses []string // the addresses that apps dial; if empty, proxies identify calls by host name
	Calls     []ExternalCall
	Own       *ExternalCall // the element of Calls for the unit being planned

	Gateway        *v1.Gateway // the egress gateway through which all calls leave, or nil
	GatewayCallers []Identity  // the identities whose calls the gateway forwards with Own's settings

	HasOnlyAmbientApps  bool // none of the apps in Calls has sidecars
	hasAmbientRejection bool // see [ExternalCallRejection]
}

// An ExternalCall is one app's use of one port of an external service.
type ExternalCall struct {
	Source
	Spec      *v1.ExternalServiceSpec
	PodLabels string // Spec.Labels in the form of [intent.FormatLabels]

	account string // the app's service account, or "" if it is unknown
}

// Ports returns the first ExternalCall for each port. Other Calls for the same port differ only in their app
// and credentials.
func (e *ExternalService) Ports() (out []*ExternalCall) {
	for i := range e.Calls {
		if o := &e.Calls[i]; e.firstAt(o.Spec.Port) == o {
			out = append(out, o)
		}
	}
	return out
}

func (e *ExternalService) firstAt(port int) *ExternalCall {
	return &e.Calls[slices.IndexFunc(e.Calls, func(o ExternalCall) bool { return o.Spec.Port == port })]
}

// ExternalServiceFor returns the first ExternalCall with the given port and labels, which may be "", or nil if
// there is none. Any other matching Calls have the same settings.
func (e *ExternalService) ExternalServiceFor(port int, label string) *ExternalCall {
	if i := slices.IndexFunc(e.Calls, func(o ExternalCall) bool { return o.Spec.Port == port && o.PodLabels == label }); i >= 0 {
		return &e.Calls[i]
	}
	return nil
}

// OwnsSharedObjects reports whether the external service being planned is the first, and therefore generates
// the shared objects.
func (e *ExternalService) OwnsSharedObjects() bool { return e.Own == &e.Calls[0] }

// IsBlocked reports whether calls must fail, because they can't leave the cluster as the intents require.
func (e *ExternalService) IsBlocked() bool {
	lacksGateway := e.Own.Spec.EgressGateway && e.Gateway == nil
	return lacksGateway || e.hasAmbientRejection
}

// IsPlain reports whether calls leave unmodified, to the addresses that the host resolves to in DNS.
func (e *ExternalService) IsPlain() bool {
	return !slices.ContainsFunc(e.Calls, func(o ExternalCall) bool { return !o.Spec.IsPlain() })
}

// HasCredentials reports whether any external service has certificates.
func (e *ExternalService) HasCredentials() bool {
	return slices.ContainsFunc(e.Calls, func(o ExternalCall) bool { return o.Spec.HasCredentials() })
}

func newExternalService(st *state.State, unit, cluster *intent.Object) *ExternalService {
	e := &ExternalService{Namespace: st.Namespace(unit.Path), Host: unit.ExternalServiceSpec().Host}
	for other := range topology.ExternalServicesWithSameHost(st, unit) {
		if !Concerns(st, other, cluster) {
			continue
		}
		if other.Path == unit.Path || !topology.IsLeftOut(st, other, topology.WholeIntent, cluster.Path) {
			spec := other.ExternalServiceSpec()
			e.Calls = append(e.Calls, ExternalCall{
				Source:    sourceOf(other),
				Spec:      spec,
				PodLabels: intent.FormatLabels(spec.Labels),
				account:   serviceAccountOf(st, other.Path.Group(), spec.App),
			})
		}
	}

	if i := slices.IndexFunc(e.Calls, func(o ExternalCall) bool { return o.Path == unit.Path }); i >= 0 {
		e.Own = &e.Calls[i]
	}
	return e
}

// planExternalService plans how apps call a service outside the mesh: directly from their
// sidecars, or through the cluster's egress gateway.
func planExternalService(st *state.State, unit, cluster *intent.Object, out *report) *ExternalService {
	e := newExternalService(st, unit, cluster)
	spec := e.Own.Spec
	e.Addresses = e.addresses(st, cluster)
	e.HasOnlyAmbientApps = !slices.ContainsFunc(e.Calls, func(o ExternalCall) bool {
		return topology.DataPlane(st, o.Path.Group(), o.Spec.App, cluster).HasSidecars()
	})

	if reason := ExternalCallRejection(st, unit, cluster); reason != "" {
		out.problem(warning.AmbientEgressUnsupported, unit.Path, "%s", reason)
		e.hasAmbientRejection = true
		return e
	}
	if spec.EgressGateway {
		e.Gateway = findEgressGateway(unit, cluster, out)
		e.GatewayCallers = e.gatewayCallers(out)
	}
	return e
}

// addresses returns the addresses that apps dial: the service's own, or virtual ones.
func (e *ExternalService) addresses(st *state.State, cluster *intent.Object) (out []string) {
	for _, o := range e.Calls {
		if own := o.Spec.Address(); own != "" {
			return []string{own}
		}
		if o.Spec.NeedsVIP() {
			out = virtualAddresses(st.VIP(e.Host), cluster.ClusterSpec())
		}
	}
	return out
}

// gatewayCallers returns the identities of the apps whose sidecars may use the planned external service, which
// are the apps with the same port and label.
func (e *ExternalService) gatewayCallers(out *report) (callers []Identity) {
	if reason := e.Own.gatewayRejection(); reason != "" {
		out.problem(warning.EgressCallerUnknown, e.Own.Path, "%s", reason)
	}
	for _, o := range e.Calls {
		id := Identity{TrustDomain: OwnTrustDomain, Namespace: e.Namespace, ServiceAccount: cmp.Or(o.account, AnyAccount)}
		sharesSettings := o.Spec.Port == e.Own.Spec.Port && o.PodLabels == e.Own.PodLabels
		if sharesSettings && o.gatewayRejection() == "" && !slices.Contains(callers, id) {
			callers = append(callers, id)
		}
	}
	return callers
}

// gatewayRejection returns the reason why the egress gateway refuses the app's calls, or "". An app with
// neither a known label nor a known service account is indistinguishable from the rest of its namespace, so it
// may not use a client certificate.
func (o *ExternalCall) gatewayRejection() string {
	if o.account != "" || o.PodLabels != "" || !o.Spec.HasClientCertificate() {
		return ""
	}
	return "the egress gateway refuses the app's calls, because no setting identifies the pods that may use the client certificate: set labels, or set apps." +
		o.Spec.App + ".serviceAccount in the group"
}

// CredentialRejection returns the reason why an external service's app can't use its credentials, or "".
func CredentialRejection(st *state.State, unit *intent.Object) string {
	spec := unit.ExternalServiceSpec()
	if !spec.EgressGateway {
		return ""
	}
	external := ExternalCall{
		Spec:      spec,
		PodLabels: intent.FormatLabels(spec.Labels),
		account:   serviceAccountOf(st, unit.Path.Group(), spec.App),
	}
	return external.gatewayRejection()
}

// ExternalCallRejection returns the reason why ambient mode prevents calls to an external service from cluster,
// or "".
func ExternalCallRejection(st *state.State, unit, cluster *intent.Object) string {
	if others := AmbientExternalServices(st, unit, cluster); len(others) > 0 {
		return "ambient mode does not support tls or egressGateway for an external service, so app " + others[0].ExternalServiceSpec().App +
			" needs sidecars: set its dataPlane to sidecar, or remove these fields and let the app originate TLS itself"
	}
	return ""
}

// AmbientExternalServices returns the external services for the host of unit that need a sidecar, but whose apps are ambient on cluster.
// All external services for a host in one namespace share a ServiceEntry, so a single ambient app blocks them all.
func AmbientExternalServices(st *state.State, unit, cluster *intent.Object) (found []*intent.Object) {
	if !st.MayUseAmbient() {
		return nil
	}
	for other := range topology.ExternalServicesWithSameHost(st, unit) {
		spec := other.ExternalServiceSpec()
		isDelivered := Concerns(st, other, cluster) && !topology.IsLeftOut(st, other, topology.WholeIntent, cluster.Path)
		needsSidecar := spec.EgressGateway || spec.OriginatesTLS()
		if isDelivered && needsSidecar && topology.DataPlane(st, other.Path.Group(), spec.App, cluster).HasZtunnel() {
			found = append(found, other)
		}
	}
	return found
}

// HasVirtualAddress reports whether an external service makes the sidecars of its namespace on cluster resolve its host to a
// virtual address. Calls to that address fail on each port that the ServiceEntry lacks.
func HasVirtualAddress(st *state.State, unit, cluster *intent.Object) bool {
	spec := unit.ExternalServiceSpec()
	if spec.IsPlain() {
		return spec.NeedsVIP() && topology.DataPlane(st, unit.Path.Group(), spec.App, cluster).HasSidecars()
	}
	// istiod allocates an address for an entry in the API server. Only the entry of a plain host opts out.
	isAllocatedByIstiod := cluster.ClusterSpec().Delivery == v1.DeliverBundle && spec.Resolution == "DNS"
	return spec.NeedsVIP() || isAllocatedByIstiod
}

// EgressGateway returns the egress gateway through which calls to an external service leave cluster, or nil if
// they leave directly. canLeave is false if a required gateway is missing, in which case the calls fail.
func EgressGateway(unit, cluster *intent.Object) (gateway *v1.Gateway, canLeave bool) {
	if !unit.ExternalServiceSpec().EgressGateway {
		return nil, true
	}
	gateway = findEgressGateway(unit, cluster, nil)
	return gateway, gateway != nil
}

// findEgressGateway returns the cluster's egress gateway, or reports why there is none.
func findEgressGateway(o, cluster *intent.Object, out *report) *v1.Gateway {
	g := cluster.ClusterSpec().Gateway(v1.Egress)
	switch {
	case g == nil:
		out.problem(warning.EgressGatewayMissing, o.Path,
			"calls can't leave this cluster, because it has no egress gateway: add an egress gateway to the cluster record")
	case naming.DNSLabel(g.Name) != g.Name:
		out.problem(warning.EgressGatewayMissing, o.Path,
			"calls can't leave this cluster, because its egress gateway's name %q is not a valid Kubernetes Service name: rename the gateway to match its Service",
			g.Name)
	default:
		return g
	}
	return nil
}
