package v1

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Expose configures how clients outside the mesh reach a service.
type Expose struct {
	// The host names that clients outside the mesh use, such as example.com and www.example.com. Defaults to the global
	// name. The other settings apply to all of the names. An HTTP service may use a wildcard such as `*.example.com`,
	// which matches the hosts that no other service claims. Two wildcards on one cluster can't overlap.
	Hosts []string `json:"hosts,omitempty" max:"16"`
	// The certificate that ingress gateways use to terminate TLS. Specify either the certificate and key, or the name
	// of an existing Secret. Inline certificates are delivered in the bundle, as a Secret in each ingress gateway's
	// namespace.
	TLS *Certificates `json:"tls,omitempty"`
	// Exposes the service only under this path prefix, such as `/api`. The prefix consists of whole path segments. By
	// default, all paths are exposed. Services in one project can share a host by using different prefixes, provided
	// that their `tls` and `httpsRedirect` match. The longest matching prefix wins, and the service receives the full
	// path, including the prefix.
	PathPrefix string `json:"pathPrefix,omitempty" max:"256" jsonschema:"minLength=1"`
	// Redirects plain HTTP requests for the hosts to HTTPS, with status 301. Requires `tls`.
	HTTPSRedirect bool `json:"httpsRedirect,omitempty"`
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
// can't reach. Both results are empty unless the service is exposed.
//
// All ports of a service have the same external names, so a gateway's HTTP port and HTTPS port each lead to only one service
// port: the first one exposed there. Only plain TCP ports have a dedicated gateway port.
func (s *ServiceSpec) Exposures() (exposed []Exposure, unreachable []ServicePort) {
	if !s.IsExposed() {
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
	if s.Expose == nil {
		return nil
	}
	return s.Expose.TLS
}

// StoredCertificates is like [ServiceSpec.Certificates], but also returns the certificates that EMCO's API has stored
// for a service that is not exposed. A valid service has no private key anywhere else.
func (s *ServiceSpec) StoredCertificates() *Certificates {
	if x := cmp.Or(s.Expose, s.EMCO.UnusedExpose); x != nil {
		return x.TLS
	}
	return nil
}

// WithCertificates returns a copy of s with other [ServiceSpec.StoredCertificates], which s must have.
func (s *ServiceSpec) WithCertificates(c Certificates) *ServiceSpec {
	next := *s
	place := &next.Expose
	if s.Expose == nil {
		place = &next.EMCO.UnusedExpose
	}
	*place = new(**place)
	(*place).TLS = &c
	return &next
}

// IsExposed reports whether clients outside the mesh can call the service through ingress gateways.
func (s *ServiceSpec) IsExposed() bool { return s.Expose != nil }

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
	if s.Expose == nil {
		return ""
	}
	return s.Expose.PathPrefix
}

// RedirectsToHTTPS reports whether gateways answer plain HTTP for the external host with a redirect.
func (s *ServiceSpec) RedirectsToHTTPS() bool {
	return s.IsExposed() && s.Expose.HTTPSRedirect
}

// NeedsOutsideToken reports whether callers outside the mesh need a token by default.
func (s *ServiceSpec) NeedsOutsideToken() bool {
	return s.IsExposed() && len(s.JWT) > 0 && s.RestrictsCallers()
}

// IsWithinWildcard reports whether wildcard has the form *.example.com and matches host. It returns false if
// host and wildcard are equal.
func IsWithinWildcard(host, wildcard string) bool {
	suffix, isWildcard := strings.CutPrefix(wildcard, "*")
	return isWildcard && host != wildcard && strings.HasSuffix(host, suffix)
}

// normalize converts values to their canonical form. x may be nil.
func (x *Expose) normalize() {
	if x == nil {
		return
	}
	for i, host := range x.Hosts {
		x.Hosts[i] = strings.ToLower(host)
	}
	x.PathPrefix = strings.TrimSuffix(x.PathPrefix, "/")
}

var pathPrefixRE = regexp.MustCompile(`^(/[-A-Za-z0-9._~]+)+$`)

// validate checks the values that don't depend on the service's ports.
func (x *Expose) validate(v *field.Violations) {
	if x.Hosts != nil && len(x.Hosts) == 0 {
		v.In("hosts").Add("must not be empty: list a host name, or remove the field to use the global name")
	}
	for i, host := range x.Hosts {
		at := v.In("hosts").At(i)
		at.Check(checkExposedHost(host))
		if first := slices.Index(x.Hosts, host); first < i {
			at.Add("%q is already at index %d", field.Clip(host), first)
		}
		if wider := slices.IndexFunc(x.Hosts, func(other string) bool { return IsWithinWildcard(host, other) }); wider >= 0 {
			at.Add("%q is already matched by %q: remove one of them", field.Clip(host), field.Clip(x.Hosts[wider]))
		}
	}
	if x.TLS != nil {
		x.TLS.validateServer(v.In("tls"))
	}
	isCleanPath := func(p string) bool { return pathPrefixRE.MatchString(p) && path.Clean(p) == p }
	if x.PathPrefix != "" && !isCleanPath(x.PathPrefix) {
		v.In("pathPrefix").Add("%q is not a valid path such as /api/v1: segments may contain only letters, digits and -._~",
			field.Clip(x.PathPrefix))
	}
}

// checkExposedHost returns the fault in a host name or a wildcard, or "".
func checkExposedHost(host string) string {
	domain, isWildcard := strings.CutPrefix(host, "*.")
	switch fault := field.CheckHost(domain); {
	case host == "*":
		return "* would take over all hosts of a shared gateway: to serve callers that send no server name, write the app's own Gateway and route, and replace expose with a client that has ingressGateway: true"
	case fault == "" && isWildcard && !strings.Contains(domain, "."):
		return fmt.Sprintf("%q matches an entire top-level domain: specify a domain, as in *.example.com", field.Clip(host))
	default:
		return fault
	}
}

func (s *ServiceSpec) validateExpose(v *field.Violations) {
	x := s.Expose
	x.validate(v)

	exposures, _ := s.Exposures()
	for i, host := range x.Hosts {
		for _, e := range exposures {
			if strings.HasPrefix(host, "*.") && e.IngressPort == IngressHTTPS && !e.Port.Protocol.IsHTTP() {
				v.In("hosts").At(i).Add("a wildcard requires HTTP, but port %d is %s: specify a full host name",
					e.Port.Port, e.Port.Protocol)
			}
		}
	}
	for _, e := range exposures {
		if x.TLS != nil && x.TLS.RequireClientCertificate && e.IsPassthrough() {
			v.In("tls").In("requireClientCertificate").Add("has no effect, because gateways pass the TLS of port %d through: use protocol HTTP or TCP, or verify certificates in the app",
				e.Port.Port)
		}
	}
	e := s.HTTPExposure()
	if x.PathPrefix != "" && e == nil {
		v.In("pathPrefix").Add("requires an exposed HTTP port: gateways cannot match paths in other protocols")
	}
	if x.HTTPSRedirect && (e == nil || !e.IsTerminated()) {
		v.In("httpsRedirect").Add("requires an exposed HTTP port and tls, which the gateways use to serve HTTPS")
	}
}
