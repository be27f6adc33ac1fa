package generate

import (
	"crypto/sha256"
	"maps"
	"net/netip"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/intent"
)

// ipFamilies are the IP families of a cluster. None is set when they are unknown.
type ipFamilies struct {
	v4, v6   bool
	isStated bool // the cluster's record states them; else they are those of its gateways' addresses
}

// clusterIPFamilies returns the families that a cluster's record states, else those of its
// gateways' addresses, else those of their last known addresses.
func clusterIPFamilies(cluster *intent.Object) ipFamilies {
	spec := cluster.Spec.(*intent.ClusterSpec)
	if len(spec.IPFamilies) > 0 {
		return ipFamilies{
			v4: slices.Contains(spec.IPFamilies, intent.IPv4), v6: slices.Contains(spec.IPFamilies, intent.IPv6), isStated: true,
		}
	}
	f := gatewayIPFamilies(spec.Gateways)
	if !f.isKnown() {
		f = gatewayIPFamilies(cluster.LastGateways)
	}
	return f
}

func gatewayIPFamilies(gateways []intent.Gateway) ipFamilies {
	var f ipFamilies
	for _, g := range gateways {
		for _, a := range g.Addresses {
			if addr, err := netip.ParseAddr(a); err == nil {
				f.v4, f.v6 = f.v4 || isIPv4(addr), f.v6 || !isIPv4(addr)
			}
		}
	}
	return f
}

func isIPv4(addr netip.Addr) bool { return addr.Unmap().Is4() }

func (f ipFamilies) isKnown() bool { return f.v4 || f.v6 }

// canDial reports whether the cluster can dial an address. It can dial IPv4 if the
// families are unknown.
func (f ipFamilies) canDial(addr netip.Addr) bool {
	if isIPv4(addr) {
		return f.v4 || !f.isKnown()
	}
	return f.v6
}

// virtualAddresses returns the virtual addresses of the global name on this cluster: one
// of each family that its proxies capture.
//
// istiod makes a service from each address of a ServiceEntry, so proxies listen on each,
// and their DNS proxy answers with all. (The host then has each endpoint twice, which
// does not change the shares.) But the proxy of a dual-stack pod captures only IPv4,
// unless its Istio has ISTIO_DUAL_STACK, which is off by default: calls to an IPv6
// address would bypass the proxy and fail. So the global name has both addresses only if
// the cluster's record states both families. If only the gateways' addresses show both,
// the global name has the IPv4 address.
func (p *servicePlan) virtualAddresses() []string {
	var out []string
	v6 := p.ipFamilies.v6 && (p.ipFamilies.isStated || !p.ipFamilies.v4)
	if p.vip.V4.IsValid() && (p.ipFamilies.v4 || !v6) {
		out = append(out, p.vip.V4.String())
	}
	if p.vip.V6.IsValid() && v6 {
		out = append(out, p.vip.V6.String())
	}
	return out
}

// dialableAddresses lists the addresses of another cluster's gateway that this cluster can
// dial, in order, each once. Host names are always among them, because their family
// is unknown. If no address has a family of this cluster, the result depends on
// where the families come from: the record's are certain, but pods may have
// families that the gateways' addresses don't show, and then all are returned.
func (p *servicePlan) dialableAddresses(path intent.Path, g *intent.Gateway, out *output) []string {
	addresses := sortedUnique(g.Addresses)
	var kept []string
	for _, a := range addresses {
		if addr, err := netip.ParseAddr(a); err != nil || p.ipFamilies.canDial(addr) {
			kept = append(kept, a)
		}
	}
	if len(kept) > 0 {
		return kept
	}
	theirs, ours := "IPv6", "IPv4"
	if p.ipFamilies.v6 {
		theirs, ours = ours, theirs
	}
	if !p.ipFamilies.isStated {
		out.problem(p.inbound.Path, "the gateway of cluster %s has %s addresses only, and nothing shows that this cluster has %s: state this cluster's ipFamilies", path.ClusterName(), theirs, theirs)
		return addresses
	}
	out.problem(p.inbound.Path, "the gateway of cluster %s has %s addresses only and this cluster has %s only, so instances there can't be reached from here: give that gateway an %s address", path.ClusterName(), theirs, ours, ours)
	return nil
}

// A headless service has no address of its own: Kubernetes answers its name, and
// {instance}.{name}, with the addresses of pods. Inside a cluster where the service runs,
// clients call each instance that way. This needs no object of ours: istiod routes such a
// call to that pod, with the TLS mode of the DestinationRule for the Kubernetes name.
//
// The global name leads to any instance. On a cluster where the service runs, the
// endpoint of the global name is the Kubernetes name, which resolves to all pods, so
// proxies and gateways balance by instance. No ClusterIP maps the service's port to the
// pods' port, so the endpoint has the pods' ports (see headlessPorts).
//
// Clients can't call a particular instance on another cluster. The SNI of *.{global name}
// would be outbound_.{port}_._.*.{global name}. Envoy refuses a filter chain with a
// wildcard in the middle, and with it the whole listener and every other service on it.
// An entry for each instance would need to know how many there are.

// headlessPorts returns the ports of a local endpoint that differ from the
// service's ports: those of the pods, if the service is headless.
func (p *servicePlan) headlessPorts() map[string]uint32 {
	if !p.spec.Headless {
		return nil
	}
	var ports map[string]uint32
	for _, port := range p.ports {
		if targetPort(port) == port.Port {
			continue
		}
		if ports == nil {
			ports = map[string]uint32{}
		}
		ports[port.Name] = uint32(targetPort(port))
	}
	return ports
}

// checkHeadless reports what callers on this cluster can't do with a headless
// service.
func (p *servicePlan) checkHeadless(out *output) {
	remote, local := 0, false
	for _, s := range p.servers {
		if s.local {
			local = true
		} else {
			remote++
		}
	}
	if remote > 0 {
		out.problem(p.inbound.Path, "clients can't call a particular instance on another cluster: %s leads to any of them", p.host)
	}
	if local && remote > 0 && p.localityPolicy().Mode == "weighted" {
		out.problem(p.inbound.Path, "each local instance of a headless service gets the whole share of its cluster in trafficPolicy.locality.weights: give this cluster a smaller weight")
	}
}

// Labels of the global name's endpoints, by which subsets select them.
const (
	clusterLabel = "meshwright.io/cluster" // the cluster of which the endpoint is the gateway
	remoteLabel  = "meshwright.io/remote"  // "true" on endpoints that are gateways
)

// A subsetSelector selects the instances for a share of a routing rule: those of a version,
// of a cluster, or of a version on a cluster.
type subsetSelector struct {
	version *routing.Version
	cluster string // provider/cluster
}

// name returns the subset's name, or "" when every instance is selected.
func (s subsetSelector) name() string { return subsetName(s.version, s.cluster) }

// subsetSelectors lists what the routing rules select, each once, in the order of the subset
// names.
func (p *servicePlan) subsetSelectors() []subsetSelector {
	byName := map[string]subsetSelector{}
	add := func(selector subsetSelector) {
		if name := selector.name(); name != "" {
			byName[name] = selector
		}
	}
	for _, r := range p.rules {
		for _, s := range r.spec.Split {
			add(subsetSelector{s.Version, s.Cluster})
		}
		if m := r.spec.Mirror; m != nil {
			add(subsetSelector{version: m.Version})
		}
	}
	var out []subsetSelector
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		out = append(out, byName[name])
	}
	return out
}

// selectsVersions reports whether any routing rule selects instances by version.
func (p *servicePlan) selectsVersions() bool {
	return slices.ContainsFunc(p.subsetSelectors(), func(selector subsetSelector) bool { return selector.version != nil })
}

// subsetName returns the name of the subset that selects a version, a cluster or
// both, or "" for neither. It is a DNS-1123 label of at most 63 characters. A
// version with one label whose key has no dash is written out: version-v2. A name
// that is long, or that could mean another selection too, ends in two dashes and a
// hash.
func subsetName(version *routing.Version, cluster string) string {
	var words, exact []string
	if version != nil {
		for _, key := range slices.Sorted(maps.Keys(version.Labels)) {
			value := version.Labels[key]
			words = append(words, key[strings.LastIndexByte(key, '/')+1:], value)
			exact = append(exact, key, value)
		}
	}
	if cluster != "" {
		words = append(words, "on", cluster)
		exact = append(exact, "", cluster)
	}
	if len(words) == 0 {
		return ""
	}
	plain := strings.Join(exact, "-")
	if cluster == "" && len(exact) == 2 && toDNSLabel(plain) == plain && exact[1] != "" && len(plain) <= maxObjectName &&
		!strings.Contains(exact[0], "-") && !strings.Contains(plain, "--") {
		return plain
	}
	sum := sha256.Sum256([]byte(strings.Join(exact, "\x00")))
	hash := lowerBase32.EncodeToString(sum[:])[:8]
	room := maxObjectName - len("--") - len(hash)
	words = slices.DeleteFunc(words, func(w string) bool { return toDNSLabel(w) == "" })
	return joinWords(words[:min(len(words), 8)], room) + "--" + hash
}

// serviceSubsets returns the subsets of the Kubernetes name, which select the pods of
// each version. If the global name is the Kubernetes name, gateways also make their
// filter chains from them.
func (p *servicePlan) serviceSubsets() []*networking.Subset {
	selectors := map[string]subsetSelector{}
	for _, selector := range p.subsetSelectors() {
		if selector.version != nil {
			selectors[subsetName(selector.version, "")] = subsetSelector{version: selector.version}
		}
		if p.hasKubernetesHost() {
			selectors[selector.name()] = selector
		}
	}
	return instanceSubsets(selectors)
}

// gatewaySubsets returns the subsets of the global name for an east-west gateway: every
// subset that a client on any cluster may ask for.
func (p *servicePlan) gatewaySubsets() []*networking.Subset {
	selectors := map[string]subsetSelector{}
	for _, selector := range p.subsetSelectors() {
		selectors[selector.name()] = selector
	}
	return instanceSubsets(selectors)
}

// instanceSubsets returns subsets for a cluster on which the instances run. They
// have only the version's labels: a call that names a cluster has already arrived
// there.
func instanceSubsets(selectors map[string]subsetSelector) []*networking.Subset {
	var out []*networking.Subset
	for _, name := range slices.Sorted(maps.Keys(selectors)) {
		s := &networking.Subset{Name: name}
		if version := selectors[name].version; version != nil {
			s.Labels = maps.Clone(version.Labels)
		}
		out = append(out, s)
	}
	return out
}

// callerSubsets returns the subsets of the global name that the routes of a caller
// namespace name. They select gateways. A subset without labels selects every endpoint.
func (p *servicePlan) callerSubsets(e *hostEntry) []*networking.Subset {
	if e.isForGateway {
		return nil
	}
	caller := e.callerLocation(p)
	var out []*networking.Subset
	for _, selector := range p.subsetSelectors() {
		for _, to := range p.reachableDestinations(caller, selector.version, selector.cluster) {
			if to.host != p.host || to.subset == "" {
				continue
			}
			s := &networking.Subset{Name: to.subset}
			if selector.cluster != "" {
				s.Labels = map[string]string{clusterLabel: clusterValue(selector.cluster)}
			} else if slices.ContainsFunc(e.servers, func(s servingCluster) bool { return s.local }) {
				s.Labels = map[string]string{remoteLabel: "true"}
			}
			out = append(out, s)
		}
	}
	return out
}

// endpointLabels returns the labels of a serving cluster's endpoints in a caller's entry: only
// those by which some subset selects.
func (p *servicePlan) endpointLabels(e *hostEntry, s servingCluster) map[string]string {
	out := map[string]string{}
	if s.local {
		return out
	}
	for _, subset := range p.callerSubsets(e) {
		if subset.Labels[remoteLabel] != "" {
			out[remoteLabel] = "true"
		}
		if value := clusterValue(s.path.ClusterName()); subset.Labels[clusterLabel] == value {
			out[clusterLabel] = value
		}
	}
	return out
}

// clusterValue returns provider/cluster as the value of a label: provider.cluster,
// with a hash if that is too long or could mean another cluster too.
func clusterValue(cluster string) string {
	provider, name, _ := strings.Cut(cluster, "/")
	value := provider + "." + name
	if len(value) <= maxObjectName && !strings.Contains(provider+name, ".") {
		return value
	}
	sum := sha256.Sum256([]byte(cluster))
	hash := lowerBase32.EncodeToString(sum[:])[:hashLength]
	return value[:min(len(value), maxObjectName-len(hash)-1)] + "." + hash
}

// applyWeights gives each serving cluster its share from the intent, and drops serving clusters without one.
func (p *servicePlan) applyWeights(servers []servingCluster, weights map[string]int, out *output) []servingCluster {
	var shared []servingCluster
	for _, s := range servers {
		if s.weight = weights[s.path.ClusterName()]; s.weight > 0 {
			shared = append(shared, s)
		}
	}
	if len(shared) == 0 && len(servers) > 0 {
		out.problem(p.inbound.Path, "trafficPolicy.locality.weights gives no share to any cluster that can be reached: all get the same")
		for i := range servers {
			servers[i].weight = 1
		}
		return servers
	}
	return shared
}

// localityName returns a cluster's locality as Istio writes it:
// region/zone/sub-zone.
func localityName(record *intent.ClusterSpec, subzone string) string {
	switch {
	case record.Region == "":
		return ""
	case record.Zone == "":
		return record.Region
	case subzone == "":
		return record.Region + "/" + record.Zone
	}
	return record.Region + "/" + record.Zone + "/" + subzone
}
