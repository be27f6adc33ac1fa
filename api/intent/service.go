package intent

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/routing"
)

// ServiceSpec is a service that others may call.
//
// Several service intents may describe one service. A field belongs to its own service intent unless it
// has the tag service. With service:"shared", any of the service intents may give the field, those
// that do must agree, and [MergeServiceSpecs] has the value. With service:"parts", the same holds
// for each field of a struct.
//
// The package comment lists the steps to add a field.
type ServiceSpec struct {
	App             string                 `json:"app"`
	AppLabel        string                 `json:"appLabel,omitempty"` // key=value; overrides the labels of the app
	ServiceName     string                 `json:"serviceName"`
	Port            int                    `json:"port"`
	Protocol        Protocol               `json:"protocol"`
	TargetPort      int                    `json:"targetPort,omitempty"`         // of the serving pods; if 0, it is unknown
	Ports           []ServicePort          `json:"ports,omitempty" max:"32"`     // more ports of the same service
	OpenPorts       []int                  `json:"openPorts,omitempty" max:"32"` // of the pods, which everybody may call, even without TLS
	GlobalName      string                 `json:"globalName,omitempty"`
	ExternalSupport bool                   `json:"externalSupport,omitempty"`
	ExternalName    string                 `json:"externalName,omitempty"`
	ServiceMesh     string                 `json:"serviceMesh,omitempty"` // istio (default) or none
	Management      *Management            `json:"management,omitempty"`
	External        *External              `json:"external,omitempty"`
	Headless        bool                   `json:"headless,omitempty" service:"shared"`
	Scope           Scope                  `json:"scope,omitempty" service:"shared"`
	PerClusterNames bool                   `json:"perClusterNames,omitempty" service:"shared"`
	TrafficPolicy   *routing.TrafficPolicy `json:"trafficPolicy,omitempty" service:"parts"`
	Authorization   string                 `json:"authorization,omitempty"`   // clients (default), audit, open
	Peers           string                 `json:"peers,omitempty"`           // allow or deny; the default depends on the app's service account
	ExactPrincipals bool                   `json:"exactPrincipals,omitempty"` // policies list each trust domain, and use no pattern
	JWT             []JWTRule              `json:"jwt,omitempty" max:"32"`

	// Istio is an older form of TrafficPolicy and Management. normalize moves its
	// fields there.
	Istio *LegacyIstio `json:"istio,omitempty"`
}

// ServicePort is an additional port of an inbound service.
type ServicePort struct {
	Name       string   `json:"name,omitempty"`
	Port       int      `json:"port"`
	Protocol   Protocol `json:"protocol"`
	TargetPort int      `json:"targetPort,omitempty"`
}

// Management tells how a service is reached inside the mesh.
type Management struct {
	SidecarProxy string `json:"sidecarProxy,omitempty"` // yes or no
	TLSType      string `json:"tlsType,omitempty"`      // MUTUAL, SIMPLE, NONE
}

// JWTRule is an issuer of end-user tokens that the service accepts.
type JWTRule struct {
	Issuer               string   `json:"issuer"`
	JWKSURI              string   `json:"jwksUri,omitempty"`
	JWKS                 string   `json:"jwks,omitempty" max:"65536"`
	Audiences            []string `json:"audiences,omitempty"`
	ForwardOriginalToken bool     `json:"forwardOriginalToken,omitempty"`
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

// PortName returns the name of a port whose intent gives none, such as
// http-8080. Istio reads the protocol from it.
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

func (s *ServiceSpec) normalize() {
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
	s.Istio.moveTo(s)
	if m := s.Management; m != nil {
		m.TLSType = strings.ToUpper(m.TLSType)
		m.SidecarProxy = strings.ToLower(m.SidecarProxy)
	}
	s.TrafficPolicy.Normalize()
}

func (s *ServiceSpec) validate(v *field.Violations) {
	v.In("app").Check(field.CheckName(s.App))
	if s.AppLabel != "" {
		v.In("appLabel").Check(field.CheckAppLabel(s.AppLabel))
	}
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
	s.validateScope(v)
	v.In("jwt").Check(field.CheckNotEmptied(s.JWT))
	for i, j := range s.JWT {
		j.validate(v.In("jwt").At(i))
	}
	s.validateMesh(v)
	if len(s.JWT) > 0 && !s.IsHTTP() {
		v.In("jwt").Add("needs an HTTP port: only HTTP requests carry a token")
	}
	if len(s.JWT) > 0 && s.IsAudited() {
		v.In("jwt").Add("can't be audited, because proxies refuse an invalid token even in a dry run: add it when you set authorization to clients")
	}
}

func (s *ServiceSpec) validatePorts(v *field.Violations) {
	type transport struct { // UDP and TCP ports may have the same number
		port int
		udp  bool
	}
	numbers, names := map[transport]bool{{s.Port, s.Protocol == "UDP"}: true}, map[string]bool{PortName(s.Protocol, s.Port): true}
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
			at.In("port").Add("%d is a port of this service already", p.Port)
		}
		name := p.Name
		if name == "" {
			name = PortName(p.Protocol, p.Port)
		}
		if names[name] && !numbers[number] {
			at.In("name").Add("%q names another port of this service already", name)
		}
		numbers[number], names[name] = true, true
	}
}

func (s *ServiceSpec) validateOpenPorts(v *field.Violations) {
	for i, port := range s.OpenPorts {
		v.At(i).Check(field.CheckPort(port))
		if slices.ContainsFunc(s.AllPorts(), func(p ServicePort) bool { return p.PodPort() == port }) {
			v.At(i).Add("the service leads to port %d of the pods: to open that, set authorization to open and management.tlsType to NONE", port)
		}
	}
}

func (j *JWTRule) validate(v *field.Violations) {
	v.In("issuer").Check(field.CheckNotEmpty(j.Issuer))
	if (j.JWKSURI == "") == (j.JWKS == "") {
		v.Add("give exactly one of jwksUri and jwks")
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

// IsInMesh reports whether the mesh's proxies carry the calls of the service.
func (s *ServiceSpec) IsInMesh() bool { return s.ServiceMesh != "none" }

// HasSidecar reports whether the service's pods have a proxy. Only a proxy can
// terminate mutual TLS, read HTTP and identify a caller.
func (s *ServiceSpec) HasSidecar() bool {
	return s.IsInMesh() && (s.Management == nil || s.Management.SidecarProxy != "no")
}

// validateMesh refuses fields that need a proxy if the service has none, and
// protocols that no proxy carries.
func (s *ServiceSpec) validateMesh(v *field.Violations) {
	if s.IsInMesh() {
		const udp = "UDP can't be carried by the mesh's proxies: use serviceMesh none"
		if s.Protocol == "UDP" {
			v.In("protocol").Add(udp)
		}
		for i, p := range s.Ports {
			if p.Protocol == "UDP" {
				v.In("ports").At(i).In("protocol").Add(udp)
			}
		}
	} else if s.ExternalSupport {
		v.In("externalSupport").Add("needs the mesh's ingress gateway: use serviceMesh istio")
	}
	if s.HasSidecar() {
		return
	}
	remedy := "leave management.sidecarProxy out"
	if !s.IsInMesh() {
		remedy = "use serviceMesh istio"
	}
	if s.Management != nil && s.Management.TLSType == TLSMutual {
		v.In("management").In("tlsType").Add("%s needs a sidecar to terminate TLS: %s, or give NONE", TLSMutual, remedy)
	}
	if len(s.JWT) > 0 {
		v.In("jwt").Add("needs a sidecar to check tokens: %s", remedy)
	}
}

// LegacyIstio is an older form of a service's Istio settings, from the wiki of
// the Distributed Traffic Controller.
type LegacyIstio struct {
	LoadBalancing   *routing.LoadBalancing   `json:"loadbalancing,omitempty"`
	CircuitBreaking *routing.CircuitBreaking `json:"circuitBreaking,omitempty"`
	MutualTLS       string                   `json:"mutualTLS,omitempty"`
	SidecarProxy    string                   `json:"sidecar-proxy,omitempty"`
}

// moveTo copies the settings to the fields that are stored now, unless these
// are set, and removes the older form.
func (l *LegacyIstio) moveTo(s *ServiceSpec) {
	if l == nil {
		return
	}
	s.Istio = nil
	if l.LoadBalancing != nil || l.CircuitBreaking != nil {
		if s.TrafficPolicy == nil {
			s.TrafficPolicy = &routing.TrafficPolicy{}
		}
		if s.TrafficPolicy.LoadBalancing == nil {
			s.TrafficPolicy.LoadBalancing = l.LoadBalancing
		}
		if s.TrafficPolicy.CircuitBreaking == nil {
			s.TrafficPolicy.CircuitBreaking = l.CircuitBreaking
		}
	}
	if l.MutualTLS == "" && l.SidecarProxy == "" {
		return
	}
	if s.Management == nil {
		s.Management = &Management{}
	}
	s.Management.TLSType = cmp.Or(s.Management.TLSType, l.MutualTLS)
	s.Management.SidecarProxy = cmp.Or(s.Management.SidecarProxy, l.SidecarProxy)
}

// SplitLabel splits an appLabel, key=value.
func SplitLabel(s string) (key, value string) {
	key, value, _ = strings.Cut(s, "=")
	return key, value
}

// RestrictsCallers reports whether only declared clients can call the ports of a service.
func RestrictsCallers(service *Object) bool { return service.ServiceSpec().restrictsCallers() }

func (s *ServiceSpec) restrictsCallers() bool {
	return s.Authorization != AuthorizeOpen && !s.IsAudited()
}

// IsAudited reports whether proxies only log the calls that they would refuse.
func (s *ServiceSpec) IsAudited() bool { return s.Authorization == AuthorizeAudit }

// The values of ServiceSpec.Authorization.
const (
	AuthorizeClients = "clients" // only declared clients may call, each as its access says
	AuthorizeAudit   = "audit"   // everybody may call, even without TLS, and proxies log the calls that clients would refuse
	AuthorizeOpen    = "open"    // everybody may call
)

// The values of ServiceSpec.Peers, which says whether the pods of a service may call each other.
const (
	PeersAllow = "allow"
	PeersDeny  = "deny"
)
