package intent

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
func (s *InboundSpec) Exposures() (exposed []Exposure, unreachable []ServicePort) {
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
func (s *InboundSpec) Certificates() *Certificates {
	if s.External == nil || s.External.ExternalCerts == nil || *s.External.ExternalCerts == (Certificates{}) {
		return nil
	}
	return s.External.ExternalCerts
}
