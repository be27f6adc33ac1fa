package fleettest

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

var clusterFields = []optionalField[*intent.ClusterSpec]{
	{"network", 70, func(b *FleetBuilder, s *intent.ClusterSpec) { s.Network = b.one("network", "n1", "n2") }},
	{"region", 80, func(b *FleetBuilder, s *intent.ClusterSpec) { s.Region = b.one("region", "eu", "us") }},
	{"zone", 60, func(b *FleetBuilder, s *intent.ClusterSpec) {
		s.Region, s.Zone = b.one("zone's", "eu", "us"), b.one("zone", "z1", "z2")
	}},
	{"trustDomain", 30, func(_ *FleetBuilder, s *intent.ClusterSpec) { s.TrustDomain = "td.example.com" }},
	{"clusterDomain", 30, func(_ *FleetBuilder, s *intent.ClusterSpec) { s.ClusterDomain = "k8s.local" }},
	{"revision", 30, func(_ *FleetBuilder, s *intent.ClusterSpec) {
		s.Istio = &intent.IstioInstall{Version: "1.29.6", Revision: "canary"}
	}},
	{"rootNamespace", 20, func(_ *FleetBuilder, s *intent.ClusterSpec) { s.Istio = &intent.IstioInstall{RootNamespace: "ns1"} }},
	{"pathNormalization", 20, func(_ *FleetBuilder, s *intent.ClusterSpec) {
		s.Istio = &intent.IstioInstall{PathNormalization: "MERGE_SLASHES"}
	}},
	{"eastwest", 90, func(b *FleetBuilder, s *intent.ClusterSpec) { b.addGateway(s, intent.EastWest, 15443+b.number) }},
	{"ingress", 60, func(b *FleetBuilder, s *intent.ClusterSpec) { b.addGateway(s, intent.Ingress, 443) }},
	{"second ingress", 20, func(b *FleetBuilder, s *intent.ClusterSpec) { b.addGateway(s, intent.Ingress, 443) }},
	{"egress", 50, func(b *FleetBuilder, s *intent.ClusterSpec) { b.addGateway(s, intent.Egress, 443) }},
	{"authorities", 50, func(b *FleetBuilder, s *intent.ClusterSpec) {
		s.Authorities = []string{fmt.Sprintf("c%d.example", b.number)}
	}},
	{"dns", 50, func(_ *FleetBuilder, s *intent.ClusterSpec) {
		s.DNS = &intent.DNSZone{Provider: "external-dns", Zone: "example.com"}
	}},
	{"one family", 30, func(b *FleetBuilder, s *intent.ClusterSpec) {
		s.IPFamilies = []intent.IPFamily{intent.IPFamily(b.one("family", "IPv4", "IPv6"))}
	}},
	{"two families", 30, func(_ *FleetBuilder, s *intent.ClusterSpec) {
		s.IPFamilies = []intent.IPFamily{intent.IPv6, intent.IPv4}
	}},
	{"delivery", 30, func(b *FleetBuilder, s *intent.ClusterSpec) {
		if s.Delivery = intent.Delivery(b.one("delivery", "xds", "bundle")); b.hasAmbient {
			s.Delivery = intent.DeliverBundle // xDS alone is refused
		}
	}},
	{"dataPlane", 30, func(b *FleetBuilder, s *intent.ClusterSpec) { s.DataPlane = b.dataPlane() }},
	{"ambient eastwest", 60, func(b *FleetBuilder, s *intent.ClusterSpec) {
		if b.hasAmbient {
			b.addGateway(s, intent.AmbientEastWest, 15008)
		}
	}},
}

// dataPlane returns a random data plane.
func (b *FleetBuilder) dataPlane() intent.DataPlane {
	if !b.hasAmbient {
		return intent.Sidecar
	}
	return intent.DataPlane(b.one("data plane", "ambient", "mixed", "ambient", "sidecar"))
}

// addGateway adds a gateway with its own addresses to a cluster.
func (b *FleetBuilder) addGateway(s *intent.ClusterSpec, role intent.GatewayRole, tls int) {
	n := len(s.Gateways)
	g := intent.Gateway{
		Name: fmt.Sprint(role, "-", n), Role: role, Namespace: b.one("gateway namespace", "", "ns0", "gateways"),
		Ports: &intent.GatewayPorts{TLS: tls, HTTP: 80, HTTPS: tls},
	}
	if b.bool("selector") {
		g.Selector = map[string]string{"app": g.Name}
	}
	switch b.one("address", "v4", "v6", "both", "host", "none") {
	case "v4":
		g.Addresses = []string{fmt.Sprintf("198.51.%d.%d", b.number, 10*n+1)}
	case "v6":
		g.Addresses = []string{fmt.Sprintf("2001:db8:%x::%x", b.number, n+1)}
	case "both":
		g.Addresses = []string{fmt.Sprintf("2001:db8:%x::%x", b.number, n+1), fmt.Sprintf("198.51.%d.%d", b.number, 10*n+2)}
	case "host":
		g.Addresses = []string{fmt.Sprintf("gw%d-%d.example.com", b.number, n)}
	}
	s.Gateways = append(s.Gateways, g)
}

var groupFields = []optionalField[*intent.GroupSpec]{
	{"dataPlane", 30, func(b *FleetBuilder, s *intent.GroupSpec) { s.DataPlane = b.dataPlane() }},
	{"app's dataPlane", 30, func(b *FleetBuilder, s *intent.GroupSpec) { s.Placements[b.roll("app", 3)].DataPlane = b.dataPlane() }},
	{"logicalCloud", 60, func(_ *FleetBuilder, s *intent.GroupSpec) { s.LogicalCloud = "cloud" }},
	{"server's account", 50, func(_ *FleetBuilder, s *intent.GroupSpec) { setAccount(&s.ServiceAccounts, "server", "server-sa") }},
	{"web's account", 50, func(_ *FleetBuilder, s *intent.GroupSpec) { setAccount(&s.ServiceAccounts, "web", "web-sa") }},
	{"server by label", 40, func(b *FleetBuilder, s *intent.GroupSpec) { s.Placements[0].Selector = b.selector() }},
	{"server by EMCO's label", 30, func(_ *FleetBuilder, s *intent.GroupSpec) {
		s.Placements[0].Clusters = append(s.Placements[0].Clusters, intent.ClusterRef{ClusterProvider: "edge", ClusterLabel: "core"})
		s.Placements[0].PlacementIntent = "placement/server"
	}},
	{"web by label", 40, func(b *FleetBuilder, s *intent.GroupSpec) { s.Placements[1].Selector = b.selector() }},
	{"sidecarScope", 50, func(_ *FleetBuilder, s *intent.GroupSpec) { s.SidecarScope = true }},
	{"gatewayApi", 50, func(_ *FleetBuilder, s *intent.GroupSpec) { s.GatewayAPI = true }},
}

func setAccount(m *map[string]string, key, value string) {
	if *m == nil {
		*m = map[string]string{}
	}
	(*m)[key] = value
}

func (b *FleetBuilder) selector() *intent.Selector {
	return &intent.Selector{MatchLabels: map[string]string{"ring": b.one("ring", "0", "1", "2", "3", "4")}}
}

func (b *FleetBuilder) protocol() intent.Protocol {
	return intent.Protocol(b.one("protocol", "HTTP", "HTTP2", "GRPC", "GRPC-WEB", "HTTPS", "TLS", "TCP", "MONGO", "MYSQL", "REDIS"))
}

var outboundFields = []optionalField[*intent.OutboundSpec]{
	{"appLabel", 40, func(_ *FleetBuilder, s *intent.OutboundSpec) { s.AppLabel = "app=web" }},
	{"same host", 20, func(_ *FleetBuilder, s *intent.OutboundSpec) { s.ExternalServiceName = "shared.example.net" }},
	{"protocol", 50, func(b *FleetBuilder, s *intent.OutboundSpec) {
		s.Protocol = intent.Protocol(b.one("protocol", "HTTP", "GRPC", "HTTPS", "TLS", "TCP", "MYSQL"))
	}},
	{"static", 25, func(_ *FleetBuilder, s *intent.OutboundSpec) {
		s.Resolution, s.Endpoints = "STATIC", []string{"203.0.113.1", "2001:db8:ffff::1"}
	}},
	{"endpoints", 25, func(_ *FleetBuilder, s *intent.OutboundSpec) {
		s.Resolution, s.Endpoints = "DNS", []string{"elsewhere.example.net"}
	}},
	{"unresolved", 15, func(_ *FleetBuilder, s *intent.OutboundSpec) { s.Resolution, s.Endpoints = "NONE", nil }},
	{"TLS", 30, func(_ *FleetBuilder, s *intent.OutboundSpec) {
		s.Protocol, s.TLS = "HTTP", &intent.OutboundTLS{Mode: "SIMPLE", SNI: "sni.example.net", CACertificate: KeyPair().ServiceCertificate}
	}},
	{"mutual TLS", 20, func(_ *FleetBuilder, s *intent.OutboundSpec) {
		s.Protocol = "HTTP"
		s.TLS = &intent.OutboundTLS{Mode: "MUTUAL", ClientCertificate: KeyPair().ServiceCertificate, ClientPrivateKey: KeyPair().ServicePrivateKey, CACertificate: KeyPair().ServiceCertificate}
	}},
	{"credentialName", 20, func(_ *FleetBuilder, s *intent.OutboundSpec) {
		s.Protocol, s.TLS = "HTTP", &intent.OutboundTLS{Mode: "MUTUAL", CredentialName: "their-secret"}
	}},
	{"no TLS", 20, func(_ *FleetBuilder, s *intent.OutboundSpec) { s.TLS = &intent.OutboundTLS{Mode: "NONE"} }},
	{"egressGateway", 40, func(_ *FleetBuilder, s *intent.OutboundSpec) { s.EgressGateway = true }},
}

var istioResourceFields = []optionalField[*intent.IstioResourceSpec]{
	{"by label", 40, func(b *FleetBuilder, s *intent.IstioResourceSpec) { s.Clusters.Selector = b.selector() }},
	{"namespace", 40, func(b *FleetBuilder, s *intent.IstioResourceSpec) {
		s.Resource.Metadata.Namespace = b.one("namespace", "ns0", "elsewhere")
	}},
	{"labels", 30, func(_ *FleetBuilder, s *intent.IstioResourceSpec) {
		s.Resource.Metadata.Labels = map[string]string{"team": "a"}
		s.Resource.Metadata.Annotations = map[string]string{"example.com/why": "because"}
	}},
	{"older version", 30, func(_ *FleetBuilder, s *intent.IstioResourceSpec) {
		s.Resource.APIVersion = "networking.istio.io/v1beta1"
	}},
	{"Gateway API", 20, func(_ *FleetBuilder, s *intent.IstioResourceSpec) {
		s.Resource.APIVersion, s.Resource.Kind = "gateway.networking.k8s.io/v1", "HTTPRoute"
		s.Resource.Spec = json.RawMessage(`{"hostnames":["h.example.com"]}`)
	}},
	{"ServiceEntry", 30, func(b *FleetBuilder, s *intent.IstioResourceSpec) {
		s.Resource.Kind = "ServiceEntry"
		s.Resource.Spec = json.RawMessage(`{"hosts":["` + b.unique() + `.example.org"],"resolution":"DNS","ports":[{"number":80,"name":"http","protocol":"HTTP"}]}`)
	}},
}

// KeyPair returns a certificate and its key, in the form in which an intent has them.
var KeyPair = sync.OnceValue(func() *intent.Certificates {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Date(2126, 1, 1, 0, 0, 0, 0, time.UTC)}
	cert, err := x509.CreateCertificate(nil, template, template, key.Public(), key)
	if err != nil {
		panic(err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		panic(err)
	}
	text := func(kind string, der []byte) string {
		return base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	return &intent.Certificates{ServiceCertificate: text("CERTIFICATE", cert), ServicePrivateKey: text("PRIVATE KEY", der)}
})
