package intent

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// External tells how clients outside the mesh reach a service.
type External struct {
	ExternalCerts *Certificates `json:"externalCerts,omitempty"`
	PathPrefix    string        `json:"pathPrefix,omitempty" max:"256"` // whole segments; the default is every path
	HTTPSRedirect bool          `json:"httpsRedirect,omitempty"`
	ClientsOnly   bool          `json:"clientsOnly,omitempty"` // only clients with CIDRs may call, even if there is none
}

// IngressPort tells at which port of an ingress gateway a service is reached,
// and so how the gateway distinguishes it from others.
type IngressPort string

// The ports of an ingress gateway.
const (
	IngressHTTP        IngressPort = "http"  // the gateway's HTTP port: plain HTTP, distinguished by the Host header
	IngressHTTPS       IngressPort = "https" // the gateway's HTTPS port: TLS, distinguished by the server name (SNI)
	IngressServicePort IngressPort = "port"  // a port with the service's own number: plain TCP, which nothing distinguishes
)

// Exposure tells how clients outside the mesh reach one port of a service.
type Exposure struct {
	Port        ServicePort
	IngressPort IngressPort
}

// IsPassthrough reports whether the gateway forwards the service's own TLS
// without terminating it.
func (e *Exposure) IsPassthrough() bool { return e.Port.Protocol.IsTLS() }

// IsTerminated reports whether the gateway terminates the clients' TLS with the
// certificate of the intent.
func (e *Exposure) IsTerminated() bool { return e.IngressPort == IngressHTTPS && !e.IsPassthrough() }

// GatewayPorts returns the ports of a gateway at which the exposure's
// connections arrive.
func (e *Exposure) GatewayPorts(g *Gateway) []int {
	ports := g.Ports
	if ports == nil {
		ports = &GatewayPorts{}
	}
	switch e.IngressPort {
	case IngressHTTP:
		return ListenerPorts(ports.HTTP, 80)
	case IngressHTTPS:
		return ListenerPorts(ports.HTTPS, 443)
	}
	return []int{e.Port.Port}
}

// ListenerPorts returns the ports at which Istio must listen for connections to
// a port of a gateway's addresses. Istio knows a gateway by the ports of its
// Service or its pods. A port from Kubernetes' range of node ports leads to a
// port of the Service that the cluster's record does not name, so the usual one
// is assumed. The node port itself is included for pods on the host's network.
func ListenerPorts(port, usual int) []int {
	if port == 0 {
		return []int{usual}
	}
	if 30000 <= port && port <= 32767 {
		return []int{port, usual}
	}
	return []int{port}
}

// Exposures returns how clients outside the mesh reach each port of the
// service, and the ports that they can't reach. Both are empty without
// externalSupport.
//
// A service has one external name. At a gateway's HTTP port, and at its HTTPS
// port, a name leads to one port of the service: the first one that is exposed
// there. Only plain TCP has a port of its own.
func (s *ServiceSpec) Exposures() (exposed []Exposure, unreachable []ServicePort) {
	if !s.ExternalSupport {
		return nil, nil
	}
	taken := map[IngressPort]bool{}
	for _, p := range s.AllPorts() {
		e := Exposure{Port: p, IngressPort: IngressServicePort}
		switch {
		case e.IsPassthrough() || s.Certificates() != nil:
			e.IngressPort = IngressHTTPS
		case p.Protocol.IsHTTP():
			e.IngressPort = IngressHTTP
		}
		if p.Protocol == "UDP" || taken[e.IngressPort] {
			unreachable = append(unreachable, p)
			continue
		}
		taken[e.IngressPort] = e.IngressPort != IngressServicePort
		exposed = append(exposed, e)
	}
	return exposed, unreachable
}

// Certificates returns the certificates that gateways present to clients
// outside the mesh, or nil if there are none.
func (s *ServiceSpec) Certificates() *Certificates {
	if s.External == nil || s.External.ExternalCerts == nil || *s.External.ExternalCerts == (Certificates{}) {
		return nil
	}
	return s.External.ExternalCerts
}

// HTTPExposure returns the one exposure whose requests the gateways route, or nil.
func (s *ServiceSpec) HTTPExposure() *Exposure {
	exposures, _ := s.Exposures()
	if i := slices.IndexFunc(exposures, func(e Exposure) bool { return e.Port.Protocol.IsHTTP() }); i >= 0 {
		return &exposures[i]
	}
	return nil
}

// PathPrefix returns the part of the external host that leads to the service. It has no
// slash at its end, and so is "" for the whole host.
func (s *ServiceSpec) PathPrefix() string {
	if s.External == nil {
		return ""
	}
	return s.External.PathPrefix
}

// RedirectsToHTTPS reports whether gateways answer plain HTTP for the external host with a redirect.
func (s *ServiceSpec) RedirectsToHTTPS() bool {
	return s.ExternalSupport && s.External != nil && s.External.HTTPSRedirect
}

// NeedsOutsideToken reports whether callers outside the mesh need a token by default.
func (s *ServiceSpec) NeedsOutsideToken() bool {
	return s.ExternalSupport && len(s.JWT) > 0 && s.restrictsCallers()
}

// IsWithinWildcard reports whether wildcard has the form *.example.com and covers host, which is
// another name.
func IsWithinWildcard(host, wildcard string) bool {
	suffix, isWildcard := strings.CutPrefix(wildcard, "*")
	return isWildcard && host != wildcard && strings.HasSuffix(host, suffix)
}

func (s *ServiceSpec) validateExternalName(v *field.Violations) {
	domain, isWildcard := strings.CutPrefix(s.ExternalName, "*.")
	if !isWildcard {
		if domain != "" {
			v.Check(field.CheckHost(domain))
		}
		return
	}
	if v.Check(field.CheckHost(domain)); !strings.Contains(domain, ".") {
		v.Add("%q covers a whole top-level domain: name a domain, as in *.example.com", field.Clip(s.ExternalName))
	}
	exposures, _ := s.Exposures()
	for _, e := range exposures {
		if e.IngressPort == IngressHTTPS && !e.Port.Protocol.IsHTTP() {
			v.Add("a wildcard needs HTTP, and port %d is %s: give a full host name", e.Port.Port, e.Port.Protocol)
		}
	}
}

var pathPrefixRE = regexp.MustCompile(`^(/[-A-Za-z0-9._~]+)+$`)

func (s *ServiceSpec) validateExternal(v *field.Violations) {
	x := s.External
	if x.ExternalCerts != nil {
		x.ExternalCerts.validateServer(v.In("externalCerts"))
	}
	if x.PathPrefix != "" && (!pathPrefixRE.MatchString(x.PathPrefix) || path.Clean(x.PathPrefix) != x.PathPrefix) {
		v.In("pathPrefix").Add("%q is not a path such as /api/v1: its segments may have letters, digits and -._~", field.Clip(x.PathPrefix))
	}
	if !s.ExternalSupport {
		return
	}
	e := s.HTTPExposure()
	if x.PathPrefix != "" && e == nil {
		v.In("pathPrefix").Add("needs an exposed HTTP port: gateways see no paths in other protocols")
	}
	if x.HTTPSRedirect && (e == nil || !e.IsTerminated()) {
		v.In("httpsRedirect").Add("needs an exposed HTTP port and externalCerts, with which the gateways serve HTTPS")
	}
}
