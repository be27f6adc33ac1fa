package plan

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A Variant holds all that the objects and problems of a unit depend on in a cluster. Clusters with
// equal variants get the same objects, which are generated, validated and encoded only once.
type Variant struct {
	cluster intent.Path // set if the cluster shares nothing
	traits  string      // otherwise
}

// IsShared reports whether other clusters may have the same variant.
func (v Variant) IsShared() bool { return v.cluster == "" }

// A VariantFunc returns the variant of a cluster.
type VariantFunc func(cluster *intent.Object) Variant

// Partition divides clusters by their variants. The clusters and the parts are in path order.
func (variantOf VariantFunc) Partition(set *state.Set, clusters []intent.Path) (parts [][]intent.Path) {
	indexes, last, i := map[Variant]int{}, Variant{}, 0
	for _, cluster := range set.RecordsOf(clusters) {
		if variant := variantOf(cluster); variant != last { // most clusters are like the one before
			var isKnown bool
			if i, isKnown = indexes[variant]; !isKnown {
				i, indexes[variant], parts = len(parts), len(parts), append(parts, nil)
			}
			last = variant
		}
		parts[i] = append(parts[i], cluster.Path)
	}
	return parts
}

// OwnVariant returns a variant that no other cluster has.
func OwnVariant(cluster *intent.Object) Variant { return Variant{cluster: cluster.Path} }

// maxRelated limits the other intents that a variant covers. A unit with more shares nothing.
const maxRelated = 64

// VariantsOf returns the variants of some parts of a unit. Clusters share nothing where the objects name them,
// or list the other clusters that they fail over to.
func VariantsOf(set *state.Set, unit *intent.Object, parts Parts) VariantFunc {
	switch spec := unit.Spec.(type) {
	case *intent.IstioResourceSpec:
		if !spec.Clusters.IsSingle() && len(set.Conflicts(unit)) == 0 {
			return func(cluster *intent.Object) Variant { return newTraits(make(traits, 0, 128), cluster).variant() }
		}
	case *intent.OutboundSpec:
		return outboundVariants(set, unit)
	case *intent.GroupSpec:
		return groupVariants(set, unit)
	case *intent.InboundSpec:
		return inboundVariants(set, unit, parts)
	}
	return OwnVariant
}

// ClusterVariants returns the variants of the clusters themselves. Equal clusters have the same units, apps
// and Istio, so the intents say the same about the workloads there. Their objects may still differ. The
// function remembers its work for clusters with the same labels, so callers should keep it.
func ClusterVariants(set *state.Set) VariantFunc {
	var byLabels sync.Map // the results of choicesOf
	return func(cluster *intent.Object) Variant {
		for range set.GeneratorResults(cluster.Path) {
			return OwnVariant(cluster)
		}
		t := newTraits(make(traits, 0, 512), cluster).addGateways(cluster)
		if set.IsChosenByName(cluster.Path) || cluster.IsQuarantined() { // its labels don't decide
			return append(t, choicesOf(set, cluster)...).variant()
		}
		labels := traits(nil).addText(cluster.Path.Segment(2))
		for _, key := range slices.Sorted(maps.Keys(cluster.Metadata.Labels)) {
			labels = labels.addText(key).addText(cluster.Metadata.Labels[key])
		}
		choices, isKnown := byLabels.Load(string(labels))
		if !isKnown {
			choices, _ = byLabels.LoadOrStore(string(labels), choicesOf(set, cluster))
		}
		return append(t, choices.(traits)...).variant()
	}
}

// choicesOf returns a hash of the groups, placements and Istio resources that choose a cluster.
func choicesOf(set *state.Set, cluster *intent.Object) (t traits) {
	for o := range set.SelectingCluster(cluster.Path) {
		t = t.addText(string(o.Path))
		if group, ok := o.Spec.(*intent.GroupSpec); ok {
			for _, p := range group.Placements {
				t = t.addBool(set.Includes(p.Choice(), cluster))
			}
		}
	}
	sum := sha256.Sum256(t)
	return sum[:]
}

func groupVariants(set *state.Set, group *intent.Object) VariantFunc {
	namespace := group.Spec.(*intent.GroupSpec).Namespace
	if !slices.ContainsFunc(group.Spec.(*intent.GroupSpec).Placements, func(p intent.Placement) bool { return !p.Choice().IsSingle() }) {
		return OwnVariant
	}
	if set.HasSidecarScope(namespace) || set.MayUseAmbient() { // Sidecars and waypoints follow from other units
		variantOf := sharedClusterVariants(set)
		return func(cluster *intent.Object) Variant {
			if ValidateAmbient(set, group, cluster) != nil { // its message names the cluster
				return OwnVariant(cluster)
			}
			v := variantOf(cluster)
			if v.IsShared() && set.HasSidecarScope(namespace) {
				v.traits += scopeValues(set, cluster)
			}
			return v
		}
	}
	var placements placementList
	for other := range set.GroupsWithNamespace(namespace) {
		if placements.add(GroupClusters(set, other)); len(placements) > maxRelated {
			return OwnVariant
		}
	}
	return func(cluster *intent.Object) Variant {
		return newTraits(make(traits, 0, 128), cluster).addPlacements(placements, cluster).variant()
	}
}

// scopeValues returns the traits of a cluster that decide which instances are in the scope of its callers.
func scopeValues(set *state.Set, cluster *intent.Object) string {
	spec := cluster.Spec.(*intent.ClusterSpec)
	t := traits(nil).addText(spec.Region).addText(spec.Zone)
	for _, key := range slices.Sorted(maps.Keys(cluster.Metadata.Labels)) {
		for range set.InboundsScopedByLabel(key) {
			t = t.addText(key).addText(cluster.Metadata.Labels[key])
			break
		}
	}
	return string(t)
}

func outboundVariants(set *state.Set, outbound *intent.Object) VariantFunc {
	if len(set.OutboundClusters(outbound)) < 2 {
		return OwnVariant
	}
	var placements placementList
	hasGateway := false
	for other := range set.OutboundsWithSameHost(outbound) {
		placements.addConflicts(set, other)
		if placements.add(set.OutboundClusters(other)); len(placements) > maxRelated {
			return OwnVariant
		}
		hasGateway = hasGateway || other.Spec.(*intent.OutboundSpec).EgressGateway
	}
	return func(cluster *intent.Object) Variant {
		t := newTraits(make(traits, 0, 256), cluster).addPlacements(placements, cluster)
		if hasGateway { // the gateway's policy names the callers
			t = t.addGateways(cluster).addText(cluster.Spec.(*intent.ClusterSpec).TrustDomain)
		}
		return t.variant()
	}
}

// A relatedService is a service on which the objects of an inbound depend.
type relatedService struct {
	servers   []intent.Path
	scope     intent.Scope
	isUnique  bool // each instance has objects of its own
	isExposed bool
}

func inboundVariants(set *state.Set, inbound *intent.Object, parts Parts) VariantFunc {
	clusters := len(set.ServerClusters(inbound)) // of the largest placement
	for client := range set.List(intent.KindClient, inbound.Path) {
		clusters = max(clusters, len(set.ClientClusters(client)))
	}
	if clusters < 2 {
		return OwnVariant
	}
	related, isComplete := RelatedInbounds(set, inbound)
	if !isComplete { // the callers may still share their objects
		var ok bool
		if related, ok = relatedInbounds(set, inbound, calledWith); !ok {
			return OwnVariant
		}
	}
	var services []relatedService
	var placements placementList
	hasAmbientApp := false
	addApp := func(group intent.Path, app string) {
		placements.add(set.ClustersOfApp(group, app))
		hasAmbientApp = hasAmbientApp || set.DataPlane(group, app, &intent.Object{Spec: &intent.ClusterSpec{}}).HasZtunnel()
	}
	for _, in := range related {
		spec := in.Spec.(*intent.InboundSpec)
		s := relatedService{servers: set.ServerClusters(in), scope: set.Reach(in).Scope(), isExposed: spec.ExternalSupport}
		hasPeers := s.scope != intent.ScopeDefault && s.scope != intent.ScopeCluster
		listsPeers := parts.Has(RoutingPart) || s.isExposed // policies list the ingress gateways of the other servers
		s.isUnique = !isComplete || hasPeers && listsPeers
		addApp(in.Path.Group(), spec.App)
		for client := range set.List(intent.KindClient, in.Path) {
			addApp(intent.ClientGroup(client), client.Spec.(*intent.ClientSpec).App)
		}
		for o := range set.VirtualServicesOf(in) {
			placements.add(UnitClusters(set, o))
			placements.addConflicts(set, o)
		}
		placements.addConflicts(set, in)
		for _, o := range set.Retentions(in) {
			placements.add(o.Spec.(*intent.RetentionSpec).Servers)
		}
		services = append(services, s)
	}
	variantOf := serviceVariants(services, placements, hasAmbientApp)
	if clusters < minCachedClusters {
		return variantOf
	}
	rule := fmt.Sprint(hasAmbientApp) // the addresses identify selections, because the cached function keeps these alive
	for _, s := range services {
		rule += fmt.Sprintf(" %p %q %t %t", s.servers, s.scope, s.isUnique, s.isExposed)
	}
	for _, p := range placements {
		rule += fmt.Sprintf(" %p", p)
	}
	return cachedVariants(set, rule, variantOf)
}

// minCachedClusters is the number of clusters from which on a unit's variants are worth remembering.
const minCachedClusters = 100

func serviceVariants(services []relatedService, placements placementList, hasAmbientApp bool) VariantFunc {
	return func(cluster *intent.Object) Variant {
		spec := cluster.Spec.(*intent.ClusterSpec)
		t := newTraits(make(traits, 0, 256), cluster).addPlacements(placements, cluster)
		serves, namesTrustDomain := false, hasAmbientApp || spec.DataPlane.HasZtunnel()
		for _, s := range services {
			value, hasValue := s.scope.ValueOf(cluster)
			t = t.addText(value).addBool(hasValue)
			if _, runsHere := slices.BinarySearch(s.servers, cluster.Path); runsHere {
				if s.isUnique || s.isExposed && spec.DNS != nil {
					return OwnVariant(cluster)
				}
				serves, namesTrustDomain = true, namesTrustDomain || s.isExposed
			}
		}
		if serves {
			t = t.addGateways(cluster)
		}
		if namesTrustDomain {
			t = t.addText(spec.TrustDomain)
		}
		return t.variant()
	}
}

// RelatedInbounds returns an inbound and the others on which its objects may depend. It is false if they
// are too many.
func RelatedInbounds(set *state.Set, inbound *intent.Object) (related []*intent.Object, isComplete bool) {
	return relatedInbounds(set, inbound, calledWith, servedWith)
}

// A relation calls add with the neighbors of an inbound until add returns false.
type relation func(set *state.Set, inbound *intent.Object, add func(*intent.Object) bool)

func relatedInbounds(set *state.Set, inbound *intent.Object, relations ...relation) (related []*intent.Object, isComplete bool) {
	related = []*intent.Object{inbound}
	add := func(other *intent.Object) bool {
		if other != nil && !slices.Contains(related, other) {
			related = append(related, other)
		}
		return len(related) <= maxRelated
	}
	for i := 0; i < len(related) && len(related) <= maxRelated; i++ {
		for _, relate := range relations {
			relate(set, related[i], add)
		}
	}
	return related, len(related) <= maxRelated
}

// calledWith relates the inbounds that matter to callers: those with the same Kubernetes name, and mirrors.
func calledWith(set *state.Set, inbound *intent.Object, add func(*intent.Object) bool) {
	set.InboundsWithSameService(inbound)(add)
	for rule := range set.RoutingRules(inbound.Path) {
		if target := rule.Spec.(*intent.RoutingRuleSpec).MirrorTarget(rule.Path); target != "" {
			add(set.Get(target))
		}
	}
}

// servedWith relates the inbounds that share pods or a server of the ingress gateways.
func servedWith(set *state.Set, inbound *intent.Object, add func(*intent.Object) bool) {
	set.InboundsWithSamePods(inbound)(add)
	if host := set.ExternalHost(inbound); host != "" {
		set.InboundsWithExternalHost(host)(add)
		set.InboundsWithCertificateOf(inbound)(add)
	}
}

// A placementList has lists of clusters in path order. Equal selections are in it once.
type placementList [][]intent.Path

func (l *placementList) add(clusters []intent.Path) {
	isSame := func(other []intent.Path) bool { return len(other) == len(clusters) && &other[0] == &clusters[0] }
	if len(clusters) > 0 && !slices.ContainsFunc(*l, isSame) {
		*l = append(*l, clusters)
	}
}

// addConflicts adds the clusters on which an intent has conflicts.
func (l *placementList) addConflicts(set *state.Set, o *intent.Object) {
	for _, c := range set.Conflicts(o) {
		l.add(c.Clusters)
	}
}

// traits is an encoding of facts about a cluster.
type traits []byte

// newTraits appends the facts on which all units depend. The trust domain is not among them, because
// sidecars know their own.
func newTraits(t traits, cluster *intent.Object) traits {
	spec, families := cluster.Spec.(*intent.ClusterSpec), clusterIPFamilies(cluster)
	var istio intent.IstioInstall
	if spec.Istio != nil {
		istio = *spec.Istio
	}
	return t.addText(istio.Version).addText(istio.Revision).addText(istio.RootNamespace).addText(istio.PathNormalization).
		addText(spec.ClusterDomain).addText(string(spec.DataPlane)).addText(string(spec.Delivery)).
		addBool(spec.TrustDomain == DefaultTrustDomain).
		addBool(families.V4).addBool(families.V6).addBool(families.IsStated)
}

// addGateways appends the cluster's gateways. Only other clusters need their addresses.
func (t traits) addGateways(cluster *intent.Object) traits {
	gateways := cluster.Spec.(*intent.ClusterSpec).Gateways
	t = t.addNumber(len(gateways))
	for i := range gateways {
		g := &gateways[i]
		t = t.addText(string(g.Role)).addText(g.Name).addText(g.Namespace).addBool(len(g.Addresses) > 0).addBool(g.Ports != nil)
		if g.Ports != nil {
			t = t.addNumber(g.Ports.TLS).addNumber(g.Ports.HTTP).addNumber(g.Ports.HTTPS)
		}
		t = t.addNumber(len(g.TCPPorts))
		for _, m := range g.TCPPorts {
			t = t.addNumber(m.Port).addNumber(m.TargetPort)
		}
		keys := make([]string, 0, 4)
		for key := range g.Selector {
			keys = append(keys, key)
		}
		slices.Sort(keys)
		t = t.addNumber(len(keys))
		for _, key := range keys {
			t = t.addText(key).addText(g.Selector[key])
		}
	}
	return t
}

func (t traits) addPlacements(placements placementList, cluster *intent.Object) traits {
	for _, clusters := range placements {
		_, isMember := slices.BinarySearch(clusters, cluster.Path)
		t = t.addBool(isMember)
	}
	return t
}

func (t traits) addText(s string) traits { return append(t.addNumber(len(s)), s...) }

func (t traits) addNumber(n int) traits { return binary.AppendVarint(t, int64(n)) }

func (t traits) addBool(b bool) traits {
	if b {
		return append(t, 1)
	}
	return append(t, 0)
}

func (t traits) variant() Variant { return Variant{traits: string(t)} }
