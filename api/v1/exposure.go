package v1

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// External configures how clients outside the mesh reach a service.
type External struct {
	// The certificate that ingress gateways use to terminate TLS. Specify either the certificate and key, or the name
	// of an existing Secret. Inline certificates are delivered in the bundle, as a Secret in each ingress gateway's
	// namespace.
	ExternalCerts *Certificates `json:"externalCerts,omitempty"`
	// Exposes the service only under this path prefix, such as `/api`. The prefix consists of whole path segments. By
	// default, all paths are exposed. Services in one project can share a host by using different prefixes, provided
	// that their other `external` fields match. The longest matching prefix wins, and the service receives the full
	// path, including the prefix.
	PathPrefix string `json:"pathPrefix,omitempty" max:"256"`
	// Redirects plain HTTP requests for the host to HTTPS, with status 301. Requires `externalCerts`.
	HTTPSRedirect bool `json:"httpsRedirect,omitempty"`
	// Admits callers from outside the mesh only if they match a client's `cidrs`. This restriction always applies while
	// any client has `cidrs`. If this field is set and no client has `cidrs`, all outside callers are refused. A write
	// that removes an exposed service's last `cidrs` sets this field automatically, unless the same transaction also
	// writes the service.
	ClientsOnly bool `json:"clientsOnly,omitempty"`
}

// IngressPort identifies the ingress gateway port on which a service is exposed, which determines how the
// gateway distinguishes the service from other services.
type IngressPort string

// The ports of an ingress gateway.
const (
	IngressHTTP        IngressPort = "http"  // the gateway's HTTP port: plain HTTP, distinguished by the Host header
	IngressHTTPS       IngressPort = "https" // the gateway's HTTPS port: TLS, distinguished by the server name (SNI)
	IngressServicePort IngressPort = "port"  // a port with the service's own port number: plain TCP, distinguished only by the port
)

// Exposure describes how clients outside the mesh reach one port of a service.
type Exposure struct {
	Port        ServicePort
	IngressPort IngressPort
}

// IsPassthrough reports whether the gateway forwards the service's own TLS
// without terminating it.
func (e *Exposure) IsPassthrough() bool { return e.Port.Protocol.IsTLS() }

// IsTerminated reports whether the gateway terminates client TLS using the service's external certificate.
func (e *Exposure) IsTerminated() bool { return e.IngressPort == IngressHTTPS && !e.IsPassthrough() }

// GatewayPorts returns the ports of g on which the exposure's connections arrive.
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

// ListenerPorts returns the ports on which Istio must listen to receive connections to port on a gateway's
// addresses. usual is the conventional port for the protocol, and is used if port is 0.
//
// Istio identifies a gateway's listeners by its Service or pod ports. A port in Kubernetes' NodePort range
// forwards to a Service port that the cluster record does not specify, so usual is assumed. The node port
// itself is also included, for pods that use the host network.
func ListenerPorts(port, usual int) []int {
	if port == 0 {
		return []int{usual}
	}
	if IsNodePort(port) {
		return []int{port, usual}
	}
	return []int{port}
}

// IsNodePort reports whether port is in Kubernetes' default range of node ports.
func IsNodePort(port int) bool { return 30000 <= port && port <= 32767 }

// Exposures returns how clients outside the mesh reach each of the service's ports, and the ports that they
// can't reach. Both results are empty unless externalSupport is set.
//
// A service has only one external name, so a gateway's HTTP port and HTTPS port each lead to only one service
// port: the first one exposed there. Only plain TCP ports have a dedicated gateway port.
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
	if s.External == nil || s.External.ExternalCerts == nil {
		return nil
	}
	if *s.External.ExternalCerts == (Certificates{}) {
		return nil
	}
	return s.External.ExternalCerts
}

// HTTPExposure returns the exposure whose HTTP requests the gateways route, or nil. A service has at most one.
func (s *ServiceSpec) HTTPExposure() *Exposure {
	exposures, _ := s.Exposures()
	if i := slices.IndexFunc(exposures, func(e Exposure) bool { return e.Port.Protocol.IsHTTP() }); i >= 0 {
		return &exposures[i]
	}
	return nil
}

// PathPrefix returns the path prefix on the external host that is routed to the service. It has no trailing
// slash, so it is "" for the whole host.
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
	return s.ExternalSupport && len(s.JWT) > 0 && s.RestrictsCallers()
}

// IsWithinWildcard reports whether wildcard has the form *.example.com and matches host. It returns false if
// host and wildcard are equal.
func IsWithinWildcard(host, wildcard string) bool {
	suffix, isWildcard := strings.CutPrefix(wildcard, "*")
	return isWildcard && host != wildcard && strings.HasSuffix(host, suffix)
}

func (s *ServiceSpec) validateExternalName(v *field.Violations) {
	if s.ExternalName == "*" {
		v.Add("* would take over all hosts of a shared gateway: to serve callers that send no server name, write the app's own Gateway and route, and replace externalSupport with a client that has ingressGateway: true")
		return
	}
	domain, isWildcard := strings.CutPrefix(s.ExternalName, "*.")
	if !isWildcard {
		if domain != "" {
			v.Check(field.CheckHost(domain))
		}
		return
	}
	v.Check(field.CheckHost(domain))
	if !strings.Contains(domain, ".") {
		v.Add("%q matches an entire top-level domain: specify a domain, as in *.example.com", field.Clip(s.ExternalName))
	}
	exposures, _ := s.Exposures()
	for _, e := range exposures {
		if e.IngressPort == IngressHTTPS && !e.Port.Protocol.IsHTTP() {
			v.Add("a wildcard requires HTTP, but port %d is %s: specify a full host name", e.Port.Port, e.Port.Protocol)
		}
	}
}

var pathPrefixRE = regexp.MustCompile(`^(/[-A-Za-z0-9._~]+)+$`)

func (s *ServiceSpec) validateExternal(v *field.Violations) {
	x := s.External
	if x.ExternalCerts != nil {
		x.ExternalCerts.validateServer(v.In("externalCerts"))
	}
	isCleanPath := func(p string) bool { return pathPrefixRE.MatchString(p) && path.Clean(p) == p }
	if x.PathPrefix != "" && !isCleanPath(x.PathPrefix) {
		v.In("pathPrefix").Add("%q is not a valid path such as /api/v1: segments may contain only letters, digits and -._~",
			field.Clip(x.PathPrefix))
	}
	if !s.ExternalSupport {
		return
	}
	e := s.HTTPExposure()
	if x.PathPrefix != "" && e == nil {
		v.In("pathPrefix").Add("requires an exposed HTTP port: gateways cannot match paths in other protocols")
	}
	if x.HTTPSRedirect && (e == nil || !e.IsTerminated()) {
		v.In("httpsRedirect").Add("requires an exposed HTTP port and externalCerts, which the gateways use to serve HTTPS")
	}
}
