package v1

import (
	"cmp"
	"fmt"
	"math"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Cluster describes a Kubernetes cluster with Istio: its labels, its network and its gateways.
type Cluster struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata ClusterMetadata `json:"metadata"`
	// The cluster's network, Istio installation and gateways, and how it receives its configuration.
	Spec ClusterSpec `json:"spec,omitzero"`
	Exported
}

// ClusterMetadata is the metadata of a [Cluster].
type ClusterMetadata struct {
	// The name of the cluster. To use a provider other than the default (edge), write PROVIDER/NAME.
	Name string `json:"name" jsonschema:"pattern=^[-A-Za-z0-9_./]+$"`
	Metadata
}

// Delivery specifies the channels through which a cluster receives its objects.
type Delivery string

// Valid values of [Delivery].
const (
	DeliverXDS    Delivery = "xds"
	DeliverBundle Delivery = "bundle"
	DeliverBoth   Delivery = "both"
)

// ClusterSpec is the spec of a cluster record: a cluster as its operator describes it.
//
// The store fills in TrustDomain and MeshCA. In a stored record, an empty MeshCA means [CAFromCluster]. Retired is never
// stored: the store sets retiredAt in the metadata instead, so that no earlier version can undo the retirement.
type ClusterSpec struct {
	// The cluster's Istio network name. It corresponds to `global.network` in the cluster's Istio installation.
	// `meshwright cluster add` fills in the cluster's name. An update that omits this field keeps the current value, so
	// write "" for no network.
	Network *string `json:"network,omitempty"`
	// The cluster's region, as in Istio's locality, such as eu-west. It is used to fail over to the nearest instance,
	// and by services with `scope: region`.
	Region string `json:"region,omitempty"`
	// The cluster's zone within its region. It is used to fail over to the nearest instance, and by services with
	// `scope: zone`.
	Zone string `json:"zone,omitempty"`
	// The trust domain in the certificates of the cluster's pods. Policies can distinguish callers from two clusters
	// only if the clusters have different trust domains. If the hub issues the cluster's CA, or the script from
	// `meshwright cluster add` installs Istio, the default is a unique trust domain such as shop-7.mesh.internal.
	// Otherwise the default is cluster.local. An update that omits this field keeps the current value.
	TrustDomain string `json:"trustDomain,omitempty"`
	// IsTrustDomainAssumed is set by the store if TrustDomain is cluster.local only because no write has stated it.
	IsTrustDomainAssumed bool `json:"-" cbor:"isTrustDomainAssumed,omitempty"`
	// Who provides the CA that istiod uses to sign pod certificates: the hub, or the cluster itself. If the hub has an
	// issuing CA, new clusters default to `hub`, unless they set `allowUnauthenticated`, use the
	// trust domain cluster.local, or are registered through EMCO's API. An update that omits this field keeps the
	// current value.
	MeshCA CASource `json:"meshCA,omitempty" jsonschema:"enum=hub,enum=cluster"`
	// The DNS suffix of the cluster's Kubernetes services, as in NAME.NAMESPACE.svc.cluster.local.
	ClusterDomain string `json:"clusterDomain,omitempty" jsonschema:"default=cluster.local"`
	// Describes the cluster's Istio installation.
	Istio *IstioInstall `json:"istio,omitempty"`
	// The Istio gateways that run in the cluster. East-west gateways carry calls between clusters, ingress gateways
	// accept calls from outside the mesh, and egress gateways carry calls to external services.
	Gateways []Gateway `json:"gateways,omitempty"`
	// The host names or addresses, without ports, that this cluster's istiod uses to connect to the hub's xDS port.
	ConfigSourceHosts []string `json:"configSourceHosts,omitempty"`
	// Configures DNS records for the cluster's services that are exposed outside the mesh.
	DNS *DNSZone `json:"dns,omitempty"`
	// The IP families in which the cluster's pods call other clusters. Each service is assigned a virtual address in
	// each family. List both families only if the cluster can reach other clusters with both.
	//
	// The default is IPv4, or IPv6 if the cluster's gateways have only IPv6 addresses. The hub fills in IPv6 if an agent
	// joins from a pod without an IPv4 address. An update that omits this field keeps the current value, so write [] for
	// the default.
	IPFamilies []IPFamily `json:"ipFamilies,omitzero" jsonschema:"enum=IPv4,enum=IPv6"`
	// How the cluster receives its objects: `xds` serves them to istiod over xDS, `bundle` delivers them as files for
	// the API server, and `both` uses both channels. With `xds`, the bundle contains only the kinds that xDS can't
	// deliver, such as Secrets and Namespaces. Otherwise it contains all objects. Use `xds` if istiod connects directly
	// to the hub. With `both`, an agent also keeps the security policies in the API server. An istiod that connects
	// over xDS is served regardless of this setting.
	Delivery Delivery `json:"delivery,omitempty" jsonschema:"enum=xds,enum=bundle,enum=both,default=both"`
	// The data plane mode of the cluster's pods: `sidecar`, `ambient`, or `mixed` if pods may use either, as during a
	// migration. Defaults to `sidecar`. Groups and apps can override it.
	DataPlane DataPlane `json:"dataPlane,omitempty"`

	// Marks a cluster that is not in service yet. A planned cluster receives its configuration and may call other
	// clusters, but other clusters don't send calls to it, and DNS records don't point to it. Rollouts do not wait for
	// a planned cluster, and `meshwright wait` skips it while it is offline.
	Planned bool `json:"planned,omitempty"`

	// Retires a cluster that has been permanently shut down, like `meshwright cluster retire`. The retirement takes
	// effect at once, even in a rollout. Removing this field does not undo it: only `meshwright cluster release` does.
	// On EMCO's paths, a response shows `metadata.retiredAt` instead.
	Retired bool `json:"retired,omitempty"`

	// Allows xDS clients without credentials, such as a stock istiod, to fetch this cluster's configuration until the
	// cluster's agent joins the hub. Anyone who can reach the xDS port can then read the cluster's configuration
	// (except private keys), and acknowledge or reject its rollouts. An installer can change this field only if an
	// admin allows it. The field is not needed if the node has authentication disabled and listens only on loopback.
	AllowUnauthenticated bool `json:"allowUnauthenticated,omitempty"`

	// Whether the cluster's agent tests the paths of calls with TLS handshakes, through the cluster's own east-west
	// gateway and to the gateways of the clusters that its apps call. Defaults to `enabled`. Use `disabled` if a
	// firewall or a NetworkPolicy blocks the agent's connections, but not those of your apps.
	Probes ProbeMode `json:"probes,omitempty" jsonschema:"enum=enabled,enum=disabled"`

	// Makes the cluster's sidecars and gateways report failed and refused calls to its agent, which includes a summary
	// in the cluster's health. Changing this field closes the open TCP connections of all proxies in the cluster. Only
	// proxies of Istio 1.30 or later report. `meshwright cluster add` fills in true. An update that omits this field keeps
	// the current value.
	ReportFailedCalls *bool `json:"reportFailedCalls,omitempty"`
	// The host and port at which proxies reach the agent if `reportFailedCalls` is set. Defaults to port 15019 of the
	// Service `agent` in istio-system, which the join script installs. Changing the address closes the open TCP
	// connections of all proxies that report failed calls.
	FailedCallsAddress string `json:"failedCallsAddress,omitempty"`
}

// NetworkName returns the cluster's Istio network, or "" if it has none.
func (c *ClusterSpec) NetworkName() string {
	if c.Network == nil {
		return ""
	}
	return *c.Network
}

// ReportsFailedCalls reports whether the cluster's proxies report failed calls.
func (c *ClusterSpec) ReportsFailedCalls() bool {
	return c.ReportFailedCalls != nil && *c.ReportFailedCalls
}

// OmitsTrustDomain reports whether the cluster's trust domain has not been chosen yet.
func (c *ClusterSpec) OmitsTrustDomain() bool { return c.TrustDomain == "" || c.IsTrustDomainAssumed }

// WithOmittedFrom returns a copy of c that takes its network, trust domain, ipFamilies and reportFailedCalls from other
// if it omits them. The source of the mesh CA comes with the trust domain.
func (c *ClusterSpec) WithOmittedFrom(other *ClusterSpec) *ClusterSpec {
	out := *c
	out.Network = cmp.Or(c.Network, other.Network)
	out.ReportFailedCalls = cmp.Or(c.ReportFailedCalls, other.ReportFailedCalls)
	if c.IPFamilies == nil {
		out.IPFamilies = other.IPFamilies
	}
	if c.OmitsTrustDomain() {
		out.TrustDomain = other.TrustDomain
		out.IsTrustDomainAssumed = other.IsTrustDomainAssumed
		out.MeshCA = cmp.Or(c.MeshCA, other.MeshCA)
	}
	return &out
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

// IPFamilyOf returns the family of a valid address. An IPv4-mapped address counts as IPv4.
func IPFamilyOf(address netip.Addr) IPFamily {
	if address.Unmap().Is4() {
		return IPv4
	}
	return IPv6
}

// HasIPFamily reports whether the cluster's pods call other clusters in family. It applies the default of ipFamilies.
func (c *ClusterSpec) HasIPFamily(family IPFamily) bool {
	if len(c.IPFamilies) > 0 {
		return slices.Contains(c.IPFamilies, family)
	}
	return family == c.defaultIPFamily()
}

// WithoutAddresses returns a shallow copy of c whose gateways have no addresses.
func (c *ClusterSpec) WithoutAddresses() *ClusterSpec {
	out := *c
	out.Gateways = slices.Clone(c.Gateways)
	for i := range out.Gateways {
		out.Gateways[i].Addresses = nil
	}
	return &out
}

// IsDualStack reports whether the record lists both IP families.
func (c *ClusterSpec) IsDualStack() bool { return len(c.IPFamilies) > 1 }

func (c *ClusterSpec) defaultIPFamily() IPFamily {
	family := IPv4
	for _, g := range c.Gateways {
		for _, host := range g.Addresses {
			address, err := netip.ParseAddr(host)
			if err != nil {
				continue
			}
			if IPFamilyOf(address) == IPv4 {
				return IPv4
			}
			family = IPv6
		}
	}
	return family
}

// Dials reports whether the cluster connects to host, which is an address of another cluster's gateway. It dials
// every host name, because the family of a name is unknown.
func (c *ClusterSpec) Dials(host string) bool {
	address, err := netip.ParseAddr(host)
	return err != nil || c.HasIPFamily(IPFamilyOf(address))
}

// IstioInstall describes the Istio installation of a cluster.
type IstioInstall struct {
	// The Istio release that the cluster runs, such as 1.29.6. An intent that requires a field from a newer release is
	// rejected. If omitted, Meshwright generates only fields that Istio 1.29 supports, and accepts any field in an
	// IstioResource.
	Version string `json:"version,omitempty"`
	// The istiod revision to use in the generated Helm values. This revision also deploys the Gateway API gateways,
	// such as waypoints. All other objects apply to every istiod revision, except IstioResources that carry a label for
	// a different revision.
	Revision string `json:"revision,omitempty"`
	// Istio's root namespace, whose configuration applies to the whole mesh. It corresponds to
	// meshConfig.rootNamespace.
	RootNamespace string `json:"rootNamespace,omitempty" jsonschema:"default=istio-system"`
	// The mesh's path normalization. It corresponds to meshConfig.pathNormalization.normalization. Defaults to
	// DECODE_AND_MERGE_SLASHES if the cluster's `dataPlane` is ambient or mixed, and to Istio's default otherwise.
	// Ambient pods require DECODE_AND_MERGE_SLASHES: without it, a caller can bypass path-based rules by encoding a
	// slash as `%2F`.
	PathNormalization string `json:"pathNormalization,omitempty" jsonschema:"enum=DEFAULT,enum=NONE,enum=BASE,enum=MERGE_SLASHES,enum=DECODE_AND_MERGE_SLASHES"`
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

func hasPort(authority string) bool {
	_, port, err := net.SplitHostPort(authority)
	return err == nil && strings.Trim(port, "0123456789") == ""
}

// Normalize converts values to their canonical form, and fills in defaults.
func (c *ClusterSpec) Normalize() {
	for i, a := range c.ConfigSourceHosts {
		if !hasPort(a) { // which validation rejects
			c.ConfigSourceHosts[i] = field.NormalizeAuthority(a)
		}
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

// Validate adds the violations that can be detected without other documents to v.
func (c *ClusterSpec) Validate(v *field.Violations) {
	if c.TrustDomain != "" {
		v.In("trustDomain").Check(field.CheckHost(c.TrustDomain))
	}
	if c.MeshCA != "" {
		v.In("meshCA").OneOf(string(c.MeshCA), string(CAFromHub), string(CAFromCluster))
	}
	v.In("clusterDomain").Check(field.CheckHost(c.ClusterDomain))
	v.In("network").Check(field.CheckLabelValue(c.NetworkName()))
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
	c.DataPlane.Validate(v)
	if c.Probes != "" {
		v.In("probes").OneOf(string(c.Probes), string(ProbesEnabled), string(ProbesDisabled))
	}
	c.validateFailedCalls(v)
	c.validateGateways(v.In("gateways"))
	seen := map[string]int{}
	for i, a := range c.ConfigSourceHosts {
		at := v.In("configSourceHosts").At(i)
		if hasPort(a) {
			at.Add("must not contain a port, because only the host identifies the cluster; to make istiod dial another port, use `meshwright cluster values --config-source HOST:PORT`")
			continue
		}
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
		g := &c.Gateways[i]
		at := v.At(i)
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

// CASource specifies who provides the CA that a cluster's istiod uses to sign pod certificates.
type CASource string

// The sources of a cluster's mesh CA.
const (
	CAFromHub     CASource = "hub"     // the hub issues and renews the CA
	CAFromCluster CASource = "cluster" // istiod uses a self-signed CA, or the cluster has its own PKI
)

// DNSZone is the zone in which the names of the cluster's externally reachable services are published.
type DNSZone struct {
	// The DNS provider, such as rfc2136, coredns or aws. With rfc2136, the hub updates the zone directly, using the
	// name server in its --dns-config. With any other provider, external-dns in the cluster publishes the records. With
	// aws, records that several clusters publish have equal weights.
	Provider string `json:"provider,omitempty"`
	// The zone's domain, such as example.com. Only names within the zone are published. If omitted, all names are
	// published.
	Zone string `json:"zone,omitempty"`
}

// ProviderRFC2136 is the DNS provider for zones that the hub updates itself, using RFC 2136 dynamic updates.
// For all other providers, the cluster's external-dns publishes the names.
const ProviderRFC2136 = "rfc2136"

// IsRFC2136 reports whether the hub itself updates the zone's name server.
func (z *DNSZone) IsRFC2136() bool { return z.Provider == ProviderRFC2136 }

// Contains reports whether a host belongs to the zone. A zone without a name
// contains every host.
func (z *DNSZone) Contains(host string) bool {
	return z.Zone == "" || host == z.Zone || strings.HasSuffix(host, "."+z.Zone)
}

// FailedCallsPort is the port on which an agent that is installed with its Helm chart receives reports of failed
// calls.
const FailedCallsPort = 15019

// ReportingProxies matches Istio 1.30 and all later versions, whose proxies report failed calls. Older proxies don't
// receive that configuration, because a proxy rejects all updates to its listeners if it doesn't know one field. If a
// future proxy rejects the configuration, the cluster's health says so.
var ReportingProxies = regexp.MustCompile(`^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b`)

// FailedCallsReceiver returns the host and port at which proxies reach the agent. The default is the Service of the
// agent that the join script installs. The record must be valid.
func (c *ClusterSpec) FailedCallsReceiver() (host string, port int) {
	if c.FailedCallsAddress == "" {
		return "agent.istio-system.svc." + c.ClusterDomain + ".", FailedCallsPort // the final dot skips the pod's search domains
	}
	return splitHostPort(c.FailedCallsAddress)
}

func (c *ClusterSpec) validateFailedCalls(v *field.Violations) {
	if c.FailedCallsAddress == "" {
		return
	}
	if host, port := c.FailedCallsReceiver(); field.CheckDialedHost(host) != "" || field.CheckPort(port) != "" {
		v.In("failedCallsAddress").Add("%q must be a host and port, such as agent.istio-system.svc:%d",
			field.Clip(c.FailedCallsAddress), FailedCallsPort)
	}
}

// splitHostPort returns zero values for the parts of address that are malformed.
func splitHostPort(address string) (host string, port int) {
	host, portText, _ := net.SplitHostPort(address)
	port, _ = strconv.Atoi(portText)
	return host, port
}

// RootNamespace returns the root namespace of Istio on the cluster.
func (c *ClusterSpec) RootNamespace() string {
	if c.Istio != nil && c.Istio.RootNamespace != "" {
		return c.Istio.RootNamespace
	}
	return "istio-system"
}

// IstioRevision returns the revision of Istio on the cluster, as the label istio.io/rev names it.
func (c *ClusterSpec) IstioRevision() string {
	if c.Istio != nil && c.Istio.Revision != "" {
		return c.Istio.Revision
	}
	return "default"
}
