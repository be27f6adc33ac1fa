package intent

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/routing"
)

// ServiceSpec describes a service that others may call.
//
// Several service intents may describe the same service. By default, a field applies only to the intent that
// sets it. A field tagged service:"shared" applies to the whole service: any of the intents may set it, all
// that do must agree, and [MergeServiceSpecs] returns the value. With service:"parts", the same rule applies to
// each field of the tagged struct.
//
// The package comment lists the steps for adding a field.
type ServiceSpec struct {
	App             string                 `json:"app"`
	AppLabel        string                 `json:"appLabel,omitempty"` // key=value; overrides the app's labels
	ServiceName     string                 `json:"serviceName"`
	Port            int                    `json:"port"`
	Protocol        Protocol               `json:"protocol"`
	TargetPort      int                    `json:"targetPort,omitempty"`         // port on the serving pods; 0 if unknown
	Ports           []ServicePort          `json:"ports,omitempty" max:"32"`     // additional ports of the service
	OpenPorts       []int                  `json:"openPorts,omitempty" max:"32"` // pod ports that anyone may call, even without TLS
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
	ExactPrincipals bool                   `json:"exactPrincipals,omitempty"` // policies list each trust domain instead of using a pattern
	JWT             []JWTRule              `json:"jwt,omitempty" max:"32"`

	// Istio is an older form of TrafficPolicy and Management. normalize moves its
	// fields there.
	Istio *LegacyIstio `json:"istio,omitempty"`
}

// ServicePort is an additional port of a service.
type ServicePort struct {
	Name       string   `json:"name,omitempty"`
	Port       int      `json:"port"`
	Protocol   Protocol `json:"protocol"`
	TargetPort int      `json:"targetPort,omitempty"`
}

// Management configures how a service is reached inside the mesh.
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
			at.In("port").Add("%d is already a port of this service", p.Port)
		}
		name := p.Name
		if name == "" {
			name = PortName(p.Protocol, p.Port)
		}
		if names[name] && !numbers[number] {
			at.In("name").Add("%q is already the name of another port of this service", name)
		}
		numbers[number], names[name] = true, true
	}
}

func (s *ServiceSpec) validateOpenPorts(v *field.Violations) {
	for i, port := range s.OpenPorts {
		v.At(i).Check(field.CheckPort(port))
		if slices.ContainsFunc(s.AllPorts(), func(p ServicePort) bool { return p.PodPort() == port }) {
			v.At(i).Add("pod port %d is one of the service's target ports: to open it, set authorization to open and management.tlsType to NONE", port)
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

// LegacyIstio is an older form of a service's Istio settings, from the wiki of
// the Distributed Traffic Controller.
type LegacyIstio struct {
	LoadBalancing   *routing.LoadBalancing   `json:"loadbalancing,omitempty"`
	CircuitBreaking *routing.CircuitBreaking `json:"circuitBreaking,omitempty"`
	MutualTLS       string                   `json:"mutualTLS,omitempty"`
	SidecarProxy    string                   `json:"sidecar-proxy,omitempty"`
}

// moveTo copies the legacy settings to the current fields of s, unless those fields are already set, and clears
// s.Istio.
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

// SplitLabel splits an appLabel of the form key=value.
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
	AuthorizeClients = "clients" // only declared clients may call, subject to their access rules
	AuthorizeAudit   = "audit"   // anyone may call, even without TLS; proxies log the calls that AuthorizeClients would refuse
	AuthorizeOpen    = "open"    // anyone may call
)

// The values of ServiceSpec.Peers, which says whether the pods of a service may call each other.
const (
	PeersAllow = "allow"
	PeersDeny  = "deny"
)
