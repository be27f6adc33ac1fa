package v1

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

// These labels are on the pods and the Service that istiod deploys for a Gateway of the Kubernetes Gateway API, including a waypoint.
// See https://istio.io/latest/docs/tasks/traffic-management/ingress/gateway-api/#automated-deployment.
const (
	GatewayNameLabel    = "gateway.networking.k8s.io/gateway-name"
	GatewayManagedLabel = "gateway.istio.io/managed"
)

// GatewayController is the value of [GatewayManagedLabel] for a gateway that is not a waypoint.
const GatewayController = "istio.io-gateway-controller"

// Gateway describes one of a cluster's gateway workloads.
type Gateway struct {
	// The name of the gateway's Kubernetes Service, such as istio-egressgateway.
	Name string `json:"name"`
	// The gateway's purpose: `eastwest` carries calls between clusters, `ingress` accepts calls from outside the mesh,
	// and `egress` carries calls that leave the mesh.
	Role GatewayRole `json:"role" jsonschema:"enum=eastwest,enum=ingress,enum=egress"`
	// The namespace of the gateway's pods and Service.
	Namespace string `json:"namespace,omitempty" jsonschema:"default=istio-system"`
	// The labels of the gateway's pods. Defaults to the label that Istio's Helm charts set: the key `istio`, with the
	// gateway's name minus the `istio-` prefix as the value. For example, istio-egressgateway defaults to `istio:
	// egressgateway`. For a gateway that istiod deploys for a Gateway, use `gateway.networking.k8s.io/gateway-name: NAME`.
	Selector map[string]string `json:"selector,omitempty"`
	// The service account of an ingress gateway's pods. If it is omitted, a service that admits the gateway admits every
	// pod in the gateway's namespace.
	ServiceAccount string `json:"serviceAccount,omitempty"`
	// The addresses at which callers reach the gateway: a list of IP addresses, or a single host name. A trailing dot
	// keeps proxies from trying their search domains first, which saves most of their DNS queries.
	Addresses []string `json:"addresses,omitempty"`
	// The ports that callers connect to at the gateway's addresses. If a port is in the NodePort range (30000 to
	// 32767), Meshwright assumes that it forwards to the following port of the gateway's Service: 15443 for `tls`, 80
	// for `http`, or 443 for `https`.
	Ports *GatewayPorts `json:"ports,omitempty"`
	// The plain TCP ports of an ingress gateway's Service, with their target ports. A TCP port that is restricted to
	// certain `cidrs` is exposed only if it is listed here, because the authorization policy must refer to the port of
	// the gateway's pods.
	TCPPorts []PortMapping `json:"tcpPorts,omitempty"`
	// The AuthorizationPolicies for the pods of an ingress or egress gateway that Meshwright does not manage, and that are
	// meant to stay, as for a service. An installer can't change this list.
	KeptPolicies []KeptPolicy `json:"keptPolicies,omitempty" max:"32"`
}

// A PortMapping maps a plain TCP port of a gateway's Service to the port on the gateway's pods. Policies can
// match a connection only by the pod port.
type PortMapping struct {
	// The port of the gateway's Service, which callers connect to.
	Port int `json:"port" jsonschema:"minimum=1,maximum=65535"`
	// The port on the gateway's pods that `port` forwards to.
	TargetPort int `json:"targetPort" jsonschema:"minimum=1,maximum=65535"`
}

// IsDeployedByIstiod reports whether the gateway belongs to a Gateway of the Kubernetes Gateway API, instead of a Helm release.
func (g *Gateway) IsDeployedByIstiod() bool { return g.Selector[GatewayNameLabel] != "" }

// TargetPort returns the port of the gateway's pods for a plain TCP port, or 0 if it is unknown.
func (g *Gateway) TargetPort(port int) int {
	if i := slices.IndexFunc(g.TCPPorts, func(m PortMapping) bool { return m.Port == port }); i >= 0 {
		return g.TCPPorts[i].TargetPort
	}
	return 0
}

// GatewayPorts are the ports on which a gateway is reachable from outside the cluster.
type GatewayPorts struct {
	// The port on which an east-west gateway accepts calls from other clusters.
	TLS int `json:"tls,omitempty" jsonschema:"minimum=1,maximum=65535,default=15443"`
	// The port on which an ingress gateway accepts plain HTTP.
	HTTP int `json:"http,omitempty" jsonschema:"minimum=1,maximum=65535,default=80"`
	// The port on which an ingress or egress gateway accepts TLS.
	HTTPS int `json:"https,omitempty" jsonschema:"minimum=1,maximum=65535,default=443"`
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
	normalizeKeptPolicies(g.KeptPolicies)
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
	if g.ServiceAccount != "" {
		v.In("serviceAccount").Check(field.CheckDNSName(g.ServiceAccount))
		if g.Role != Ingress {
			v.In("serviceAccount").Add("applies only to an ingress gateway: remove it")
		}
	}
	hosts := 0
	for i, a := range g.Addresses {
		v.In("addresses").At(i).Check(field.CheckDialedHost(a))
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
	validateKeptPolicies(v.In("keptPolicies"), g.KeptPolicies)
	if len(g.KeptPolicies) > 0 && g.Role == EastWest {
		v.In("keptPolicies").Add("has no effect, because Istio applies no policy to the calls through an east-west gateway: remove it")
	}
	if g.Ports == nil {
		return
	}
	v.In("ports").In("tls").Check(field.CheckPort(g.Ports.TLS))
	v.In("ports").In("http").Check(field.CheckPort(g.Ports.HTTP))
	v.In("ports").In("https").Check(field.CheckPort(g.Ports.HTTPS))
}
