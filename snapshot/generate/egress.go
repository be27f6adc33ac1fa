package generate

import (
	"fmt"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// How calls leave through the egress gateway:
//
// Each outbound has an alias, which is a unique host name. Sidecars use it as the
// server name of their mutual TLS to the gateway. It is the host of the outbound's
// Gateway and VirtualService, and of the ServiceEntry and DestinationRule with which
// the gateway calls the service. istiod gives a gateway one Envoy cluster for each
// host and port, and one filter chain for each server name. With the service's own
// host name, two namespaces that call the same service would share them, and one
// would use the client certificate of the other.
//
// The mutual TLS connection carries whatever the app sends. The gateway parses HTTP,
// and changes the alias back to the service's host. It passes on TCP, and TLS that
// the app opens itself, as bytes.

// egressPort returns the port of the gateway's service for TLS.
func egressPort(g *intent.Gateway) uint32 {
	if g.Ports == nil || g.Ports.HTTPS == 0 {
		return 443
	}
	return uint32(g.Ports.HTTPS)
}

func egressAlias(o *plan.Outbound) string {
	return naming.Object(o.Path, roleEgress) + ".egress.meshwright"
}

// routeToGateway adds the rules by which the apps' sidecars open mutual TLS to the
// gateway, which is the only endpoint of the ServiceEntry, and use the alias as the
// host of HTTP calls.
func routeToGateway(e *plan.ExternalService, out output) {
	rule := &networking.DestinationRule{Host: e.Host, TrafficPolicy: &networking.TrafficPolicy{}, ExportTo: []string{"."}}
	routes := &networking.VirtualService{Hosts: []string{e.Host}, ExportTo: []string{"."}}
	for _, o := range e.Outbounds {
		rule.TrafficPolicy.PortLevelSettings = append(rule.TrafficPolicy.PortLevelSettings, portTLS(o.Spec.Port, &networking.ClientTLSSettings{
			Mode: networking.ClientTLSSettings_ISTIO_MUTUAL, Sni: egressAlias(&o),
		}))
		if o.Spec.Protocol.IsHTTP() {
			route := egressRoute(&o, e.Host, egressAlias(&o))
			route.Match = []*networking.HTTPMatchRequest{{Port: uint32(o.Spec.Port)}}
			routes.Http = append(routes.Http, route)
		}
	}
	out.add(resource.DestinationRule, e.Namespace, roleMain, rule)
	if len(routes.Http) > 0 {
		out.add(resource.VirtualService, e.Namespace, roleMain, routes)
	}
}

// egressRoute routes calls to a host and changes their authority.
func egressRoute(o *plan.Outbound, host, authority string) *networking.HTTPRoute {
	return &networking.HTTPRoute{
		Route:   []*networking.HTTPRouteDestination{{Destination: destination(plan.Destination{Host: host, Port: o.Spec.Port})}},
		Rewrite: &networking.HTTPRewrite{Authority: authority},
	}
}

// routeFromGateway adds the objects by which the gateway accepts the calls of one
// outbound and passes them on to the service.
func routeFromGateway(e *plan.ExternalService, out output) {
	o := e.Own
	add := func(id resource.TypeID, spec proto.Message) {
		out.add(id, e.Gateway.Namespace, roleEgress, spec)
	}
	private := []string{"."}
	alias := egressAlias(o)

	server := &networking.Server{
		Port:  &networking.Port{Number: egressPort(e.Gateway), Name: "tls", Protocol: "TLS"},
		Hosts: []string{alias},
		Tls:   &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_ISTIO_MUTUAL},
	}
	routes := &networking.VirtualService{Hosts: []string{alias}, Gateways: []string{naming.Object(o.Path, roleEgress)}, ExportTo: private}
	if o.Spec.Protocol.IsHTTP() {
		server.Port.Name, server.Port.Protocol = "https", "HTTPS"
		routes.Http = []*networking.HTTPRoute{egressRoute(o, alias, authority(o))}
	} else {
		routes.Tcp = []*networking.TCPRoute{{Route: []*networking.RouteDestination{{Destination: destination(plan.Destination{Host: alias, Port: o.Spec.Port})}}}}
	}
	entry := &networking.ServiceEntry{
		Hosts: []string{alias}, Ports: []*networking.ServicePort{outboundPort(o)}, Location: networking.ServiceEntry_MESH_EXTERNAL,
		Resolution: resolution(o.Spec), Endpoints: outboundEndpoints(o.Spec), ExportTo: private,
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
func authority(o *plan.Outbound) string {
	usual := 80
	if o.Spec.OriginatesTLS() {
		usual = 443
	}
	if o.Spec.TargetPort() == usual {
		return o.Spec.ExternalServiceName
	}
	return fmt.Sprintf("%s:%d", o.Spec.ExternalServiceName, o.Spec.TargetPort())
}

// restrictAlias returns a policy that refuses an alias to other namespaces. Any workload
// that can open mutual TLS to the gateway could send the alias as server name, and
// call with the credentials of this outbound.
func restrictAlias(e *plan.ExternalService, alias string) *security.AuthorizationPolicy {
	return &security.AuthorizationPolicy{
		Selector: workloadSelector(e.Gateway.Selector),
		Action:   security.AuthorizationPolicy_DENY,
		Rules: []*security.Rule{{
			From: []*security.Rule_From{{Source: &security.Source{NotNamespaces: []string{e.Namespace}}}},
			When: []*security.Condition{{Key: "connection.sni", Values: []string{alias}}},
		}},
	}
}
