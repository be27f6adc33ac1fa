package applied

import (
	"slices"
	"time"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// PolicyTypes are the object types that control who may call.
var PolicyTypes = []resource.TypeID{resource.PeerAuthentication, resource.RequestAuthentication, resource.AuthorizationPolicy}

// generatedPolicies returns the policies that service generates for the enforcing proxy on cluster.
func (s *Finder) generatedPolicies(service, cluster *intent.Object, bypassesWaypoint bool) []resource.Config {
	if bypassesWaypoint {
		return generate.SidecarPolicies(plan.ZtunnelAccess(s.State, service, cluster))
	}
	policies, isKnown := s.generated[service]
	if !isKnown {
		policies = servicePolicies{plan.ClassesOf(s.State, service, plan.AccessPart), map[plan.ClusterClass][]resource.Config{}}
		s.generated[service] = policies
	}
	class := policies.classOf(cluster)
	if policies.byClass[class] == nil {
		policies.byClass[class] = generate.SidecarPolicies(plan.SidecarAccess(s.State, service, cluster))
	}
	return policies.byClass[class]
}

// PoliciesOf returns the policies that apply to p: the raw policies, and the policies that the services
// selecting p generate for the enforcing proxy.
func (s *Finder) PoliciesOf(p Pods) []admit.Object {
	key := p.Key()
	record := s.State.Get(p.Cluster)
	if known, ok := s.policies[key]; ok {
		return known
	}

	var out []admit.Object
	isAmbient := false
	for service := range topology.ServicesSelecting(s.State, p.Namespace, key.labels) {
		isPlaced := topology.IsAppOnCluster(s.State, service.Path.Group(), service.ServiceSpec().App, record)
		if !isPlaced && !plan.IsRetainedOn(s.State, service, record) {
			continue
		}
		isAmbient = isAmbient || plan.ServedPlane(s.State, service, record).HasZtunnel()
		configs := s.generatedPolicies(service, record, p.BypassesWaypoint)
		for i := range configs {
			out = append(out, admit.Object{Config: &configs[i]})
		}
	}

	for _, o := range s.RawObjectsOf(p, PolicyTypes...) {
		policy, isAuthorization := o.Spec.(*security.AuthorizationPolicy)
		authorizesAmbientPods := isAmbient && isAuthorization
		setsWorkloadTLS := o.Type.ID == resource.PeerAuthentication && len(admit.SelectorOf(o)) > 0
		switch {
		case o.Doubt != "":
		case authorizesAmbientPods && (p.IsTarget || !ambient.IsL4(policy)):
			o.Doubt = "behaves differently on ambient pods than on sidecars"
		case setsWorkloadTLS && s.State.Get(p.Cluster).ClusterSpec().Delivery == v1.DeliverBundle:
			o.Doubt = "applies only if it was installed before the generated PeerAuthentication"
			older := *o.Config
			older.CreatedAt = time.Time{}
			o.Config = &older
		}
		out = append(out, o)
	}
	out = append(out, ClosingPolicies(s.State, p.Namespace, record)...) // last, because any other policy explains more
	s.policies[key] = out
	return out
}

// IsFilteredBesideKeptAllow reports whether an exposed service restricts its outside callers, while its pods keep an ALLOW policy.
func IsFilteredBesideKeptAllow(st *state.State, service *intent.Object) bool {
	spec := service.ServiceSpec()
	isLimited := spec.HTTPExposure() != nil && (spec.NeedsOutsideToken() || topology.RestrictsAddresses(st, service))
	return isLimited && slices.ContainsFunc(topology.PodServices(st, service), intent.KeepsAllowPolicy)
}

// NetworkOf returns what the generated NetworkPolicies of p admit. See also [Finder.UnevaluatedNetworkPolicies].
func (s *Finder) NetworkOf(p Pods) admit.Network {
	network, isKnown := s.networks[p.Key()]
	if !isKnown {
		network = admit.NewNetwork(s.PoliciesOf(p))
		s.networks[p.Key()] = network
	}
	return network
}

// ClosingPolicies returns the policies that close a namespace on a cluster.
func ClosingPolicies(st *state.State, namespace string, cluster *intent.Object) (out []admit.Object) {
	for _, group := range plan.ClosingGroups(st, namespace, cluster) {
		out = append(out, admit.Object{Config: generate.ClosingPolicy(group)})
	}
	return out
}

// ClientTLSMode returns the TLS mode of a planned call. r holds the caller's routes. Istio's
// auto mTLS sends plain text to pods that refuse mutual TLS, and to all pods of a namespace that disables it.
// See https://istio.io/latest/docs/ops/configuration/traffic-management/tls-configuration/#auto-mtls.
func (s *Finder) ClientTLSMode(
	r *plan.CallerRoutes,
	planned v1.TLSMode,
	service *intent.Object,
	from, to intent.Path,
	port v1.ServicePort,
) v1.TLSMode {
	isLocalCall := from == to && service != nil
	usesAutoMTLS := isLocalCall && r != nil && r.UsesAutoMTLS()
	if !usesAutoMTLS || !s.HasRawObjects() {
		return planned
	}

	root := s.State.Get(to).ClusterSpec().RootNamespace()
	policies := s.PoliciesOf(s.PodsOf(service, to))
	ofPods, _ := admit.TLSModeAt(policies, root, port.PodPort())
	withoutSelector := slices.DeleteFunc(slices.Clone(policies), func(o admit.Object) bool { return len(admit.SelectorOf(o)) > 0 })
	ofNamespace, _ := admit.TLSModeAt(withoutSelector, root, port.PodPort())
	if !ofPods.Accepts(true) || !ofNamespace.Accepts(true) {
		return v1.TLSDisable
	}
	return planned
}

// servicePolicies holds the policies of one service, which are generated once for each class of clusters.
type servicePolicies struct {
	classOf plan.ClassFunc
	byClass map[plan.ClusterClass][]resource.Config
}
