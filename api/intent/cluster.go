package intent

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Delivery specifies the channels through which a cluster receives its objects.
type Delivery string

// Valid values of [Delivery].
const (
	DeliverXDS    Delivery = "xds"
	DeliverBundle Delivery = "bundle"
	DeliverBoth   Delivery = "both"
)

// ClusterSpec is the spec of a cluster record: a cluster as its operator describes it.
type ClusterSpec struct {
	Network       string        `json:"network,omitempty"`
	Region        string        `json:"region,omitempty"`
	Zone          string        `json:"zone,omitempty"`
	TrustDomain   string        `json:"trustDomain,omitempty"`   // the store assigns the default
	MeshCA        CASource      `json:"meshCA,omitempty"`        // the store assigns the default; in a stored record, "" means cluster
	ClusterDomain string        `json:"clusterDomain,omitempty"` // default cluster.local
	Istio         *IstioInstall `json:"istio,omitempty"`
	Gateways      []Gateway     `json:"gateways,omitempty"`
	Authorities   []string      `json:"authorities,omitempty"` // host names that this cluster's istiod uses to connect to Meshwright
	DNS           *DNSZone      `json:"dns,omitempty"`
	IPFamilies    []IPFamily    `json:"ipFamilies,omitempty"` // the pods' IP families; defaults to the families of the gateway addresses
	Delivery      Delivery      `json:"delivery,omitempty"`   // default both
	DataPlane     DataPlane     `json:"dataPlane,omitempty"`  // default sidecar

	// Planned keeps traffic from other clusters and from outside the mesh away from the cluster. The cluster
	// still receives its configuration and may call other clusters, so that it can be tested before it opens.
	Planned bool `json:"planned,omitempty"`

	// Retired makes a write retire the cluster. It is never stored: the store sets [Metadata.RetiredAt] instead, so
	// that no earlier version of the record can undo the retirement.
	Retired bool `json:"retired,omitempty"`

	// AllowUnauthenticated serves the cluster's configuration to xDS clients that have no credential, such as a
	// stock istiod, until an agent has joined for the cluster.
	AllowUnauthenticated bool `json:"allowUnauthenticated,omitempty"`

	// Probes specifies whether the cluster's agent tests paths with TLS handshakes. It affects no generated object.
	Probes ProbeMode `json:"probes,omitempty"` // default enabled

	// ReportFailedCalls makes sidecars and gateways report failed and refused calls to the cluster's agent, at
	// FailedCallsAddress. See [ClusterSpec.FailedCallsReceiver] for the default address.
	ReportFailedCalls  bool   `json:"reportFailedCalls,omitempty"`
	FailedCallsAddress string `json:"failedCallsAddress,omitempty"` // host:port
}

// ProbeMode specifies whether an agent sends probes.
type ProbeMode string

// Valid values of [ProbeMode].
const (
	ProbesEnabled  ProbeMode = "enabled"
	ProbesDisabled ProbeMode = "disabled"
)

// HasProbes reports whether the cluster's agent may send probes.
func (c *ClusterSpec) HasProbes() bool { return c.Probes != ProbesDisabled }

// IPFamily is an IP version, spelled as in Kubernetes.
type IPFamily string

// Valid values of [IPFamily].
const (
	IPv4 IPFamily = "IPv4"
	IPv6 IPFamily = "IPv6"
)

// IstioInstall describes the Istio installation of a cluster.
type IstioInstall struct {
	Version       string `json:"version,omitempty"`
	Revision      string `json:"revision,omitempty"`
	RootNamespace string `json:"rootNamespace,omitempty"` // default istio-system
	// PathNormalization is meshConfig.pathNormalization.normalization, or "" for the
	// default of [ClusterSpec.PathNormalization].
	PathNormalization string `json:"pathNormalization,omitempty"`
}

// MinorRelease returns Istio's minor release number, such as 29 for version 1.29.6. isStated is false if i is
// nil or has no version. A version that cannot be parsed, or whose major number is above 1, yields
// [math.MaxInt].
func (i *IstioInstall) MinorRelease() (minor int, isStated bool) {
	if i == nil || i.Version == "" {
		return 0, false
	}
	var major int
	if _, err := fmt.Sscanf(i.Version, "%d.%d", &major, &minor); err != nil || major > 1 {
		return math.MaxInt, true // newer than every known release
	}
	return minor, true
}

// OldestIstioRelease is the oldest minor release of Istio whose API Meshwright knows.
const OldestIstioRelease = 29

// Supports reports whether Meshwright may generate a field that was added in Istio 1.minor. Without a version,
// the cluster may run any supported release, and Istio's CRDs reject unknown fields.
func (i *IstioInstall) Supports(minor int) bool {
	release, isStated := i.MinorRelease()
	if !isStated {
		release = OldestIstioRelease
	}
	return release >= minor
}

// DecodeAndMergeSlashes is the path normalization that waypoints require to enforce path rules.
const DecodeAndMergeSlashes = "DECODE_AND_MERGE_SLASHES"

// PathNormalization returns the path normalization of the cluster's mesh, or "" for Istio's default.
func (c *ClusterSpec) PathNormalization() string {
	switch {
	case c.Istio != nil && c.Istio.PathNormalization != "":
		return c.Istio.PathNormalization
	case c.DataPlane.HasZtunnel():
		return DecodeAndMergeSlashes
	}
	return ""
}

// Gateway returns the cluster's first gateway with the given role, or nil.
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
	c.ClusterDomain = cmp.Or(c.ClusterDomain, "cluster.local")
	c.Delivery = cmp.Or(c.Delivery, DeliverBoth)
	if c.DNS != nil && strings.EqualFold(c.DNS.Provider, ProviderRFC2136) {
		c.DNS.Provider = ProviderRFC2136
	}
	for i := range c.Gateways {
		c.Gateways[i].normalize()
	}
}

func (c *ClusterSpec) validate(v *field.Violations) {
	if c.TrustDomain != "" {
		v.In("trustDomain").Check(field.CheckHost(c.TrustDomain))
	}
	if c.MeshCA != "" {
		v.In("meshCA").OneOf(string(c.MeshCA), string(CAFromHub), string(CAFromCluster))
	}
	v.In("clusterDomain").Check(field.CheckHost(c.ClusterDomain))
	v.In("network").Check(field.CheckLabelValue(c.Network))
	v.In("region").Check(field.CheckLabelValue(c.Region))
	v.In("zone").Check(field.CheckLabelValue(c.Zone))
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
	if c.Probes != "" {
		v.In("probes").OneOf(string(c.Probes), string(ProbesEnabled), string(ProbesDisabled))
	}
	c.validateFailedCalls(v)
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
		v.In("pathNormalization").OneOf(i.PathNormalization, "DEFAULT", "NONE", "BASE", "MERGE_SLASHES", DecodeAndMergeSlashes)
	}
}

func (c *ClusterSpec) validateGateways(v *field.Violations) {
	names := map[string]int{}
	roles := map[GatewayRole]int{}
	for i := range c.Gateways {
		g, at := &c.Gateways[i], v.At(i)
		g.validate(at)
		if first, ok := names[g.Name]; ok {
			at.In("name").Add("%q is already the name of gateway %d", g.Name, first)
		} else {
			names[g.Name] = i
		}
		if first, ok := roles[g.Role]; ok && g.Role == EastWest {
			at.In("role").Add("gateway %d is already the cluster's %s gateway: list all addresses on that gateway", first, g.Role)
		} else {
			roles[g.Role] = i
		}
	}
}

// GatewaysOf returns the cluster's gateways with the given role, in the order in which they are listed.
func (c *ClusterSpec) GatewaysOf(role GatewayRole) []*Gateway {
	var out []*Gateway
	for i := range c.Gateways {
		if c.Gateways[i].Role == role {
			out = append(out, &c.Gateways[i])
		}
	}
	return out
}

// ClusterProvidersPath is the path below which all cluster records are stored.
const ClusterProvidersPath Path = "/v2/cluster-providers"

// ClusterPath returns the path of a cluster.
func ClusterPath(provider, cluster string) Path {
	return ClusterProvidersPath + Path("/"+provider+"/clusters/"+cluster)
}

// ClusterName returns the name of the cluster at p in the form provider/cluster, or "" if p is not a cluster
// path.
func (p Path) ClusterName() string {
	if p.Kind() != KindCluster {
		return ""
	}
	return p.Segment(2) + "/" + p.Segment(4)
}

// DefaultProvider is the provider of a cluster whose name is written without one.
const DefaultProvider = "edge"

// ShortClusterName is like [Path.ClusterName], but omits the default provider. Use it in text for people. Stored
// objects, credentials and the fields of API responses always contain the full name.
func (p Path) ShortClusterName() string { return FormatClusters(p.ClusterName()) }

// FormatClusters formats cluster names for people: it omits the default provider, and separates the names with
// commas, as in "shop-1, acme/depot". The name of a cluster group is left unchanged.
func FormatClusters(names ...string) string {
	short := make([]string, len(names))
	for i, name := range names {
		short[i] = strings.TrimPrefix(name, DefaultProvider+"/")
	}
	return strings.Join(short, ", ")
}

// FullClusterName adds the default provider to a cluster name that has none, and returns any other name unchanged.
func FullClusterName(name string) string {
	if name == "" || strings.Contains(name, "/") {
		return name
	}
	return DefaultProvider + "/" + name
}

// ParseClusterName returns the path of the cluster named s, or "" if s does not have the form provider/cluster.
func ParseClusterName(s string) Path {
	provider, cluster, ok := strings.Cut(s, "/")
	if !ok || field.CheckName(provider) != "" || field.CheckName(cluster) != "" {
		return ""
	}
	return ClusterPath(provider, cluster)
}
