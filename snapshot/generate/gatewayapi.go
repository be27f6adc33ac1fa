package generate

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A gatewayRoute is a Kubernetes Gateway API route for one gateway listener.
type gatewayRoute struct {
	gateway  *v1.Gateway
	listener *plan.Listener
	spec     proto.Message
	mirrored []string // the services that the route mirrors calls to
}

// gatewayAPIRoutes returns the Gateway API routes for all listeners. In the following cases ok is false, and
// Istio's own objects are used for all of the service's ports:
//
//   - The plan does not allow the Gateway API. If it does, the service has only one host.
//   - The cluster's Istio release is unknown or does not support one of the routes.
//   - The Gateway API can't express the routing rules.
//
// Calls inside the mesh always use Istio's objects, because the Gateway API has no east-west gateways or
// localities.
func gatewayAPIRoutes(x *plan.Ingress, out output) (routes []gatewayRoute, ok bool) {
	if !x.AllowsGatewayAPI {
		return nil, false
	}
	for _, g := range x.Gateways {
		for _, l := range x.Listeners {
			t := &kubernetes.Translation{
				Istio: out.cluster.Istio, Service: plan.Destination{Host: x.KubernetesHost, Port: l.Port.Port, Weight: 100},
				Namespace: x.Namespace, Domain: out.cluster.ServiceDomain(x.Namespace),
				GatewayPort: l.GatewayPorts(g)[0], TerminatesTLS: l.IsTerminated(),
			}
			if l.Port.Protocol.IsHTTP() && x.VirtualHosts[0].IsPartial() {
				t.PathPrefix = cmp.Or(x.VirtualHosts[0].PathPrefix, "/")
			}
			spec := gatewayAPIRoute(x, g, &l, t)
			if id, _ := routeType(&l); t.Lossy || !supportsRoute(out.cluster.Istio, id) {
				return nil, false
			}
			routes = append(routes, gatewayRoute{g, &l, spec, t.Mirrored})
		}
	}
	return routes, true
}

func canUseGatewayAPI(x *plan.Ingress, out output) bool {
	_, ok := gatewayAPIRoutes(x, out)
	return ok
}

// listenerOwner returns the service whose Gateway contains the listener l.
func listenerOwner(x *plan.Ingress, l *plan.Listener) intent.Path {
	if l.Port.Protocol.IsHTTP() {
		return x.VirtualHosts[0].ServerOwner
	}
	return x.Path
}

// supportsRoute reports whether an Istio release supports a route kind by default, in the API version that is
// generated. TLSRoute requires 1.30 and TCPRoute requires 1.31. The HTTP routes work in every release that
// supports the Gateway API.
func supportsRoute(install *v1.IstioInstall, id resource.TypeID) bool {
	return install.Supports(map[resource.TypeID]int{resource.TLSRoute: 30, resource.TCPRoute: 31}[id])
}

// addGatewayAPIIngress adds a Kubernetes Gateway API Gateway and routes for each ingress gateway, and the
// ReferenceGrants that let the routes refer to services in other namespaces.
//
// The Gateway's address is the ingress gateway's Service, which is named in the cluster record. Without an
// address, Istio would deploy another gateway.
func addGatewayAPIIngress(x *plan.Ingress, routes []gatewayRoute, out output) {
	for _, g := range x.Gateways {
		spec := gatewayv1.GatewaySpec{
			GatewayClassName: "istio",
			Addresses: []gatewayv1.GatewaySpecAddress{
				{Type: new(gatewayv1.HostnameAddressType), Value: g.Name + out.cluster.ServiceDomain(g.Namespace)},
			},
		}
		for _, l := range x.Listeners {
			if listenerOwner(x, &l) == x.Path {
				spec.Listeners = append(spec.Listeners, gatewayListener(x, g, &l))
			}
		}
		if len(x.RedirectedHosts) > 0 {
			spec.Listeners = append(spec.Listeners, gatewayListener(x, g, &redirectListener))
			out.add(resource.HTTPRoute, g.Namespace, redirectRole(g), redirectRoute(x, g))
		}
		if len(spec.Listeners) > 0 {
			out.add(resource.KubernetesGateway, g.Namespace, externalRole(g), kubernetes.NewSpec(&gatewayv1.Gateway{Spec: spec}))
		}
	}
	var mirrored []string
	for _, r := range routes {
		id, _ := routeType(r.listener)
		out.add(id, r.gateway.Namespace, externalRole(r.gateway)+naming.Role("-"+listenerName(r.listener)), r.spec, x.RoutingRules...)
		mirrored = append(mirrored, r.mirrored...)
	}
	addReferenceGrant(x, out)
	addMirrorGrant(x, mirrored, out)
}

// gatewayListener returns the Gateway API listener for e on gateway g. Only routes in the gateway's namespace
// may attach to it.
func gatewayListener(x *plan.Ingress, g *v1.Gateway, e *plan.Listener) gatewayv1.Listener {
	id, protocol := routeType(e)
	at := e.GatewayPorts(g)
	l := gatewayv1.Listener{
		Name:     gatewayv1.SectionName(listenerName(e)),
		Port:     gatewayv1.PortNumber(at[len(at)-1]), // the API supports only the port of the gateway's Service
		Protocol: protocol,
		AllowedRoutes: &gatewayv1.AllowedRoutes{
			Namespaces: &gatewayv1.RouteNamespaces{From: new(gatewayv1.NamespacesFromSame)},
			Kinds: []gatewayv1.RouteGroupKind{
				{Group: new(gatewayv1.Group(resource.GatewayAPI)), Kind: gatewayv1.Kind(resource.Types[id].Kind)},
			},
		},
	}
	if e.IngressPort != v1.IngressServicePort { // the API allows no host name on a TCP listener
		l.Hostname = new(gatewayv1.Hostname(x.Hosts[0]))
	}
	switch {
	case e.IsPassthrough():
		l.TLS = &gatewayv1.ListenerTLSConfig{Mode: new(gatewayv1.TLSModePassthrough)}
	case e.IsTerminated():
		l.TLS = &gatewayv1.ListenerTLSConfig{
			Mode:            new(gatewayv1.TLSModeTerminate),
			CertificateRefs: []gatewayv1.SecretObjectReference{{Name: gatewayv1.ObjectName(x.Credential)}},
		}
	}
	return l
}

// routeType returns the route kind and the listener protocol for e.
func routeType(e *plan.Listener) (resource.TypeID, gatewayv1.ProtocolType) {
	http := gatewayv1.HTTPProtocolType
	if e.IsTerminated() {
		http = gatewayv1.HTTPSProtocolType
	}
	switch {
	case e.Port.Protocol == "GRPC":
		return resource.GRPCRoute, http
	case e.Port.Protocol.IsHTTP():
		return resource.HTTPRoute, http
	case e.IngressPort == v1.IngressHTTPS: // TLS is passed through, or terminated and forwarded as TCP
		return resource.TLSRoute, gatewayv1.TLSProtocolType
	}
	return resource.TCPRoute, gatewayv1.TCPProtocolType
}

// gatewayAPIRoute returns the route from a listener to the service. Routing rules can
// be translated only for HTTP.
func gatewayAPIRoute(x *plan.Ingress, g *v1.Gateway, e *plan.Listener, t *kubernetes.Translation) proto.Message {
	parents := routeParents(x, g, e)
	hosts := []gatewayv1.Hostname{gatewayv1.Hostname(x.Hosts[0])}
	switch id, _ := routeType(e); id {
	case resource.GRPCRoute:
		rules := t.GRPCRules(e.HTTP)
		return kubernetes.NewSpec(&gatewayv1.GRPCRoute{
			Spec: gatewayv1.GRPCRouteSpec{CommonRouteSpec: parents, Hostnames: hosts, Rules: rules},
		})
	case resource.HTTPRoute:
		rules := t.HTTPRules(e.HTTP)
		return kubernetes.NewSpec(&gatewayv1.HTTPRoute{
			Spec: gatewayv1.HTTPRouteSpec{CommonRouteSpec: parents, Hostnames: hosts, Rules: rules},
		})
	case resource.TLSRoute:
		rules := []gatewayv1.TLSRouteRule{{BackendRefs: t.Backends(e.Destinations)}}
		return kubernetes.NewSpec(&gatewayv1.TLSRoute{
			Spec: gatewayv1.TLSRouteSpec{CommonRouteSpec: parents, Hostnames: hosts, Rules: rules},
		})
	}
	rules := []gatewayv1.TCPRouteRule{{BackendRefs: t.Backends(e.Destinations)}}
	return kubernetes.NewSpec(&gatewayv1.TCPRoute{Spec: gatewayv1.TCPRouteSpec{CommonRouteSpec: parents, Rules: rules}})
}

// redirectRoute returns the route that redirects plain HTTP to HTTPS.
func redirectRoute(x *plan.Ingress, g *v1.Gateway) proto.Message {
	redirect := &gatewayv1.HTTPRequestRedirectFilter{
		Scheme:     new("https"),
		Port:       new(gatewayv1.PortNumber(g.Ports.HTTPS)),
		StatusCode: new(301),
	}
	return kubernetes.NewSpec(&gatewayv1.HTTPRoute{Spec: gatewayv1.HTTPRouteSpec{
		CommonRouteSpec: routeParents(x, g, &redirectListener),
		Hostnames:       []gatewayv1.Hostname{gatewayv1.Hostname(x.Hosts[0])},
		Rules: []gatewayv1.HTTPRouteRule{
			{Filters: []gatewayv1.HTTPRouteFilter{{Type: gatewayv1.HTTPRouteFilterRequestRedirect, RequestRedirect: redirect}}},
		},
	}})
}

// routeParents returns the parent reference that attaches a route to listener l of gateway g.
func routeParents(x *plan.Ingress, g *v1.Gateway, l *plan.Listener) gatewayv1.CommonRouteSpec {
	return gatewayv1.CommonRouteSpec{ParentRefs: []gatewayv1.ParentReference{{
		Name:        gatewayv1.ObjectName(naming.Object(listenerOwner(x, l), externalRole(g))),
		SectionName: new(gatewayv1.SectionName(listenerName(l))),
	}}}
}

// addReferenceGrant adds a ReferenceGrant that lets the gateways' routes refer to the service across
// namespaces.
func addReferenceGrant(x *plan.Ingress, out output) {
	var from []gatewayv1.ReferenceGrantFrom
	for _, namespace := range plan.GatewayNamespaces(x.Gateways) {
		for _, e := range x.Listeners {
			id, _ := routeType(&e)
			f := gatewayv1.ReferenceGrantFrom{
				Group:     resource.GatewayAPI,
				Kind:      gatewayv1.Kind(resource.Types[id].Kind),
				Namespace: gatewayv1.Namespace(namespace),
			}
			if namespace != x.Namespace && !slices.Contains(from, f) {
				from = append(from, f)
			}
		}
	}
	if len(from) == 0 {
		return
	}
	to := []gatewayv1.ReferenceGrantTo{{Kind: "Service", Name: new(gatewayv1.ObjectName(x.ServiceName))}}
	spec := kubernetes.NewSpec(&gatewayv1.ReferenceGrant{Spec: gatewayv1.ReferenceGrantSpec{From: from, To: to}})
	out.add(resource.ReferenceGrant, x.Namespace, roleExternal, spec)
}

// addMirrorGrant adds a ReferenceGrant that lets the gateways' HTTP routes mirror calls to other services in
// the namespace. Other route kinds can't mirror.
func addMirrorGrant(x *plan.Ingress, mirrored []string, out output) {
	var spec gatewayv1.ReferenceGrantSpec
	for _, namespace := range plan.GatewayNamespaces(x.Gateways) {
		if namespace != x.Namespace {
			spec.From = append(spec.From, gatewayv1.ReferenceGrantFrom{
				Group:     resource.GatewayAPI,
				Kind:      "HTTPRoute",
				Namespace: gatewayv1.Namespace(namespace),
			})
		}
	}
	for _, service := range sorted.Unique(mirrored) {
		spec.To = append(spec.To, gatewayv1.ReferenceGrantTo{Kind: "Service", Name: new(gatewayv1.ObjectName(service))})
	}
	if len(spec.From) > 0 && len(spec.To) > 0 {
		grant := kubernetes.NewSpec(&gatewayv1.ReferenceGrant{Spec: spec})
		out.add(resource.ReferenceGrant, x.Namespace, roleMirror, grant, x.RoutingRules...)
	}
}
