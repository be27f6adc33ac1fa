package traffic

import (
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// proxyTypes are the object types that can make arbitrary changes to the proxies that they select.
var proxyTypes = []resource.TypeID{resource.Sidecar, resource.EnvoyFilter, resource.WasmPlugin, resource.TrafficExtension}

// gatewayRouteTypes are the routes of the Gateway API, which may have a Service as their parent.
var gatewayRouteTypes = []resource.TypeID{resource.HTTPRoute, resource.GRPCRoute, resource.TLSRoute, resource.TCPRoute}

// addUnevaluated appends the objects in all to w.NotEvaluated, skipping duplicates.
func addUnevaluated(w *response.Way, all ...response.Unevaluated) {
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

// unevaluatedAtProxy returns the raw objects that change p's proxies in ways that can't be evaluated. A Sidecar
// affects calls to the pods (isCalled) only if it has ingress listeners, and never affects a gateway.
func (s *graphBuilder) unevaluatedAtProxy(p pods, isCalled bool) (out []response.Unevaluated) {
	for _, o := range s.rawObjectsOf(p, proxyTypes...) {
		if sidecar, ok := o.Spec.(*networking.Sidecar); ok {
			coversDirection := !isCalled || len(sidecar.Ingress) > 0
			if p.isGateway || !coversDirection {
				continue
			}
		}
		out = append(out, o.unevaluated("modifies a proxy on the call's path"))
	}
	return out
}

// unevaluatedAtGateway returns the raw objects that may refuse or modify calls at an ingress or egress gateway.
func (s *graphBuilder) unevaluatedAtGateway(cluster intent.Path, g *v1.Gateway) []response.Unevaluated {
	p := gatewayPods(cluster, g)
	out := s.unevaluatedAtProxy(p, true)
	for _, o := range s.rawObjectsOf(p, resource.AuthorizationPolicy) {
		out = append(out, o.unevaluated("may refuse the calls at the gateway"))
	}
	return out
}

// A hostUse describes the generated objects that a proxy has for a host. They decide which raw
// objects for the host have an effect.
type hostUse struct {
	host string
	// ruleNamespace is the namespace of the generated DestinationRule. istiod looks in the proxy's namespace
	// first, where a wildcard host is enough to match, and then in the service's namespace.
	ruleNamespace string
	// usesAutoMTLS is true if the host may have no generated DestinationRule, so that a wildcard rule applies.
	usesAutoMTLS bool
	// hasOwnRoutes is true if the proxy's namespace has a private VirtualService, which takes precedence over
	// VirtualServices in other namespaces and those with wildcard hosts.
	hasOwnRoutes bool
	// isDestination is true if the host is the destination of a route, so the host's own routes don't apply.
	isDestination bool
}

// unevaluatedForHost returns the raw objects that affect calls to use.host from the pods in from.
func (s *graphBuilder) unevaluatedForHost(from pods, use hostUse) (out []response.Unevaluated) {
	if !s.hasRawObjects() {
		return nil
	}
	for _, o := range s.rawObjects(from.cluster, topology.ResourcesNaming(s.state, use.host)) {
		isOwn := from.namespace == "" || o.Namespace == from.namespace
		isVisible := func(exportTo []string) bool {
			if from.namespace == "" {
				return true
			}
			namespaces := resource.VisibleNamespaces(o.Namespace, exportTo)
			return slices.Contains(namespaces, "*") || slices.Contains(namespaces, from.namespace)
		}

		switch spec := o.Spec.(type) {
		case *networking.DestinationRule:
			isSelected, _ := from.isSelectedBy(o, clusterSpec(s.state, from.cluster))
			competes := o.Namespace == use.ruleNamespace
			isDuplicate := competes && spec.Host == use.host
			takesPrecedence := isOwn && !competes && matchesHost(use.host, spec.Host)
			isDefault := competes || o.Namespace == clusterSpec(s.state, from.cluster).RootNamespace()
			replacesAutoMTLS := use.usesAutoMTLS && isDefault && matchesHost(use.host, spec.Host)
			disablesMTLS := replacesAutoMTLS && setsOtherTLS(spec.TrafficPolicy)
			mayOverride := isDuplicate || takesPrecedence || disablesMTLS
			if isSelected && isVisible(spec.ExportTo) && mayOverride {
				out = append(out, o.unevaluated("may override the generated DestinationRule for "+use.host))
			}
		case *networking.VirtualService:
			isForCaller := len(spec.Gateways) == 0 || slices.Contains(spec.Gateways, "mesh")
			if from.isGateway {
				isForCaller = slices.ContainsFunc(spec.Gateways, func(name string) bool { return name != "mesh" })
			}
			competes := isOwn && slices.Contains(spec.Hosts, use.host)
			isOverridden := use.isDestination || (use.hasOwnRoutes && !competes)
			appliesToCaller := isForCaller && isVisible(spec.ExportTo)
			if appliesToCaller && !isOverridden && matchesHost(use.host, spec.Hosts...) {
				out = append(out, o.unevaluated("routes calls to "+use.host))
			}
		case *networking.ServiceEntry:
			if isVisible(spec.ExportTo) && slices.Contains(spec.Hosts, use.host) {
				out = append(out, o.unevaluated("has endpoints for "+use.host))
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

// matchesHost reports whether a host matches one of Istio's host names, which may begin with *.
func matchesHost(host string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return intent.MatchesHost(host, name) })
}

// unevaluatedGatewayRoutes returns the raw Gateway API routes that are attached to service and apply to calls
// from the pods in from.
func (s *graphBuilder) unevaluatedGatewayRoutes(from pods, namespace, service string) (out []response.Unevaluated) {
	for _, o := range s.rawObjectsIn(from.cluster, []string{from.namespace, namespace}, gatewayRouteTypes...) {
		spec := o.Spec.(*structpb.Struct).GetFields()["spec"].GetStructValue()
		for _, parent := range spec.GetFields()["parentRefs"].GetListValue().GetValues() {
			ref := parent.GetStructValue().GetFields()
			if ref["kind"].GetStringValue() == "Service" && ref["name"].GetStringValue() == service {
				out = append(out, o.unevaluated("routes calls to Service "+service))
			}
		}
	}
	return out
}
