package intent

import (
	"fmt"
	"math"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// GatewayRole is the purpose of a cluster's gateway.
type GatewayRole string

// The roles.
const (
	EastWest GatewayRole = "eastwest"
	Ingress  GatewayRole = "ingress"
	Egress   GatewayRole = "egress"

	AmbientEastWest GatewayRole = "eastwest-ambient" // of class istio-east-west: it takes HBONE
)

// Delivery tells through which channels a cluster receives its objects.
type Delivery string

// The channels.
const (
	DeliverXDS    Delivery = "xds"
	DeliverBundle Delivery = "bundle"
	DeliverBoth   Delivery = "both"
)

// ClusterSpec is a member cluster, as its operator describes it.
type ClusterSpec struct {
	Network       string        `json:"network,omitempty"`
	Region        string        `json:"region,omitempty"`
	Zone          string        `json:"zone,omitempty"`
	TrustDomain   string        `json:"trustDomain,omitempty"`   // default cluster.local
	ClusterDomain string        `json:"clusterDomain,omitempty"` // default cluster.local
	Istio         *IstioInstall `json:"istio,omitempty"`
	Gateways      []Gateway     `json:"gateways,omitempty"`
	Authorities   []string      `json:"authorities,omitempty"` // host names at which this cluster's istiod connects to Meshwright
	DNS           *DNSZone      `json:"dns,omitempty"`
	IPFamilies    []IPFamily    `json:"ipFamilies,omitempty"` // of its pods; default: those of its gateways' addresses
	Delivery      Delivery      `json:"delivery,omitempty"`   // default both
	DataPlane     DataPlane     `json:"dataPlane,omitempty"`  // default sidecar
}

// IPFamily is a version of the Internet Protocol, as Kubernetes names it.
type IPFamily string

// The families.
const (
	IPv4 IPFamily = "IPv4"
	IPv6 IPFamily = "IPv6"
)

// IstioInstall describes the Istio installation of a cluster.
type IstioInstall struct {
	Version       string `json:"version,omitempty"`
	Revision      string `json:"revision,omitempty"`
	RootNamespace string `json:"rootNamespace,omitempty"` // default istio-system
	// PathNormalization is meshConfig.pathNormalization.normalization, "" for
	// Istio's default.
	PathNormalization string `json:"pathNormalization,omitempty"`
}

// MinorRelease returns the minor release of Istio: 29 for version 1.29.6. It is false if
// the version is not stated.
func (i *IstioInstall) MinorRelease() (minor int, isStated bool) {
	if i == nil || i.Version == "" {
		return 0, false
	}
	var major int
	if _, err := fmt.Sscanf(i.Version, "%d.%d", &major, &minor); err != nil || major > 1 {
		return math.MaxInt, true // newer than every release that we know
	}
	return minor, true
}

// MergesSlashes reports whether proxies take //path for /path. They don't by
// default.
func (i *IstioInstall) MergesSlashes() bool {
	return i != nil && (i.PathNormalization == "MERGE_SLASHES" || i.PathNormalization == "DECODE_AND_MERGE_SLASHES")
}

// Gateway is one of the gateway workloads of a cluster.
type Gateway struct {
	Name      string            `json:"name"`
	Role      GatewayRole       `json:"role"`
	Namespace string            `json:"namespace,omitempty"` // default istio-system
	Selector  map[string]string `json:"selector,omitempty"`  // default istio: <name>
	Addresses []string          `json:"addresses,omitempty"` // IPs, or one host name
	Ports     *GatewayPorts     `json:"ports,omitempty"`
}

// GatewayPorts are the ports at which a gateway's addresses are reached from
// outside the cluster.
type GatewayPorts struct {
	TLS   int `json:"tls,omitempty"`   // default 15443, or 15008 for HBONE
	HTTP  int `json:"http,omitempty"`  // default 80
	HTTPS int `json:"https,omitempty"` // default 443
}

// Gateway returns the cluster's first gateway with a role, or nil.
func (c *ClusterSpec) Gateway(role GatewayRole) *Gateway {
	for i := range c.Gateways {
		if c.Gateways[i].Role == role {
			return &c.Gateways[i]
		}
	}
	return nil
}

func (c *ClusterSpec) normalize() {
	for i, a := range c.Authorities {
		c.Authorities[i] = field.NormalizeAuthority(a)
	}
	if c.TrustDomain == "" {
		c.TrustDomain = "cluster.local"
	}
	if c.ClusterDomain == "" {
		c.ClusterDomain = "cluster.local"
	}
	if c.Delivery == "" {
		c.Delivery = DeliverBoth
	}
	if c.DNS != nil && strings.EqualFold(c.DNS.Provider, ProviderRFC2136) {
		c.DNS.Provider = ProviderRFC2136
	}
	for i := range c.Gateways {
		c.Gateways[i].normalize()
	}
}

func (g *Gateway) normalize() {
	if g.Namespace == "" {
		g.Namespace = "istio-system"
	}
	if len(g.Selector) == 0 && g.Name != "" {
		g.Selector = map[string]string{"istio": g.Name}
	}
	for i, a := range g.Addresses {
		if addr, err := netip.ParseAddr(a); err == nil {
			g.Addresses[i] = addr.Unmap().String()
		}
	}
	if g.Ports == nil {
		g.Ports = &GatewayPorts{}
	}
	if g.Role == AmbientEastWest && g.Ports.TLS == 0 {
		g.Ports.TLS = 15008
	}
	for _, p := range []struct {
		port     *int
		standard int
	}{{&g.Ports.TLS, 15443}, {&g.Ports.HTTP, 80}, {&g.Ports.HTTPS, 443}} {
		if *p.port == 0 {
			*p.port = p.standard
		}
	}
}

func (c *ClusterSpec) validate(v *field.Violations) {
	for _, d := range []struct{ field, value string }{{"trustDomain", c.TrustDomain}, {"clusterDomain", c.ClusterDomain}} {
		v.In(d.field).Check(field.CheckHost(d.value))
	}
	for _, t := range []struct{ field, value string }{{"network", c.Network}, {"region", c.Region}, {"zone", c.Zone}} {
		v.In(t.field).Check(field.CheckLabelValue(t.value))
	}
	switch c.Delivery {
	case DeliverXDS, DeliverBundle, DeliverBoth:
	default:
		v.In("delivery").Add("%q is not one of xds, bundle, both", c.Delivery)
	}
	for i, f := range c.IPFamilies {
		v.In("ipFamilies").At(i).OneOf(string(f), string(IPv4), string(IPv6))
		if slices.Contains(c.IPFamilies[:i], f) {
			v.In("ipFamilies").At(i).Add("%s is already in the list", f)
		}
	}
	if c.Istio != nil {
		c.Istio.validate(v.In("istio"))
	}
	c.DataPlane.validate(v)
	c.validateGateways(v.In("gateways"))
	seen := map[string]int{}
	for i, a := range c.Authorities {
		at := v.In("authorities").At(i)
		at.Check(field.CheckHostOrIP(a))
		if first, ok := seen[a]; ok {
			at.Add("%q is already at index %d", a, first)
		}
		seen[a] = i
	}
	if c.DNS != nil {
		at := v.In("dns")
		at.In("provider").Check(field.CheckLabelValue(c.DNS.Provider))
		if c.DNS.Zone != "" {
			at.In("zone").Check(field.CheckHost(c.DNS.Zone))
		}
	}
}

var versionRE = regexp.MustCompile(`^[0-9]+\.[0-9]+(\.[0-9]+)?([-.+][0-9A-Za-z.-]+)?$`)

func (i *IstioInstall) validate(v *field.Violations) {
	if i.Version != "" && !versionRE.MatchString(i.Version) {
		v.In("version").Add("%q is not an Istio version such as 1.29.6", field.Clip(i.Version))
	}
	if i.Revision != "" {
		v.In("revision").Check(field.CheckDNSLabel(i.Revision))
	}
	if i.RootNamespace != "" {
		v.In("rootNamespace").Check(field.CheckDNSLabel(i.RootNamespace))
	}
	if i.PathNormalization != "" {
		v.In("pathNormalization").OneOf(i.PathNormalization, "DEFAULT", "NONE", "BASE", "MERGE_SLASHES", "DECODE_AND_MERGE_SLASHES")
	}
}

func (c *ClusterSpec) validateGateways(v *field.Violations) {
	names := map[string]int{}
	roles := map[GatewayRole]int{}
	for i := range c.Gateways {
		g, at := &c.Gateways[i], v.At(i)
		g.validate(at)
		if first, ok := names[g.Name]; ok {
			at.In("name").Add("%q is the name of gateway %d already", g.Name, first)
		} else {
			names[g.Name] = i
		}
		if first, ok := roles[g.Role]; ok && (g.Role == EastWest || g.Role == AmbientEastWest) {
			at.In("role").Add("gateway %d is the cluster's %s gateway already: give that one all addresses", first, g.Role)
		} else {
			roles[g.Role] = i
		}
	}
}

func (g *Gateway) validate(v *field.Violations) {
	v.In("name").Check(field.CheckName(g.Name))
	switch g.Role {
	case EastWest, AmbientEastWest, Ingress, Egress:
	default:
		v.In("role").Add("%q is not one of eastwest, eastwest-ambient, ingress, egress", g.Role)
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
			v.In("addresses").At(i).Add("%s is not an address that can be called: give the gateway's own address", a)
		}
		if first := slices.Index(g.Addresses, a); first < i {
			v.In("addresses").At(i).Add("%q is already at index %d", field.Clip(a), first)
		}
	}
	if hosts > 0 && len(g.Addresses) > 1 {
		v.In("addresses").Add("give either IP addresses or exactly one host name")
	}
	if g.Ports == nil {
		return
	}
	for _, p := range []struct {
		field string
		port  int
	}{{"tls", g.Ports.TLS}, {"http", g.Ports.HTTP}, {"https", g.Ports.HTTPS}} {
		v.In("ports").In(p.field).Check(field.CheckPort(p.port))
	}
}

// GatewaysOf returns the cluster's gateways with a role, in the order of the
// record.
func (c *ClusterSpec) GatewaysOf(role GatewayRole) []*Gateway {
	var out []*Gateway
	for i := range c.Gateways {
		if c.Gateways[i].Role == role {
			out = append(out, &c.Gateways[i])
		}
	}
	return out
}

// WithKeyValues returns a copy of the record that includes EMCO's flat
// key-value pairs for the Istio gateways. The error names all unknown keys,
// because EMCO's other pairs mean nothing to Meshwright.
func (c *ClusterSpec) WithKeyValues(pairs map[string]string) (*ClusterSpec, error) {
	next := *c
	next.Authorities = slices.Clone(c.Authorities)
	next.Gateways = slices.Clone(c.Gateways)
	for i := range next.Gateways {
		next.Gateways[i].Addresses = slices.Clone(next.Gateways[i].Addresses)
		if ports := next.Gateways[i].Ports; ports != nil {
			next.Gateways[i].Ports = &GatewayPorts{TLS: ports.TLS, HTTP: ports.HTTP, HTTPS: ports.HTTPS}
		}
	}
	var vs field.Violations
	for _, key := range sortedKeys(pairs) {
		known, ok := CanonicalGatewayKey(key)
		set := gatewayKeys[known]
		if !ok {
			vs.In(key).Add("is not a key that Meshwright supports: it supports %s", strings.Join(sortedKeys(gatewayKeys), ", "))
			continue
		}
		set(gatewayFinder{&next}, pairs[key], vs.In(key))
	}
	if err := invalidError(&vs, "the key-value pairs are invalid"); err != nil {
		return nil, err
	}
	next.normalize()
	return &next, nil
}

// CanonicalGatewayKey returns the canonical spelling of one of EMCO's keys for
// a gateway, and false for any other key. It ignores case, because EMCO's own
// files have the keys in lower case.
func CanonicalGatewayKey(key string) (string, bool) {
	for known := range gatewayKeys {
		if strings.EqualFold(known, key) {
			return known, true
		}
	}
	return "", false
}

// gatewayKeys tells what each of EMCO's keys sets. EMCO also used the ingress
// gateway as the east-west gateway. Keys are applied in alphabetical order, so
// Port, at which other clusters reach the gateway, takes precedence over
// InternalPort.
var gatewayKeys = map[string]func(gs gatewayFinder, value string, v *field.Violations){
	"istioIngressGatewayAddress": func(gs gatewayFinder, value string, v *field.Violations) {
		v.Check(field.CheckHostOrIP(value))
		for _, g := range gs.both() {
			g.Addresses = []string{value}
		}
	},
	"istioIngressGatewayPort": func(gs gatewayFinder, value string, v *field.Violations) {
		gs.eastWest().setPort(func(p *GatewayPorts) *int { return &p.TLS }, value, v)
	},
	"istioIngressGatewayInternalPort": func(gs gatewayFinder, value string, v *field.Violations) {
		gs.eastWest().setPort(func(p *GatewayPorts) *int { return &p.TLS }, value, v)
	},
	"istioIngressGatewayHttpPort": func(gs gatewayFinder, value string, v *field.Violations) {
		gs.ingress().setPort(func(p *GatewayPorts) *int { return &p.HTTP }, value, v)
	},
	"istioIngressGatewayHttpsPort": func(gs gatewayFinder, value string, v *field.Violations) {
		gs.ingress().setPort(func(p *GatewayPorts) *int { return &p.HTTPS }, value, v)
	},
}

// gatewayFinder returns the gateways that EMCO's keys describe, and adds them
// to the record if they are missing.
type gatewayFinder struct{ spec *ClusterSpec }

func (f gatewayFinder) eastWest() *Gateway { return f.named("eastwestgateway", EastWest) }

func (f gatewayFinder) ingress() *Gateway { return f.named("ingressgateway", Ingress) }

func (f gatewayFinder) both() []*Gateway {
	f.eastWest() // create both before taking a pointer, because append may move them
	f.ingress()
	return []*Gateway{f.eastWest(), f.ingress()}
}

func (f gatewayFinder) named(name string, role GatewayRole) *Gateway {
	if g := f.spec.Gateway(role); g != nil {
		return g
	}
	// EMCO knows only the ingress gateway. Its workload has both roles until the
	// record says otherwise.
	selector := map[string]string{"istio": "ingressgateway"}
	f.spec.Gateways = append(f.spec.Gateways, Gateway{Name: name, Role: role, Selector: selector})
	return f.spec.Gateway(role)
}

func (g *Gateway) setPort(port func(*GatewayPorts) *int, value string, v *field.Violations) {
	number, err := strconv.Atoi(value)
	if err != nil {
		v.Add("%q is not a port number", field.Clip(value))
		return
	}
	v.Check(field.CheckPort(number))
	if g.Ports == nil {
		g.Ports = &GatewayPorts{}
	}
	*port(g.Ports) = number
}
