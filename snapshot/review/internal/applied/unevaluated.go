package applied

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	networking "istio.io/api/networking/v1alpha3"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// ProxyTypes are the object types that can make arbitrary changes to the proxies that they select.
var ProxyTypes = []resource.TypeID{resource.Sidecar, resource.EnvoyFilter, resource.WasmPlugin, resource.TrafficExtension}

// GatewayRouteTypes are the routes of the Gateway API, which may have a Service as their parent.
var GatewayRouteTypes = []resource.TypeID{resource.HTTPRoute, resource.GRPCRoute, resource.TLSRoute, resource.TCPRoute}

// AddUnevaluated appends the objects in all to w.NotEvaluated, skipping duplicates.
func AddUnevaluated(w *response.Way, all ...response.Unevaluated) {
	if len(all) == 0 {
		return
	}
	isListed := make(map[response.Unevaluated]bool, len(w.NotEvaluated)+len(all))
	for _, u := range w.NotEvaluated {
		isListed[u] = true
	}
	for _, u := range all {
		if !isListed[u] {
			w.NotEvaluated = append(w.NotEvaluated, u)
			isListed[u] = true
		}
	}
}

// UnevaluatedAtProxy returns the raw objects that change p's proxies in ways that can't be evaluated. A Sidecar
// affects calls to the pods (isCalled) only if it has ingress listeners, and never affects a gateway.
func (s *Finder) UnevaluatedAtProxy(p Pods, isCalled bool) (out []response.Unevaluated) {
	for _, o := range s.RawObjectsOf(p, ProxyTypes...) {
		if sidecar, ok := o.Spec.(*networking.Sidecar); ok {
			coversDirection := !isCalled || len(sidecar.Ingress) > 0
			if p.IsGateway || !coversDirection {
				continue
			}
		}
		out = append(out, o.Unevaluated("modifies a proxy on the call's path"))
	}
	return out
}

// UnevaluatedAtGateway returns the raw objects that may refuse or modify calls at an ingress or egress gateway.
func (s *Finder) UnevaluatedAtGateway(cluster intent.Path, g *v1.Gateway) []response.Unevaluated {
	p := GatewayPods(cluster, g)
	out := s.UnevaluatedAtProxy(p, true)
	for _, o := range s.RawObjectsOf(p, resource.AuthorizationPolicy) {
		out = append(out, o.Unevaluated("may refuse the calls at the gateway"))
	}
	return out
}

// A HostUse describes the generated objects that a proxy has for a host. They decide which raw
// objects for the host have an effect.
type HostUse struct {
	Host string
	// ruleNamespace is the namespace of the generated DestinationRule. istiod looks in the proxy's namespace
	// first, where a wildcard host is enough to match, and then in the service's namespace.
	RuleNamespace string
	// usesAutoMTLS is true if the host may have no generated DestinationRule, so that a wildcard rule applies.
	UsesAutoMTLS bool
	// hasOwnRoutes is true if the proxy's namespace has a private VirtualService, which takes precedence over
	// VirtualServices in other namespaces and those with wildcard hosts.
	HasOwnRoutes bool
	// isDestination is true if the host is the destination of a route, so the host's own routes don't apply.
	IsDestination bool
}

// UnevaluatedForHost returns the raw objects that affect calls to use.host from the pods in from.
func (s *Finder) UnevaluatedForHost(from Pods, use HostUse) (out []response.Unevaluated) {
	if !s.HasRawObjects() {
		return nil
	}
	for _, o := range s.rawObjects(from.Cluster, topology.ResourcesNaming(s.State, use.Host)) {
		isOwn := from.Namespace == "" || o.Namespace == from.Namespace
		isVisible := func(exportTo []string) bool {
			if from.Namespace == "" {
				return true
			}
			namespaces := resource.VisibleNamespaces(o.Namespace, exportTo)
			return slices.Contains(namespaces, "*") || slices.Contains(namespaces, from.Namespace)
		}

		switch spec := o.Spec.(type) {
		case *networking.DestinationRule:
			isSelected, _ := from.isSelectedBy(o, s.State.Get(from.Cluster).ClusterSpec())
			competes := o.Namespace == use.RuleNamespace
			isDuplicate := competes && spec.Host == use.Host
			takesPrecedence := isOwn && !competes && MatchesHost(use.Host, spec.Host)
			isDefault := competes || o.Namespace == s.State.Get(from.Cluster).ClusterSpec().RootNamespace()
			replacesAutoMTLS := use.UsesAutoMTLS && isDefault && MatchesHost(use.Host, spec.Host)
			disablesMTLS := replacesAutoMTLS && setsOtherTLS(spec.TrafficPolicy)
			mayOverride := isDuplicate || takesPrecedence || disablesMTLS
			if isSelected && isVisible(spec.ExportTo) && mayOverride {
				out = append(out, o.Unevaluated("may override the generated DestinationRule for "+use.Host))
			}
		case *networking.VirtualService:
			isForCaller := len(spec.Gateways) == 0 || slices.Contains(spec.Gateways, "mesh")
			if from.IsGateway {
				isForCaller = slices.ContainsFunc(spec.Gateways, func(name string) bool { return name != "mesh" })
			}
			competes := isOwn && slices.Contains(spec.Hosts, use.Host)
			isOverridden := use.IsDestination || (use.HasOwnRoutes && !competes)
			appliesToCaller := isForCaller && isVisible(spec.ExportTo)
			if appliesToCaller && !isOverridden && MatchesHost(use.Host, spec.Hosts...) {
				out = append(out, o.Unevaluated("routes calls to "+use.Host))
			}
		case *networking.ServiceEntry:
			if isVisible(spec.ExportTo) && slices.Contains(spec.Hosts, use.Host) {
				out = append(out, o.Unevaluated("has endpoints for "+use.Host))
			}
		}
	}
	return out
}

// setsOtherTLS reports whether a traffic policy uses anything but Istio's mutual TLS for any port.
func setsOtherTLS(policy *networking.TrafficPolicy) bool {
	isOther := func(tls *networking.ClientTLSSettings) bool {
		return tls != nil && tls.Mode != networking.ClientTLSSettings_ISTIO_MUTUAL
	}
	isOtherOnPort := func(p *networking.TrafficPolicy_PortTrafficPolicy) bool { return isOther(p.Tls) }
	return isOther(policy.GetTls()) || slices.ContainsFunc(policy.GetPortLevelSettings(), isOtherOnPort)
}

// MatchesHost reports whether a host matches one of Istio's host names, which may begin with *.
func MatchesHost(host string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return intent.MatchesHost(host, name) })
}

// UnevaluatedGatewayRoutes returns the raw Gateway API routes that are attached to service and apply to calls
// from the pods in from.
func (s *Finder) UnevaluatedGatewayRoutes(from Pods, namespace, service string) (out []response.Unevaluated) {
	for _, o := range s.rawObjectsIn(from.Cluster, []string{from.Namespace, namespace}, GatewayRouteTypes...) {
		spec := o.Spec.(*structpb.Struct).GetFields()["spec"].GetStructValue()
		for _, parent := range spec.GetFields()["parentRefs"].GetListValue().GetValues() {
			ref := parent.GetStructValue().GetFields()
			if ref["kind"].GetStringValue() == "Service" && ref["name"].GetStringValue() == service {
				out = append(out, o.Unevaluated("routes calls to Service "+service))
			}
		}
	}
	return out
}

// UnevaluatedNetworkPolicies returns the raw NetworkPolicies that may restrict p's connections in the given
// direction.
func (s *Finder) UnevaluatedNetworkPolicies(p Pods, direction networkingv1.PolicyType) (out []response.Unevaluated) {
	for _, o := range s.rawObjectsIn(p.Cluster, []string{p.Namespace}, resource.NetworkPolicy) {
		spec := admit.NetworkPolicyOf(o)
		applies := admit.LimitsDirection(spec, direction)
		for key, value := range p.Labels {
			applies = applies && cmp.Or(spec.PodSelector.MatchLabels[key], value) == value
		}
		if applies {
			out = append(out, o.Unevaluated("may restrict the connections"))
		}
	}
	return out
}
