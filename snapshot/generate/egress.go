package generate

import (
	"fmt"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// How calls leave through the egress gateway:
//
// Each external service has an alias, which is a unique host name. Sidecars send the alias as the server name
// in their mutual TLS connection to the gateway. The alias is also the host in the external service's Gateway
// and VirtualService, and in the ServiceEntry and DestinationRule that the gateway uses to call the service.
// The alias is needed because istiod gives a gateway one Envoy cluster per host and port, and one filter chain
// per server name. If the service's own host name were used, two namespaces that call the same service would
// share those, and one namespace would use the other's client certificate.
//
// Only the external service's app may use the alias. If the app has a label, only sidecars with that label
// route calls to the alias. If the app's service account is known, the gateway refuses all other identities.
//
// The mutual TLS connection carries whatever the app sends. For HTTP, the gateway rewrites the alias back to
// the service's host. It forwards TCP, and TLS that the app originates itself, as opaque bytes.

// egressPort returns the TLS port of the gateway's Service.
func egressPort(g *v1.Gateway) uint32 {
	if g.Ports == nil || g.Ports.HTTPS == 0 {
		return 443
	}
	return uint32(g.Ports.HTTPS)
}

// egressDomain is the domain of all aliases.
const egressDomain = "." + naming.EgressDomain

func egressAlias(o *plan.ExternalCall) string {
	return naming.Object(o.Path, roleEgress) + egressDomain
}

// routeToGateway adds the rules that make the apps' sidecars open mutual TLS to the gateway and use the alias
// as the host in HTTP calls. The gateway is the ServiceEntry's only endpoint. An external service with an app
// label gets a subset for its alias.
func routeToGateway(e *plan.ExternalService, out output) {
	rule := &networking.DestinationRule{Host: e.Host, TrafficPolicy: &networking.TrafficPolicy{}, ExportTo: []string{"."}}
	routes := &networking.VirtualService{Hosts: []string{e.Host}, ExportTo: []string{"."}}
	for i := range e.Calls {
		if o := &e.Calls[i]; o.PodLabels != "" && e.ExternalServiceFor(o.Spec.Port, o.PodLabels) == o {
			subset := &networking.Subset{
				Name:          naming.Object(o.Path, roleEgress),
				TrafficPolicy: &networking.TrafficPolicy{Tls: gatewayTLS(egressAlias(o))},
			}
			rule.Subsets = append(rule.Subsets, subset)
			addAppRoute(routes, o, plan.Destination{Host: e.Host, Subset: subset.Name, Port: o.Spec.Port})
		}
	}
	for _, first := range e.Ports() { // for all other pods
		port := first.Spec.Port
		alias := "refused" + egressDomain // the gateway has no server with this name
		route := &networking.HTTPRoute{DirectResponse: &networking.HTTPDirectResponse{Status: 403}}
		if o := e.ExternalServiceFor(port, ""); o != nil {
			alias = egressAlias(o)
			route = egressRoute(plan.Destination{Host: e.Host, Port: port}, alias)
		}
		rule.TrafficPolicy.PortLevelSettings = append(rule.TrafficPolicy.PortLevelSettings, portTLS(port, gatewayTLS(alias)))
		if first.Spec.Protocol.IsHTTP() {
			route.Match = []*networking.HTTPMatchRequest{{Port: uint32(port)}}
			routes.Http = append(routes.Http, route)
		}
	}
	out.add(resource.DestinationRule, e.Namespace, roleMain, rule)
	if len(routes.Http)+len(routes.Tls)+len(routes.Tcp) > 0 {
		out.add(resource.VirtualService, e.Namespace, roleMain, routes)
	}
}

func gatewayTLS(alias string) *networking.ClientTLSSettings {
	return &networking.ClientTLSSettings{Mode: networking.ClientTLSSettings_ISTIO_MUTUAL, Sni: alias}
}

// addAppRoute adds a route for calls from the pods that have the external service's app label.
func addAppRoute(routes *networking.VirtualService, o *plan.ExternalCall, to plan.Destination) {
	port := uint32(to.Port)
	labels := plan.Labels(o.PodLabels)
	destinations := []*networking.RouteDestination{{Destination: destination(to)}}
	switch {
	case o.Spec.Protocol.IsHTTP():
		route := egressRoute(to, egressAlias(o))
		route.Match = []*networking.HTTPMatchRequest{{Port: port, SourceLabels: labels}}
		routes.Http = append(routes.Http, route)
	case o.Spec.Protocol.IsTLS():
		match := &networking.TLSMatchAttributes{Port: port, SourceLabels: labels, SniHosts: []string{to.Host}}
		routes.Tls = append(routes.Tls, &networking.TLSRoute{Match: []*networking.TLSMatchAttributes{match}, Route: destinations})
	default:
		match := &networking.L4MatchAttributes{Port: port, SourceLabels: labels}
		routes.Tcp = append(routes.Tcp, &networking.TCPRoute{Match: []*networking.L4MatchAttributes{match}, Route: destinations})
	}
}

// egressRoute returns a route that sends calls to the destination and rewrites their :authority header.
func egressRoute(to plan.Destination, authority string) *networking.HTTPRoute {
	return &networking.HTTPRoute{
		Route:   []*networking.HTTPRouteDestination{{Destination: destination(to)}},
		Rewrite: &networking.HTTPRewrite{Authority: authority},
	}
}

// routeFromGateway adds the objects that make the gateway accept calls for one external service and forward
// them to that service.
func routeFromGateway(e *plan.ExternalService, out output) {
	o := e.Own
	add := func(id resource.TypeID, spec proto.Message) {
		out.add(id, e.Gateway.Namespace, roleEgress, spec)
	}
	private := []string{"."}
	alias := egressAlias(o)
	to := plan.Destination{Host: alias, Port: o.Spec.Port}

	server := &networking.Server{
		Port:  &networking.Port{Number: egressPort(e.Gateway), Name: "tls", Protocol: "TLS"},
		Hosts: []string{alias},
		Tls:   &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_ISTIO_MUTUAL},
	}
	routes := &networking.VirtualService{Hosts: []string{alias}, Gateways: []string{naming.Object(o.Path, roleEgress)}, ExportTo: private}
	if o.Spec.Protocol.IsHTTP() {
		server.Port.Name = "https"
		server.Port.Protocol = "HTTPS"
		routes.Http = []*networking.HTTPRoute{egressRoute(to, authority(o))}
	} else {
		routes.Tcp = []*networking.TCPRoute{{Route: []*networking.RouteDestination{{Destination: destination(to)}}}}
	}
	entry := &networking.ServiceEntry{
		Hosts: []string{alias}, Ports: []*networking.ServicePort{externalServicePort(o)}, Location: networking.ServiceEntry_MESH_EXTERNAL,
		Resolution: resolution(o.Spec), Endpoints: externalServiceEndpoints(o.Spec), ExportTo: private,
	}
	if len(entry.Endpoints) == 0 {
		entry.Endpoints = []*networking.WorkloadEntry{{Address: e.Host}}
	}
	add(resource.ServiceEntry, entry)
	add(resource.Gateway, &networking.Gateway{Selector: e.Gateway.Selector, Servers: []*networking.Server{server}})
	add(resource.VirtualService, routes)
	add(resource.AuthorizationPolicy, restrictAlias(e, alias))
	if tls := clientTLS(o); tls != nil {
		rule := &networking.DestinationRule{Host: alias, ExportTo: private, TrafficPolicy: &networking.TrafficPolicy{
			PortLevelSettings: []*networking.TrafficPolicy_PortTrafficPolicy{portTLS(o.Spec.Port, tls)},
		}}
		add(resource.DestinationRule, rule)
	}
}

// authority returns the Host header that the service expects in an HTTP call.
func authority(o *plan.ExternalCall) string {
	usual := 80
	if o.Spec.OriginatesTLS() {
		usual = 443
	}
	if o.Spec.TargetPort() == usual {
		return o.Spec.Host
	}
	return fmt.Sprintf("%s:%d", o.Spec.Host, o.Spec.TargetPort())
}

// restrictAlias returns a policy that prevents other apps from using alias. Without it, any workload that can
// open mutual TLS to the gateway could send the alias as its server name and call with this external service's
// credentials.
func restrictAlias(e *plan.ExternalService, alias string) *security.AuthorizationPolicy {
	rule := &security.Rule{When: []*security.Condition{{Key: "connection.sni", Values: []string{alias}}}}
	if len(e.GatewayCallers) > 0 {
		rule.From = []*security.Rule_From{{Source: &security.Source{NotPrincipals: principals(e.GatewayCallers)}}}
	}
	return &security.AuthorizationPolicy{
		Selector: workloadSelector(e.Gateway.Selector),
		Action:   security.AuthorizationPolicy_DENY,
		Rules:    []*security.Rule{rule},
	}
}
