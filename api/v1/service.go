package v1

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Service describes a service that others may call, with all its clients and routes.
type Service struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata IntentMetadata `json:"metadata"`
	// Most services need only a port and a list of clients. The following paragraphs describe special cases.
	//
	// Services without a mesh: with `serviceMesh: none`, no Istio objects are generated for the service or its clients,
	// and the bundle contains Kubernetes objects instead. Clients call {serviceName}.{namespace}, and the global name
	// has no effect.
	//
	// - Clusters that run the service receive a NetworkPolicy, and a Service with the same name, selector and ports as
	//   the app's own Service. The installer applies this Service on top of the app's, and server-side apply merges the
	//   two. An installer that prunes must not delete the Service when the intent is deleted.
	// - Clusters that run only clients receive a Service with the same name and namespace. Its EndpointSlices point to
	//   the serving clusters' ingress gateways, on the service's own ports. If a gateway has a host name, the Service
	//   is of type ExternalName. You must configure the route from these gateways to the service yourself, as the
	//   status reminds you.
	//
	// The NetworkPolicy admits the declared clients. Clients on the same cluster are identified by namespace and
	// labels. Any client can also be identified by its `cidrs`, which must be the source addresses that the service's
	// pods see. If the service has no clients, all calls are refused. `authorization: open` admits every pod in the
	// cluster, and the clients' `cidrs`. A NetworkPolicy can restrict only ports. An allow rule for specific methods or
	// paths therefore allows all traffic to the ports that the rule lists. If such a rule lists no ports, it allows
	// nothing. A deny rule closes whole ports.
	//
	// Services without sidecars: with `management.sidecarProxy: no`, the service is called without mutual TLS, and only
	// from within its own cluster, because nothing would terminate the mutual TLS of cross-cluster calls. Caller
	// identities are not verified. If the service restricts its clients' calls, the status reports that the restriction
	// has no effect, and the bundle contains a NetworkPolicy as described above.
	//
	// Several services for one Kubernetes Service: services in a group that have the same `app` and `serviceName` are
	// merged. The merged service combines their ports, clients, routes and settings for callers outside the mesh. A
	// client may call only the ports of the service that declares the client. If any of the services restricts its
	// callers, all of them do, except those with `authorization: open`. A port uses mutual TLS only if one of the
	// services requests it, as `management.tlsType` does by default. If two of the services contradict each other, the
	// write is rejected, and the error names the other service and the field.
	Spec ServiceDocumentSpec `json:"spec"`
	Exported
}

// ServiceDocumentSpec is the spec of a [Service]. The planner reads the clients and routes as separate objects, so
// they are not part of [ServiceSpec].
type ServiceDocumentSpec struct {
	ServiceSpec
	// The apps that may call the service. A client that is given only as a name may make all calls.
	Clients []ClientEntry `json:"clients,omitempty"`
	// How calls to the service are routed: traffic splits, retries, timeouts and more.
	//
	// A route applies to calls to both the service's global name and its Kubernetes name. Calls that match no route go
	// to all of the service's instances. Meshwright generates a VirtualService in each namespace that clients call
	// from, a VirtualService for the Kubernetes name on the clusters that run the service, and subsets in the
	// DestinationRules.
	//
	// If the service has no HTTP port, its routes can use only `split`. If it has both HTTP and other ports, the first
	// route that has a `split` and no `match` also applies to the other ports. On TLS ports, a split applies to
	// connections whose server name is the global name or the Kubernetes name.
	//
	// The clients, clusters and mirror targets that a route refers to must exist, and can't be deleted while the route
	// refers to them. An IstioResource must not define a VirtualService for the same calls.
	Routes []RouteEntry `json:"routes,omitempty"`
}

// ServiceSpec describes a service that others may call.
//
// Several service intents may describe the same service. By default, a field applies only to the intent that
// sets it. A field tagged service:"shared" applies to the whole service: any of the intents may set it, all
// that do must agree, and [MergeServiceSpecs] returns the value. With service:"parts", the same rule applies to
// each field of the tagged struct.
type ServiceSpec struct {
	// The app that runs the service. The app's placement in the group determines which clusters serve it. Defaults to
	// the document's name.
	App string `json:"app,omitempty" jsonschema:"minLength=1"`
	// The labels of the serving pods, such as `app: catalog`. They override the labels that the group specifies for the
	// app, and are required if the group specifies none.
	Labels map[string]string `json:"labels,omitempty" jsonschema_extras:"minProperties=1"`
	// The name of the Kubernetes Service in the group's namespace. Defaults to the document's name.
	ServiceName string `json:"serviceName,omitempty" jsonschema:"minLength=1"`
	// The Kubernetes Service port that clients call, such as 8080.
	Port int `json:"port" jsonschema:"minimum=1,maximum=65535"`
	// The port's protocol: HTTP, HTTP2, GRPC, GRPC-WEB, HTTPS, TLS, TCP, MONGO, MYSQL, REDIS or UDP (case-insensitive).
	// UDP requires `serviceMesh: none`, because sidecars do not proxy UDP. Defaults to TCP. It is required with
	// `externalSupport`, and if the document has rules, routes or settings that only work for HTTP.
	Protocol Protocol `json:"protocol,omitempty" jsonschema:"minLength=1"`
	// The pod port that the Kubernetes Service forwards `port` to. If omitted, allow rules that apply only to this port
	// assume that the pod port equals `port`, and deny rules apply to every port that could be the target.
	TargetPort int `json:"targetPort,omitempty" jsonschema:"minimum=1,maximum=65535"`
	// Additional ports of the Kubernetes Service, besides `port`.
	Ports []ServicePort `json:"ports,omitempty" max:"32"`
	// Additional TCP ports on the pods that are open to every caller, including callers without a sidecar. A typical
	// example is a metrics port. If the service requires mutual TLS, all other pod ports require it too. If the service
	// has clients, those other ports admit only the clients.
	OpenPorts []int `json:"openPorts,omitempty" max:"32" jsonschema:"minimum=1,maximum=65535"`
	// The host name that clients use to call the service from any cluster. Defaults to
	// {serviceName}.{namespace}.mesh.internal, such as catalog.shop.mesh.internal. It may be the service's own
	// Kubernetes name. Using another service's global name or Kubernetes name is rejected.
	GlobalName string `json:"globalName,omitempty"`
	// Exposes the service to clients outside the mesh, through every ingress gateway of the clusters that run it.
	// Ingress gateways are the gateways with `role: ingress` in the cluster record. All paths become reachable. If
	// the app has its own gateway routes, declare a client with `ingressGateway` instead.
	//
	// The gateway port depends on the protocol:
	//
	// - HTTP services use the gateway's `http` port, or its `https` port if `external.externalCerts` is set.
	// - TLS and HTTPS services use the `https` port and are selected by server name (SNI). The gateway does not
	//   terminate their TLS.
	// - TCP, MONGO, MYSQL and REDIS services use the service's own port number. If `external.externalCerts` is set,
	//   they use the `https` port and are selected by server name.
	//
	// On a gateway's `http` and `https` ports, a host name routes to a single service port: the first port of the
	// service whose protocol these gateway ports support. The status lists any ports that are unreachable. Two services
	// on one cluster can't use the same host name and `external.pathPrefix` on the same gateway port, or the same TCP
	// port.
	//
	// The following restrictions apply unless `authorization` is open or audit. If `jwt` is set, outside callers must
	// present a token. If any client has `cidrs`, an outside caller's address must be in a client's `cidrs`, and that
	// client's rules determine which requests require a token.
	//
	// If the cluster record has `dns` settings, the host name is published in DNS. With the provider rfc2136, the hub
	// publishes it. Otherwise the bundle contains a DNSEndpoint for the cluster's external-dns, and clusters that share
	// a zone use different set identifiers.
	ExternalSupport bool `json:"externalSupport,omitempty"`
	// The host name that clients outside the mesh use, such as shop.example.com. Defaults to the global name, and has
	// no effect without `externalSupport`. An HTTP service may use a wildcard such as `*.example.com`, which matches
	// the hosts that no other service claims. Two wildcards on one cluster can't overlap.
	ExternalName string `json:"externalName,omitempty"`
	// Whether the service is part of the Istio mesh. With `none`, only Kubernetes objects are generated, and they are
	// delivered in the bundle. See the description of `spec`.
	ServiceMesh string `json:"serviceMesh,omitempty" jsonschema:"enum=istio,enum=none,default=istio"`
	// Whether the service's pods have sidecars, and which kind of TLS callers use.
	Management *Management `json:"management,omitempty"`
	// Settings for clients outside the mesh. They have no effect without `externalSupport`.
	External *External `json:"external,omitempty"`
	// Set this if the Kubernetes Service is headless. Within a cluster that runs the service, clients can call an
	// individual instance by its Kubernetes name, {instance}.{serviceName}.{namespace}. The global name routes to any
	// instance, from any cluster. Clients can't address a specific instance on another cluster.
	Headless bool `json:"headless,omitempty" service:"shared"`
	// Determines the clusters in which a caller may reach the service. Policies admit only callers from clusters in
	// scope, and a gateway exposes the service only if a caller needs that gateway.
	//
	// - Omitted: a caller whose cluster runs the service uses only the local instance. Other callers reach every
	//   cluster that runs the service. If the service has `trafficPolicy.locality` or a route that splits by cluster,
	//   the default is `fleet` instead.
	// - `cluster`: only the instance on the caller's own cluster.
	// - `zone`, `region` or `label:KEY`: the clusters with the same zone, region or label value as the caller's
	//   cluster. A cluster that has no such value reaches only its own instance.
	// - `fleet`: all clusters, nearest first.
	Scope Scope `json:"scope,omitempty" service:"shared"`
	// Lets clients call the instance on a specific cluster as {cluster}.{provider}.{global name}. The names are
	// available to clients that have sidecars and can reach other clusters. All of the service's ports must use HTTP or
	// gRPC. Routes don't apply to these names.
	PerClusterNames bool `json:"perClusterNames,omitempty" service:"shared"`
	// How callers' proxies balance load, limit connections and fail over.
	TrafficPolicy *TrafficPolicy `json:"trafficPolicy,omitempty" service:"parts"`
	// Controls who may call the service from inside the mesh.
	//
	// - `clients`: only declared clients may call, and each client is limited by its own rules. A service without
	//   clients refuses every caller in the mesh.
	// - `audit`: no call is refused, and mutual TLS is not required. The service's sidecars log each call that
	//   `clients` would refuse. This mode can't be combined with `jwt`.
	// - `open`: anyone may call.
	Authorization string `json:"authorization,omitempty" jsonschema:"enum=clients,enum=audit,enum=open,default=clients"`
	// Whether the service's pods within one cluster may call each other, on all ports. Defaults to `allow` if the app
	// has a dedicated service account. Defaults to `deny` if the service account is unknown, is `default`, or is shared
	// with another app. If the app is declared as a client of its own service, then by default only that client's rules
	// apply.
	Peers string `json:"peers,omitempty" jsonschema:"enum=allow,enum=deny"`
	// Makes policies list the trust domain of every cluster that may call, instead of using a pattern.
	//
	// By default, for a client that is placed by labels, a pattern such as `shop-*` replaces eight or more numbered
	// trust domains whose CAs the hub issued. The pattern matches no other current or former cluster. However, it
	// admits certificates with a matching trust domain from any other CA under the same root.
	//
	// Exact lists are stricter, but a long list slows down every call, and every change to the list closes open
	// connections.
	ExactPrincipals bool `json:"exactPrincipals,omitempty"`
	// The issuers of the end-user tokens (JWTs) that the service accepts. The service must have an HTTP port.
	//
	// A call with a token from any other issuer is refused. By default, a token is optional. A call requires a token if
	// every allow rule that could admit it sets `users`. Calls from outside the mesh usually also
	// require a token (see `externalSupport`).
	//
	// Specify the issuer's public keys inline in `jwks`, or by URL in `jwksUri`. The hub fetches `jwksUri` periodically
	// and delivers the keys with the configuration. If a fetch fails, the status reports a problem and the last good
	// keys stay in use. If the URL's host is a Kubernetes Service name (NAME.NAMESPACE.svc), each cluster's istiod
	// fetches the keys instead.
	JWT []JWTRule `json:"jwt,omitempty" max:"32"`
}

// ServicePort is an additional port of a service.
type ServicePort struct {
	// The port's name in the generated objects.
	Name string `json:"name,omitempty"`
	// The Kubernetes Service port that clients call.
	Port int `json:"port" jsonschema:"minimum=1,maximum=65535"`
	// The port's protocol: HTTP, HTTP2, GRPC, GRPC-WEB, HTTPS, TLS, TCP, MONGO, MYSQL, REDIS or UDP (case-insensitive).
	// UDP requires `serviceMesh: none`, because sidecars do not proxy UDP. It has the same default as the service's
	// `protocol`.
	Protocol Protocol `json:"protocol,omitempty" jsonschema:"minLength=1"`
	// The pod port that the Kubernetes Service forwards this port to.
	TargetPort int `json:"targetPort,omitempty" jsonschema:"minimum=1,maximum=65535"`
}

// Management configures how a service is reached inside the mesh.
type Management struct {
	// Whether the service's pods have sidecars. With `no`, the service is called without mutual TLS, and only from
	// within its own cluster. See the description of `spec`.
	SidecarProxy string `json:"sidecarProxy,omitempty" jsonschema:"enum=yes,enum=no,default=yes"`
	// The kind of TLS that callers use. Defaults to MUTUAL, or to NONE if there is no sidecar to terminate TLS. With
	// SIMPLE, callers' sidecars originate TLS to the service within its cluster, except on TLS and HTTPS ports, where
	// the calling apps use TLS themselves. The service's certificate must then be valid for its global name or
	// Kubernetes name, and be signed by a CA that the sidecar image trusts. SIMPLE calls carry no caller identity, and
	// a sidecar in front of the service refuses them on HTTP ports.
	//
	// If this field is omitted, callers in the service's cluster usually rely on Istio's auto mTLS, which sends plain text
	// to an endpoint without a sidecar. Specify MUTUAL to make the callers' sidecars insist on mutual TLS.
	TLSType string `json:"tlsType,omitempty" jsonschema:"enum=MUTUAL,enum=SIMPLE,enum=NONE"`
}

// JWTRule is an issuer of end-user tokens that the service accepts.
type JWTRule struct {
	// The issuer, exactly as it appears in the tokens' `iss` claim, such as https://login.example.com.
	Issuer string `json:"issuer"`
	// The URL of the issuer's public keys, as a JSON Web Key Set.
	JWKSURI string `json:"jwksUri,omitempty"`
	// The issuer's public keys, as an inline JSON Web Key Set. It must not contain private or symmetric keys.
	JWKS string `json:"jwks,omitempty" max:"65536"`
	// The accepted audiences. A token's `aud` claim must contain one of these values.
	Audiences []string `json:"audiences,omitempty"`
	// Forwards the token to the app. By default, the proxy removes the token from the request.
	ForwardOriginalToken bool `json:"forwardOriginalToken,omitempty"`
}

// The values of Management.TLSType.
const (
	TLSMutual = "MUTUAL"
	TLSSimple = "SIMPLE"
	TLSNone   = "NONE"
)

// AllPorts returns all ports of the service, each with a name.
func (s *ServiceSpec) AllPorts() []ServicePort {
	ports := []ServicePort{{Name: PortName(s.Protocol, s.Port), Port: s.Port, Protocol: s.Protocol, TargetPort: s.TargetPort}}
	for _, p := range s.Ports {
		if p.Name == "" {
			p.Name = PortName(p.Protocol, p.Port)
		}
		ports = append(ports, p)
	}
	return ports
}

// PortName returns the default name for an unnamed port, such as http-8080. Istio infers the protocol from this
// name.
func PortName(p Protocol, port int) string {
	return strings.ToLower(string(p)) + "-" + strconv.Itoa(port)
}

// IsHTTP reports whether any port of the service speaks HTTP.
func (s *ServiceSpec) IsHTTP() bool {
	return slices.ContainsFunc(s.AllPorts(), func(p ServicePort) bool { return p.Protocol.IsHTTP() })
}

// TLSMode returns the TLS type of the service. The default is MUTUAL, or NONE
// if the service has no proxy to terminate it.
func (s *ServiceSpec) TLSMode() string {
	switch {
	case s.Management != nil && s.Management.TLSType != "":
		return s.Management.TLSType
	case s.HasSidecar():
		return TLSMutual
	}
	return TLSNone
}

// Normalize converts values to their canonical form, and fills in defaults.
func (s *ServiceSpec) Normalize() {
	s.Authorization = cmp.Or(s.Authorization, AuthorizeClients)
	s.Protocol = Protocol(strings.ToUpper(string(s.Protocol)))
	for i := range s.Ports {
		s.Ports[i].Protocol = Protocol(strings.ToUpper(string(s.Ports[i].Protocol)))
	}
	s.GlobalName = strings.ToLower(s.GlobalName)
	s.ExternalName = strings.ToLower(s.ExternalName)
	if s.External != nil {
		s.External.PathPrefix = strings.TrimSuffix(s.External.PathPrefix, "/")
	}
	s.ServiceMesh = cmp.Or(strings.ToLower(s.ServiceMesh), "istio")
	if m := s.Management; m != nil {
		m.TLSType = strings.ToUpper(m.TLSType)
		m.SidecarProxy = strings.ToLower(m.SidecarProxy)
	}
	s.TrafficPolicy.Normalize()
}

// Validate adds the violations that can be detected without other documents to v.
func (s *ServiceSpec) Validate(v *field.Violations) {
	v.In("app").Check(field.CheckName(s.App))
	v.In("labels").CheckPodLabels(s.Labels)
	v.In("serviceName").Check(field.CheckDNSLabel(s.ServiceName))
	v.In("port").Check(field.CheckPort(s.Port))
	v.In("protocol").Check(checkProtocol(s.Protocol))
	if s.TargetPort != 0 {
		v.In("targetPort").Check(field.CheckPort(s.TargetPort))
	}
	s.validatePorts(v.In("ports"))
	s.validateOpenPorts(v.In("openPorts"))
	if s.GlobalName != "" {
		v.In("globalName").Check(field.CheckFullHost(s.GlobalName))
	}
	s.validateExternalName(v.In("externalName"))
	v.In("serviceMesh").OneOf(s.ServiceMesh, "istio", "none")
	v.In("authorization").OneOf(s.Authorization, "", AuthorizeClients, AuthorizeAudit, AuthorizeOpen)
	v.In("peers").OneOf(s.Peers, "", PeersAllow, PeersDeny)
	if m := s.Management; m != nil {
		v.In("management").In("sidecarProxy").OneOf(m.SidecarProxy, "", "yes", "no")
		v.In("management").In("tlsType").OneOf(m.TLSType, "", TLSMutual, TLSSimple, TLSNone)
	}
	if s.External != nil {
		s.validateExternal(v.In("external"))
	}
	s.TrafficPolicy.Validate(v.In("trafficPolicy"))
	s.Scope.validate(v.In("scope"))
	s.ValidateScope(v)
	v.In("jwt").Check(field.CheckNotEmptied(s.JWT))
	for i, j := range s.JWT {
		j.validate(v.In("jwt").At(i))
	}
	s.validateMesh(v)
	if len(s.JWT) > 0 && !s.IsHTTP() {
		v.In("jwt").Add("requires an HTTP port: only HTTP requests carry a token")
	}
	if len(s.JWT) > 0 && s.IsAudited() {
		v.In("jwt").Add("can't be used with authorization audit, because proxies refuse an invalid token even in a dry run: add jwt when you set authorization to clients")
	}
}

func (s *ServiceSpec) validatePorts(v *field.Violations) {
	type transport struct { // UDP and TCP ports may have the same number
		port int
		udp  bool
	}
	numbers := map[transport]bool{{s.Port, s.Protocol == "UDP"}: true}
	names := map[string]bool{PortName(s.Protocol, s.Port): true}
	for i, p := range s.Ports {
		at := v.At(i)
		if p.Name != "" {
			at.In("name").Check(field.CheckDNSLabel(p.Name))
		}
		at.In("port").Check(field.CheckPort(p.Port))
		at.In("protocol").Check(checkProtocol(p.Protocol))
		if p.TargetPort != 0 {
			at.In("targetPort").Check(field.CheckPort(p.TargetPort))
		}
		number := transport{p.Port, p.Protocol == "UDP"}
		if numbers[number] {
			at.In("port").Add("%d is already a port of this service", p.Port)
		}
		name := p.Name
		if name == "" {
			name = PortName(p.Protocol, p.Port)
		}
		if names[name] && !numbers[number] {
			at.In("name").Add("%q is already the name of another port of this service", name)
		}
		numbers[number] = true
		names[name] = true
	}
}

func (s *ServiceSpec) validateOpenPorts(v *field.Violations) {
	for i, port := range s.OpenPorts {
		v.At(i).Check(field.CheckPort(port))
		if slices.ContainsFunc(s.AllPorts(), func(p ServicePort) bool { return p.PodPort() == port }) {
			v.At(i).Add("pod port %d is one of the service's target ports: to open it, set authorization to open and management.tlsType to NONE",
				port)
		}
	}
}

func (j *JWTRule) validate(v *field.Violations) {
	v.In("issuer").Check(field.CheckNotEmpty(j.Issuer))
	if (j.JWKSURI == "") == (j.JWKS == "") {
		v.Add("specify exactly one of jwksUri and jwks")
	}
	if j.JWKSURI != "" {
		v.In("jwksUri").Check(field.CheckHTTPURL(j.JWKSURI))
	}
	if j.JWKS != "" {
		v.In("jwks").Check(field.CheckUsableJWKS(j.JWKS))
	}
	v.In("audiences").Check(field.CheckNotEmptied(j.Audiences))
	v.In("audiences").EachNotEmpty(j.Audiences)
}

// IsInMesh reports whether the service's traffic goes through the mesh's proxies.
func (s *ServiceSpec) IsInMesh() bool { return s.ServiceMesh != "none" }

// HasSidecar reports whether the service's pods have a proxy. Only a proxy can
// terminate mutual TLS, read HTTP and identify a caller.
func (s *ServiceSpec) HasSidecar() bool {
	return s.IsInMesh() && (s.Management == nil || s.Management.SidecarProxy != "no")
}

// validateMesh rejects fields that require a proxy if the service has none, and protocols that proxies don't
// support.
func (s *ServiceSpec) validateMesh(v *field.Violations) {
	if s.IsInMesh() {
		const udp = "UDP is not supported by the mesh's proxies: use serviceMesh none"
		if s.Protocol == "UDP" {
			v.In("protocol").Add(udp)
		}
		for i, p := range s.Ports {
			if p.Protocol == "UDP" {
				v.In("ports").At(i).In("protocol").Add(udp)
			}
		}
	} else if s.ExternalSupport {
		v.In("externalSupport").Add("requires the mesh's ingress gateway: use serviceMesh istio")
	}
	if s.HasSidecar() {
		return
	}
	remedy := "omit management.sidecarProxy"
	if !s.IsInMesh() {
		remedy = "use serviceMesh istio"
	}
	if s.Management != nil && s.Management.TLSType == TLSMutual {
		v.In("management").In("tlsType").Add("%s requires a sidecar to terminate TLS: %s, or specify NONE", TLSMutual, remedy)
	}
	if len(s.JWT) > 0 {
		v.In("jwt").Add("requires a sidecar to verify tokens: %s", remedy)
	}
}

// RestrictsCallers reports whether only declared clients can call the service's ports.
func (s *ServiceSpec) RestrictsCallers() bool {
	return s.Authorization != AuthorizeOpen && !s.IsAudited()
}

// IsAudited reports whether proxies only log the calls that they would refuse.
func (s *ServiceSpec) IsAudited() bool { return s.Authorization == AuthorizeAudit }

// The values of ServiceSpec.Authorization.
const (
	AuthorizeClients = "clients" // only declared clients may call, subject to their access rules
	AuthorizeAudit   = "audit"   // anyone may call, even without TLS; proxies log the calls that AuthorizeClients would refuse
	AuthorizeOpen    = "open"    // anyone may call
)

// The values of ServiceSpec.Peers, which says whether the pods of a service may call each other.
const (
	PeersAllow = "allow"
	PeersDeny  = "deny"
)

// PodPort returns the pod port that p targets: TargetPort if it is set, and otherwise Port.
func (p ServicePort) PodPort() int { return cmp.Or(p.TargetPort, p.Port) }

// HasSameNumber reports whether two service ports have the same number and transport. A UDP port and a TCP port
// with the same number are different ports.
func (p ServicePort) HasSameNumber(other ServicePort) bool {
	return p.Port == other.Port && (p.Protocol == "UDP") == (other.Protocol == "UDP")
}

// LeadsToSamePort reports whether two service ports target the same pod port.
func (p ServicePort) LeadsToSamePort(other ServicePort) bool {
	return p.PodPort() == other.PodPort() && (p.Protocol == "UDP") == (other.Protocol == "UDP")
}

// HasKeySet reports whether Meshwright fetches the rule's keys. It does not fetch keys from a Kubernetes
// Service, because the Service's name resolves differently in each cluster.
func (j *JWTRule) HasKeySet() bool {
	u, err := url.Parse(j.JWKSURI)
	if err != nil || u.Host == "" {
		return false
	}
	labels := strings.Split(strings.ToLower(u.Hostname()), ".")
	return len(labels) < 3 || labels[2] != "svc"
}
