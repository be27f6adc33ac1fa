package generate

import (
	"fmt"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addIngress adds the objects by which clients outside the mesh reach a service.
func addIngress(x *plan.Ingress, out output) {
	addIngressSecrets(x, out)
	if routes, ok := gatewayAPIRoutes(x, out); ok {
		addGatewayAPIIngress(x, routes, out)
	} else {
		addIstioIngress(x, out)
	}
	addDNSEndpoint(x, out)
}

// addIstioIngress adds an Istio Gateway and VirtualService for each ingress gateway.
//
// Both are in the namespace of the gateway's workload. istiod reads the Secret of a
// credentialName there, and a Gateway of another namespace needs permission to use
// it. The "./" of the host keeps VirtualServices of other namespaces from taking the
// host over. With exportTo ".", no other namespace sees our VirtualService.
func addIstioIngress(x *plan.Ingress, out output) {
	for _, g := range x.Gateways {
		role := externalRole(g)
		gateway := &networking.Gateway{Selector: g.Selector}
		for _, e := range x.Listeners {
			for i, port := range e.GatewayPorts(g) {
				gateway.Servers = append(gateway.Servers, gatewayServer(x, &e, port, serverPortName(listenerName(&e), i)))
			}
		}
		route := ingressRoutes(x, g)
		route.Hosts, route.ExportTo = []string{x.Host}, []string{"."}
		route.Gateways = []string{g.Namespace + "/" + out.name(role)}
		out.add(resource.Gateway, g.Namespace, role, gateway)
		out.add(resource.VirtualService, g.Namespace, role, route, x.RoutingRules...)
	}
}

// gatewayServer returns the server with which a gateway offers an exposure at a port.
func gatewayServer(x *plan.Ingress, e *plan.Listener, port int, name string) *networking.Server {
	server := &networking.Server{
		Port:  &networking.Port{Number: uint32(port), Name: name, Protocol: "TCP"},
		Hosts: []string{"./" + x.Host},
	}
	switch {
	case e.IngressPort == intent.IngressHTTP:
		server.Port.Protocol = "HTTP" // this includes HTTP/2, and so gRPC
	case e.IsPassthrough():
		server.Port.Protocol = "TLS"
		server.Tls = &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_PASSTHROUGH}
	case e.IsTerminated():
		server.Port.Protocol = "TLS"
		if e.Port.Protocol.IsHTTP() {
			server.Port.Protocol = "HTTPS"
		}
		server.Tls = &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_SIMPLE, CredentialName: x.Credential}
		if x.IsMutual {
			server.Tls.Mode = networking.ServerTLSSettings_MUTUAL
		}
	}
	return server
}

// listenerName returns the name of a gateway's port for an exposure.
func listenerName(e *plan.Listener) string {
	if e.IngressPort == intent.IngressServicePort {
		return fmt.Sprint("tcp-", e.Port.Port)
	}
	return string(e.IngressPort)
}

// ingressRoutes returns the routes from a gateway to the service.
func ingressRoutes(x *plan.Ingress, g *intent.Gateway) *networking.VirtualService {
	spec := &networking.VirtualService{}
	for _, e := range x.Listeners {
		switch {
		case e.Port.Protocol.IsHTTP(): // there is only one such port, see [intent.InboundSpec.Exposures]
			spec.Http = append(spec.Http, httpRoutes(e.HTTP)...)
		case e.IsPassthrough():
			route := &networking.TLSRoute{Route: routeDestinations(e.Destinations)}
			for _, at := range e.GatewayPorts(g) {
				route.Match = append(route.Match, &networking.TLSMatchAttributes{Port: uint32(at), SniHosts: []string{x.Host}})
			}
			spec.Tls = append(spec.Tls, route)
		default:
			route := &networking.TCPRoute{Route: routeDestinations(e.Destinations)}
			for _, at := range e.GatewayPorts(g) {
				route.Match = append(route.Match, &networking.L4MatchAttributes{Port: uint32(at)})
			}
			spec.Tcp = append(spec.Tcp, route)
		}
	}
	return spec
}
