package intent

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// GatewayRole is the purpose of a cluster's gateway.
type GatewayRole string

// Valid values of [GatewayRole].
const (
	EastWest GatewayRole = "eastwest"
	Ingress  GatewayRole = "ingress"
	Egress   GatewayRole = "egress"
)

// Gateway describes one of a cluster's gateway workloads.
type Gateway struct {
	Name      string            `json:"name"` // name of the gateway's Kubernetes Service
	Role      GatewayRole       `json:"role"`
	Namespace string            `json:"namespace,omitempty"` // default istio-system
	Selector  map[string]string `json:"selector,omitempty"`  // defaults to the pod label set by Istio's Helm charts
	Addresses []string          `json:"addresses,omitempty"` // IPs, or one host name
	Ports     *GatewayPorts     `json:"ports,omitempty"`
	TCPPorts  []PortMapping     `json:"tcpPorts,omitempty"`
}

// A PortMapping maps a plain TCP port of a gateway's Service to the port on the gateway's pods. Policies can
// match a connection only by the pod port.
type PortMapping struct {
	Port       int `json:"port"`
	TargetPort int `json:"targetPort"`
}

// TargetPort returns the port of the gateway's pods for a plain TCP port, or 0 if it is unknown.
func (g *Gateway) TargetPort(port int) int {
	if i := slices.IndexFunc(g.TCPPorts, func(m PortMapping) bool { return m.Port == port }); i >= 0 {
		return g.TCPPorts[i].TargetPort
	}
	return 0
}

// GatewayPorts are the ports on which a gateway is reachable from outside the cluster.
type GatewayPorts struct {
	TLS   int `json:"tls,omitempty"`   // default 15443
	HTTP  int `json:"http,omitempty"`  // default 80
	HTTPS int `json:"https,omitempty"` // default 443
}

func (g *Gateway) normalize() {
	g.Namespace = cmp.Or(g.Namespace, "istio-system")
	if len(g.Selector) == 0 && g.Name != "" {
		// Istio's charts label the pods behind the Service istio-egressgateway with istio=egressgateway.
		g.Selector = map[string]string{"istio": strings.TrimPrefix(g.Name, "istio-")}
	}
	for i, a := range g.Addresses {
		if addr, err := netip.ParseAddr(a); err == nil {
			g.Addresses[i] = addr.Unmap().String()
		}
	}
	if g.Ports == nil {
		g.Ports = &GatewayPorts{}
	}
	g.Ports.TLS = cmp.Or(g.Ports.TLS, 15443)
	g.Ports.HTTP = cmp.Or(g.Ports.HTTP, 80)
	g.Ports.HTTPS = cmp.Or(g.Ports.HTTPS, 443)
}

func (g *Gateway) validate(v *field.Violations) {
	v.In("name").Check(field.CheckName(g.Name))
	switch g.Role {
	case EastWest, Ingress, Egress:
	default:
		v.In("role").Add("%q is not one of eastwest, ingress, egress", g.Role)
	}
	v.In("namespace").Check(field.CheckDNSLabel(g.Namespace))
	v.In("selector").CheckLabels(g.Selector)
	hosts := 0
	for i, a := range g.Addresses {
		v.In("addresses").At(i).Check(field.CheckHostOrIP(a))
		addr, err := netip.ParseAddr(a)
		if err != nil {
			hosts++
		} else if addr.IsUnspecified() || addr.IsMulticast() {
			v.In("addresses").At(i).Add("%s is not a valid destination address: specify the gateway's own address", a)
		}
		if first := slices.Index(g.Addresses, a); first < i {
			v.In("addresses").At(i).Add("%q is already at index %d", field.Clip(a), first)
		}
	}
	if hosts > 0 && len(g.Addresses) > 1 {
		v.In("addresses").Add("specify either IP addresses or exactly one host name")
	}
	for i, m := range g.TCPPorts {
		at := v.In("tcpPorts").At(i)
		at.In("port").Check(field.CheckPort(m.Port))
		at.In("targetPort").Check(field.CheckPort(m.TargetPort))
		if first := slices.IndexFunc(g.TCPPorts, func(other PortMapping) bool { return other.Port == m.Port }); first < i {
			at.In("port").Add("%d is already at index %d", m.Port, first)
		}
	}
	if g.Ports == nil {
		return
	}
	v.In("ports").In("tls").Check(field.CheckPort(g.Ports.TLS))
	v.In("ports").In("http").Check(field.CheckPort(g.Ports.HTTP))
	v.In("ports").In("https").Check(field.CheckPort(g.Ports.HTTPS))
}
