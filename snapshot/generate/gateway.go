package generate

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addGateways adds the Gateway through which clients on other clusters call, on the
// east-west gateway. With AUTO_PASSTHROUGH the gateway routes a connection by its SNI,
// outbound_.{port}_.{subset}_.{global name}, to the entry for the global name in its
// namespace (see [hostEntry]), and does not terminate its TLS. Each inbound has a Gateway
// of its own that exposes only the global name, so that a change does not affect other
// services.
func addGateways(p *servicePlan, out *output) {
	if !p.hasRemoteClients || p.eastWestGateway == nil {
		return
	}
	spec := &networking.Gateway{Selector: p.eastWestGateway.Selector}
	for i, port := range intent.ListenerPorts(tlsPort(p.eastWestGateway), defaultTLSPort) {
		spec.Servers = append(spec.Servers, &networking.Server{
			Port:  &networking.Port{Number: uint32(port), Name: serverPortName("tls", i), Protocol: "TLS"},
			Hosts: []string{p.host},
			Tls:   &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_AUTO_PASSTHROUGH},
		})
	}
	out.configs = append(out.configs, p.newConfig(resource.Gateway, p.eastWestGateway.Namespace, p.inbound.Path, roleMain, spec))
}

// serverPortName returns the name of the i-th port on which a Gateway offers the same
// thing.
func serverPortName(name string, i int) string {
	if i == 0 {
		return name
	}
	return fmt.Sprint(name, "-", i)
}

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

// findGateway finds the cluster's egress gateway, or reports why there is none. If
// the cluster's record no longer has one, it uses the last known one: without a
// gateway, apps might call the service directly, in plain text where the gateway
// opened TLS.
func (e *externalService) findGateway(o *outbound, out *output) bool {
	g := e.clusterSpec.Gateway(intent.Egress)
	if g == nil {
		if g = findGateway(e.cluster.LastGateways, intent.Egress); g != nil {
			out.problem(o.Path, "this cluster no longer has an egress gateway: the last known one is kept")
		}
	}
	switch {
	case g == nil:
		out.problem(o.Path, "this cluster has no egress gateway, so calls can't leave it: add one to its gateways")
	case toDNSLabel(g.Name) != g.Name:
		out.problem(o.Path, "this cluster has an egress gateway %q, which can't be the name of a Kubernetes service, so calls can't leave it: rename the gateway to its Kubernetes service", g.Name)
	default:
		e.gateway = g
	}
	return e.gateway != nil
}

func (e *externalService) gatewayHost() string {
	return e.gateway.Name + "." + e.gateway.Namespace + ".svc." + e.clusterSpec.ClusterDomain
}

// gatewayPort returns the port of the gateway's service for TLS.
func (e *externalService) gatewayPort() uint32 {
	if e.gateway.Ports == nil || e.gateway.Ports.HTTPS == 0 {
		return 443
	}
	return uint32(e.gateway.Ports.HTTPS)
}

func (o *outbound) alias() string { return objectName(o.Path, roleEgress) + ".egress.meshwright" }

// routeToGateway adds the rules by which the apps' sidecars open mutual TLS to the
// gateway, which is the only endpoint of the ServiceEntry, and use the alias as the
// host of HTTP calls.
func (e *externalService) routeToGateway(out *output) {
	rule := &networking.DestinationRule{Host: e.host, TrafficPolicy: &networking.TrafficPolicy{}, ExportTo: []string{"."}}
	routes := &networking.VirtualService{Hosts: []string{e.host}, ExportTo: []string{"."}}
	for _, o := range e.outbounds {
		rule.TrafficPolicy.PortLevelSettings = append(rule.TrafficPolicy.PortLevelSettings, portTLS(o.spec.Port, &networking.ClientTLSSettings{
			Mode: networking.ClientTLSSettings_ISTIO_MUTUAL, Sni: o.alias(),
		}))
		if o.spec.Protocol.IsHTTP() {
			route := o.httpRoute(e.host, o.alias())
			route.Match = []*networking.HTTPMatchRequest{{Port: uint32(o.spec.Port)}}
			routes.Http = append(routes.Http, route)
		}
	}
	out.configs = append(out.configs, e.sharedResource(resource.DestinationRule, rule))
	if len(routes.Http) > 0 {
		out.configs = append(out.configs, e.sharedResource(resource.VirtualService, routes))
	}
}

// httpRoute routes calls to a host and changes their authority.
func (o *outbound) httpRoute(host, authority string) *networking.HTTPRoute {
	return &networking.HTTPRoute{
		Route:   []*networking.HTTPRouteDestination{{Destination: o.destination(host)}},
		Rewrite: &networking.HTTPRewrite{Authority: authority},
	}
}

func (o *outbound) destination(host string) *networking.Destination {
	return &networking.Destination{Host: host, Port: &networking.PortSelector{Number: uint32(o.spec.Port)}}
}

// routeFromGateway adds the objects by which the gateway accepts the calls of one
// outbound and passes them on to the service.
func (e *externalService) routeFromGateway(o *outbound, out *output) {
	add := func(id resource.TypeID, spec proto.Message) {
		out.configs = append(out.configs, e.newConfig(id, e.gateway.Namespace, o, roleEgress, spec))
	}
	private := []string{"."}
	alias := o.alias()

	server := &networking.Server{
		Port:  &networking.Port{Number: e.gatewayPort(), Name: "tls", Protocol: "TLS"},
		Hosts: []string{alias},
		Tls:   &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_ISTIO_MUTUAL},
	}
	routes := &networking.VirtualService{Hosts: []string{alias}, Gateways: []string{objectName(o.Path, roleEgress)}, ExportTo: private}
	if o.spec.Protocol.IsHTTP() {
		server.Port.Name, server.Port.Protocol = "https", "HTTPS"
		routes.Http = []*networking.HTTPRoute{o.httpRoute(alias, o.authority())}
	} else {
		routes.Tcp = []*networking.TCPRoute{{Route: []*networking.RouteDestination{{Destination: o.destination(alias)}}}}
	}
	entry := &networking.ServiceEntry{
		Hosts: []string{alias}, Ports: []*networking.ServicePort{o.port()}, Location: networking.ServiceEntry_MESH_EXTERNAL,
		Resolution: resolution(o.spec), Endpoints: outboundEndpoints(o.spec), ExportTo: private,
	}
	if len(entry.Endpoints) == 0 {
		entry.Endpoints = []*networking.WorkloadEntry{{Address: e.host}}
	}
	add(resource.ServiceEntry, entry)
	add(resource.Gateway, &networking.Gateway{Selector: e.gateway.Selector, Servers: []*networking.Server{server}})
	add(resource.VirtualService, routes)
	add(resource.AuthorizationPolicy, e.restrictAlias(alias))
	if tls := o.clientTLS(); tls != nil {
		rule := &networking.DestinationRule{Host: alias, ExportTo: private, TrafficPolicy: &networking.TrafficPolicy{
			PortLevelSettings: []*networking.TrafficPolicy_PortTrafficPolicy{portTLS(o.spec.Port, tls)},
		}}
		add(resource.DestinationRule, rule)
	}
}

// authority returns the Host header that the service expects in an HTTP call.
func (o *outbound) authority() string {
	usual := 80
	if o.spec.OriginatesTLS() {
		usual = 443
	}
	if o.spec.TargetPort() == usual {
		return o.spec.ExternalServiceName
	}
	return fmt.Sprintf("%s:%d", o.spec.ExternalServiceName, o.spec.TargetPort())
}

// restrictAlias returns a policy that refuses an alias to other namespaces. Any workload
// that can open mutual TLS to the gateway could send the alias as server name, and
// call with the credentials of this outbound.
func (e *externalService) restrictAlias(alias string) *security.AuthorizationPolicy {
	return &security.AuthorizationPolicy{
		Selector: &apitype.WorkloadSelector{MatchLabels: e.gateway.Selector},
		Action:   security.AuthorizationPolicy_DENY,
		Rules: []*security.Rule{{
			From: []*security.Rule_From{{Source: &security.Source{NotNamespaces: []string{e.namespace}}}},
			When: []*security.Condition{{Key: "connection.sni", Values: []string{alias}}},
		}},
	}
}

// usesGatewayAPI reports whether an inbound gets objects of the Kubernetes Gateway API
// on the ingress gateways. Its group has to ask for them. An inbound gets Istio's
// objects for all of its ports in these cases:
//
//   - The cluster takes no bundles, which are the only way to deliver these objects.
//   - Clients must have a certificate: no field for that works in all releases.
//   - The cluster's Istio does not support one of the routes, or its release is unknown.
//
// Calls inside the mesh always use Istio's objects, because the Gateway API has no
// east-west gateways and no localities.
func (p *servicePlan) usesGatewayAPI(x *ingressExposure) bool {
	group := p.set.Get(p.inbound.Path.Group()).Spec.(*intent.GroupSpec)
	if !group.GatewayAPI || p.clusterSpec.Delivery == intent.DeliverXDS || x.mutual {
		return false
	}
	return !slices.ContainsFunc(x.exposures, func(e intent.Exposure) bool {
		id, _ := routeType(&e)
		return !supportsRoute(p.clusterSpec.Istio, id)
	})
}

// supportsRoute reports whether an Istio release reads a kind of route by default, in the
// version that is generated: TLSRoute from 1.30 on, TCPRoute from 1.31 on, and the HTTP
// routes in every release that knows the API.
func supportsRoute(install *intent.IstioInstall, id resource.TypeID) bool {
	since := map[resource.TypeID]int{resource.TLSRoute: 30, resource.TCPRoute: 31}[id]
	release, isStated := install.MinorRelease()
	return since == 0 || isStated && release >= since
}

// addGatewayAPIIngress adds a Gateway and routes of the Kubernetes Gateway API for each ingress
// gateway, and the ReferenceGrants that let the routes refer to services in other
// namespaces. If the API can't express the routing rules, it adds nothing and returns
// false.
//
// The Gateway's address is the Service of the ingress gateway, whose name is in the
// cluster's record. Without an address, Istio would deploy another gateway.
func (p *servicePlan) addGatewayAPIIngress(x *ingressExposure, out *output) bool {
	var added output
	var mirrored []string
	for _, g := range x.gateways {
		spec := gatewayv1.GatewaySpec{
			GatewayClassName: "istio",
			Addresses: []gatewayv1.GatewaySpecAddress{{
				Type:  new(gatewayv1.HostnameAddressType),
				Value: g.Name + "." + g.Namespace + ".svc." + p.clusterSpec.ClusterDomain,
			}},
		}
		for _, e := range x.exposures {
			spec.Listeners = append(spec.Listeners, x.listener(g, &e))
			t := p.newRouteTranslation(g, &e)
			id, route := p.gatewayAPIRoute(x, g, &e, t)
			if t.Lossy {
				return false
			}
			mirrored = append(mirrored, t.Mirrored...)
			role := externalRole(g) + objectRole("-"+listenerName(&e))
			added.configs = append(added.configs, p.newConfig(id, g.Namespace, p.inbound.Path, role, route, p.rulePaths()...))
		}
		gateway := kubernetes.NewSpec(&gatewayv1.Gateway{Spec: spec})
		added.configs = append(added.configs, p.newConfig(resource.KubernetesGateway, g.Namespace, p.inbound.Path, externalRole(g), gateway))
	}
	p.addReferenceGrant(x, &added)
	p.addMirrorGrant(x, mirrored, &added)
	out.configs = append(out.configs, added.configs...)
	return true
}

// newRouteTranslation returns a translation for the routes of an exposure at a gateway.
func (p *servicePlan) newRouteTranslation(g *intent.Gateway, e *intent.Exposure) *kubernetes.Translation {
	return &kubernetes.Translation{
		Istio: p.clusterSpec.Istio, Service: destination{host: p.kubernetesHost()}.atPort(e.Port.Port),
		Namespace: p.namespace, Domain: "." + p.namespace + ".svc." + p.clusterSpec.ClusterDomain,
		GatewayPort: e.GatewayPorts(g)[0], TerminatesTLS: e.IsTerminated(),
	}
}

// listener returns the listener of a gateway for an exposure. Only routes of the
// gateway's namespace may use it.
func (x *ingressExposure) listener(g *intent.Gateway, e *intent.Exposure) gatewayv1.Listener {
	id, protocol := routeType(e)
	at := e.GatewayPorts(g)
	l := gatewayv1.Listener{
		Name:     gatewayv1.SectionName(listenerName(e)),
		Port:     gatewayv1.PortNumber(at[len(at)-1]), // the port of the gateway's Service, which is all that the API supports
		Protocol: protocol,
		AllowedRoutes: &gatewayv1.AllowedRoutes{
			Namespaces: &gatewayv1.RouteNamespaces{From: new(gatewayv1.NamespacesFromSame)},
			Kinds:      []gatewayv1.RouteGroupKind{{Group: new(gatewayv1.Group(resource.GatewayAPI)), Kind: gatewayv1.Kind(resource.Types[id].Kind)}},
		},
	}
	if e.IngressPort != intent.IngressServicePort { // the API allows no host name there
		l.Hostname = new(gatewayv1.Hostname(x.host))
	}
	switch {
	case e.IsPassthrough():
		l.TLS = &gatewayv1.ListenerTLSConfig{Mode: new(gatewayv1.TLSModePassthrough)}
	case e.IsTerminated():
		l.TLS = &gatewayv1.ListenerTLSConfig{
			Mode:            new(gatewayv1.TLSModeTerminate),
			CertificateRefs: []gatewayv1.SecretObjectReference{{Name: gatewayv1.ObjectName(x.credential)}},
		}
	}
	return l
}

// routeType returns the kind of route for an exposure, and the protocol of its
// listener.
func routeType(e *intent.Exposure) (resource.TypeID, gatewayv1.ProtocolType) {
	http := gatewayv1.HTTPProtocolType
	if e.IsTerminated() {
		http = gatewayv1.HTTPSProtocolType
	}
	switch {
	case e.Port.Protocol == "GRPC":
		return resource.GRPCRoute, http
	case e.Port.Protocol.IsHTTP():
		return resource.HTTPRoute, http
	case e.IngressPort == intent.IngressHTTPS: // TLS is passed through, or terminated and forwarded as TCP
		return resource.TLSRoute, gatewayv1.TLSProtocolType
	}
	return resource.TCPRoute, gatewayv1.TCPProtocolType
}

// gatewayAPIRoute returns the route from a listener to the service. Routing rules can
// be translated only for HTTP.
func (p *servicePlan) gatewayAPIRoute(x *ingressExposure, g *intent.Gateway, e *intent.Exposure, t *kubernetes.Translation) (resource.TypeID, proto.Message) {
	parents := gatewayv1.CommonRouteSpec{ParentRefs: []gatewayv1.ParentReference{{
		Name:        gatewayv1.ObjectName(objectName(p.inbound.Path, externalRole(g))),
		SectionName: new(gatewayv1.SectionName(listenerName(e))),
	}}}
	hosts := []gatewayv1.Hostname{gatewayv1.Hostname(x.host)}
	caller := p.ingressLocation()
	switch id, _ := routeType(e); id {
	case resource.GRPCRoute:
		rules := t.GRPCRules(p.httpRoutes(caller, e.Port, &output{}))
		return id, kubernetes.NewSpec(&gatewayv1.GRPCRoute{Spec: gatewayv1.GRPCRouteSpec{CommonRouteSpec: parents, Hostnames: hosts, Rules: rules}})
	case resource.HTTPRoute:
		rules := t.HTTPRules(p.httpRoutes(caller, e.Port, &output{}))
		return id, kubernetes.NewSpec(&gatewayv1.HTTPRoute{Spec: gatewayv1.HTTPRouteSpec{CommonRouteSpec: parents, Hostnames: hosts, Rules: rules}})
	case resource.TLSRoute:
		rules := []gatewayv1.TLSRouteRule{{BackendRefs: t.Backends(p.connectionDestinations(caller, e.Port, &output{}))}}
		return id, kubernetes.NewSpec(&gatewayv1.TLSRoute{Spec: gatewayv1.TLSRouteSpec{CommonRouteSpec: parents, Hostnames: hosts, Rules: rules}})
	}
	rules := []gatewayv1.TCPRouteRule{{BackendRefs: t.Backends(p.connectionDestinations(caller, e.Port, &output{}))}}
	return resource.TCPRoute, kubernetes.NewSpec(&gatewayv1.TCPRoute{Spec: gatewayv1.TCPRouteSpec{CommonRouteSpec: parents, Rules: rules}})
}

// addReferenceGrant lets the routes of the gateways refer to the service in its
// namespace.
func (p *servicePlan) addReferenceGrant(x *ingressExposure, out *output) {
	var from []gatewayv1.ReferenceGrantFrom
	seen := map[gatewayv1.ReferenceGrantFrom]bool{}
	for _, namespace := range x.namespaces() {
		for _, e := range x.exposures {
			id, _ := routeType(&e)
			f := gatewayv1.ReferenceGrantFrom{Group: resource.GatewayAPI, Kind: gatewayv1.Kind(resource.Types[id].Kind), Namespace: gatewayv1.Namespace(namespace)}
			if namespace != p.namespace && !seen[f] {
				seen[f] = true
				from = append(from, f)
			}
		}
	}
	if len(from) == 0 {
		return
	}
	to := []gatewayv1.ReferenceGrantTo{{Kind: "Service", Name: new(gatewayv1.ObjectName(p.spec.ServiceName))}}
	spec := kubernetes.NewSpec(&gatewayv1.ReferenceGrant{Spec: gatewayv1.ReferenceGrantSpec{From: from, To: to}})
	out.configs = append(out.configs, p.newConfig(resource.ReferenceGrant, p.namespace, p.inbound.Path, roleExternal, spec))
}

// addMirrorGrant lets the HTTP routes of the gateways mirror calls to other services of
// the namespace. Other routes can't mirror.
func (p *servicePlan) addMirrorGrant(x *ingressExposure, mirrored []string, out *output) {
	var spec gatewayv1.ReferenceGrantSpec
	for _, namespace := range x.namespaces() {
		if namespace != p.namespace {
			spec.From = append(spec.From, gatewayv1.ReferenceGrantFrom{Group: resource.GatewayAPI, Kind: "HTTPRoute", Namespace: gatewayv1.Namespace(namespace)})
		}
	}
	for _, service := range sortedUnique(mirrored) {
		spec.To = append(spec.To, gatewayv1.ReferenceGrantTo{Kind: "Service", Name: new(gatewayv1.ObjectName(service))})
	}
	if len(spec.From) > 0 && len(spec.To) > 0 {
		grant := kubernetes.NewSpec(&gatewayv1.ReferenceGrant{Spec: spec})
		out.configs = append(out.configs, p.newConfig(resource.ReferenceGrant, p.namespace, p.inbound.Path, roleMirror, grant, p.rulePaths()...))
	}
}
