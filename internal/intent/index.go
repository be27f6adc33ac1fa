package intent

import (
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// An indexClass is one kind of question that the index answers. The index is a
// single tree with keys of the form "class NUL value NUL path". It is computed
// from the objects by keysOf and not stored.
type indexClass string

const (
	byHost            indexClass = "host"        // global host → inbound
	byService         indexClass = "service"     // namespace/service → inbound
	byPodLabel        indexClass = "pods"        // namespace/appLabel → inbound
	byVIP             indexClass = "vip"         // address → global host, or the rollout that has reserved it
	byIstioResource   indexClass = "resource"    // group/Kind/namespace/name → Istio resource
	byOutbound        indexClass = "outbound"    // namespace/host → outbound
	byOutboundHost    indexClass = "outhost"     // outside host → outbound
	byOutboundService indexClass = "outname"     // namespace/service, if the outside host is a Kubernetes name → outbound
	byOutboundPort    indexClass = "outport"     // namespace/port/(opaque or named) → outbound
	byEntryHost       indexClass = "entryhost"   // host of a ServiceEntry → Istio resource
	byAuthority       indexClass = "authority"   // name at which an istiod connects → cluster
	byLabel           indexClass = "label"       // key=value → cluster
	byCluster         indexClass = "cluster"     // cluster → group or Istio resource that names it
	bySelecting       indexClass = "selecting"   // "" → group or Istio resource with a selector
	byClientGroup     indexClass = "clientgroup" // group → client of another group's service

	byRoutedCluster   indexClass = "routedcluster" // cluster → routing rule that names it
	byMirror          indexClass = "mirror"        // inbound → routing rule that mirrors calls to it
	byRouteHost       indexClass = "routehost"     // host that a VirtualService routes → Istio resource
	byNamedHost       indexClass = "namedhost"     // see namedHosts → Istio resource
	byExternal        indexClass = "external"      // external name → inbound
	byExternalPort    indexClass = "externalport"  // exposed plain TCP port → inbound
	byNamespace       indexClass = "namespace"     // namespace and cluster, or "" for a selector → group with that namespace
	byLogicalCloud    indexClass = "cloud"         // logical cloud → group that names it
	bySidecarScope    indexClass = "scope"         // namespace → group that asks for its sidecarScope
	bySubject         indexClass = "subject"       // user or group → role binding
	byEdge            indexClass = "edge"          // cluster and subject → binding of the role edge
	byGenerated       indexClass = "generated"     // what an object of a generator claims → generator result
	byClientNamespace indexClass = "clientns"      // namespace and group → client of an app of the group that names the namespace
	byDataPlane       indexClass = "dataplane"     // "" → cluster or group that names a data plane
	byActiveRollout   indexClass = "rollout"       // "" → rollout that has not ended
)

func indexKey(c indexClass, value string, p Path) string {
	return string(c) + "\x00" + value + "\x00" + string(p)
}

// lookup yields the paths that the index has for a class and value, in path
// order.
func (s *Set) lookup(c indexClass, value string) iter.Seq[Path] {
	return s.lookupPrefix(c, value+"\x00")
}

// lookupPrefix yields the paths of all values of a class that have a prefix.
func (s *Set) lookupPrefix(c indexClass, prefix string) iter.Seq[Path] {
	prefix = string(c) + "\x00" + prefix
	return func(yield func(Path) bool) {
		s.index.Ascend(prefix, func(key string, p Path) bool {
			return strings.HasPrefix(key, prefix) && yield(p)
		})
	}
}

// has reports whether the index has anything for a class and value.
func (s *Set) has(c indexClass, value string) bool {
	for range s.lookup(c, value) {
		return true
	}
	return false
}

// keysOf returns the index keys of an object. Those of inbounds, outbounds and
// Istio resources also depend on their group's namespace.
func (s *Set) keysOf(o *Object) []string {
	var keys []string
	add := func(c indexClass, value string) { keys = append(keys, indexKey(c, value, o.Path)) }
	switch spec := o.Spec.(type) {
	case *ClusterSpec:
		for _, a := range spec.Authorities {
			add(byAuthority, a)
		}
		for k, v := range o.Metadata.Labels {
			add(byLabel, k+"="+v)
		}
	case *GroupSpec:
		if cloud := o.logicalCloud(); cloud != "" {
			add(byLogicalCloud, string(cloud))
		}
		if spec.SidecarScope {
			add(bySidecarScope, spec.Namespace)
		}
	case *InboundSpec:
		s.addInboundKeys(o, spec, add)
	case *ClientSpec:
		if spec.Group != nil {
			add(byClientGroup, string(spec.Group.Path()))
		}
		for _, ns := range spec.Namespaces {
			add(byClientNamespace, ns+string(ClientGroup(o)))
		}
	case *OutboundSpec:
		for _, k := range outboundKeys(s.Namespace(o.Path), spec) {
			add(k.class, k.value)
		}
	case *IstioResourceSpec:
		s.addResourceKeys(o, spec, add)
	case *GeneratorResultSpec:
		addGeneratedKeys(spec, add)
	case *RolloutSpec:
		spec.addKeys(add)
	case *RoleBindingSpec:
		for _, subject := range spec.Subjects {
			add(bySubject, subject.key())
			if spec.Role == Edge {
				add(byEdge, spec.Cluster+"/"+subject.key())
			}
		}
	case *RoutingRuleSpec:
		for _, split := range spec.Split {
			if split.Cluster != "" {
				add(byRoutedCluster, string(ParseClusterName(split.Cluster)))
			}
		}
		if other := spec.MirrorTarget(o.Path); other != "" {
			add(byMirror, string(other))
		}
	}
	if o.hasAmbientFields() {
		add(byDataPlane, "")
	}
	o.addClusterKeys(add)
	return keys
}

func (s *Set) addInboundKeys(o *Object, spec *InboundSpec, add func(indexClass, string)) {
	add(byHost, s.Host(o))
	add(byService, s.Namespace(o.Path)+"/"+spec.ServiceName)
	add(byPodLabel, s.Namespace(o.Path)+"/"+spec.AppLabel)
	if host := s.ExternalHost(o); host != "" {
		add(byExternal, host)
	}
	exposures, _ := spec.Exposures()
	for _, e := range exposures {
		if e.IngressPort == IngressServicePort {
			add(byExternalPort, itoa(e.Port.Port))
		}
	}
}

func (s *Set) addResourceKeys(o *Object, spec *IstioResourceSpec, add func(indexClass, string)) {
	add(byIstioResource, s.istioResourceKey(o))
	for _, h := range s.namedHosts(o) {
		add(byNamedHost, h)
	}
	for _, h := range spec.Resource.entryHosts() {
		if field.CheckHost(strings.TrimPrefix(h, "*.")) == "" {
			add(byEntryHost, h)
		}
	}
	for _, h := range spec.Resource.routedHosts(s.ResourceNamespace(o)) {
		if !strings.ContainsRune(h, 0) { // NUL separates the parts of a key
			add(byRouteHost, h)
		}
	}
}

// addClusterKeys adds the keys of the clusters that an object chooses.
func (o *Object) addClusterKeys(add func(indexClass, string)) {
	group, isGroup := o.Spec.(*GroupSpec)
	for _, c := range o.clusterChoices() {
		for _, r := range c.Clusters {
			if r.ClusterLabel != "" {
				continue
			}
			add(byCluster, string(r.Path()))
			if isGroup {
				add(byNamespace, group.Namespace+string(r.Path()))
			}
		}
		if c.selectsByLabel() {
			add(bySelecting, "")
			if isGroup {
				add(byNamespace, group.Namespace)
			}
		}
	}
}

// keys returns the index keys of a host's addresses.
func (v VIP) keys(host string) []string {
	return []string{indexKey(byVIP, v.V4.String(), Path(host)), indexKey(byVIP, v.V6.String(), Path(host))}
}

// InboundsWithSameService yields the other inbounds with the same Kubernetes
// service name and namespace, in path order.
func (s *Set) InboundsWithSameService(inbound *Object) iter.Seq[*Object] {
	return s.otherInbounds(inbound, byService, inbound.Spec.(*InboundSpec).ServiceName)
}

// InboundsWithSamePods yields the other inbounds that select the same pods, by
// namespace and label, in path order.
func (s *Set) InboundsWithSamePods(inbound *Object) iter.Seq[*Object] {
	return s.otherInbounds(inbound, byPodLabel, inbound.Spec.(*InboundSpec).AppLabel)
}

// otherInbounds yields the other inbounds that share an indexed value in an
// inbound's namespace.
func (s *Set) otherInbounds(inbound *Object, class indexClass, value string) iter.Seq[*Object] {
	return func(yield func(*Object) bool) {
		for p := range s.lookup(class, s.Namespace(inbound.Path)+"/"+value) {
			if p != inbound.Path && !yield(s.Get(p)) {
				return
			}
		}
	}
}

// OutboundsWithSameHost yields the outbounds in the same namespace for the same
// outside host, in path order. It includes the given one.
func (s *Set) OutboundsWithSameHost(outbound *Object) iter.Seq[*Object] {
	host := s.Namespace(outbound.Path) + "/" + outbound.Spec.(*OutboundSpec).ExternalServiceName
	return func(yield func(*Object) bool) {
		for p := range s.lookup(byOutbound, host) {
			if !yield(s.Get(p)) {
				return
			}
		}
	}
}

// ClusterByAuthority returns the cluster whose istiod connects to a host name
// or address of Meshwright, or "". It accepts every form that
// [field.NormalizeAuthority] accepts.
func (s *Set) ClusterByAuthority(authority string) Path {
	for p := range s.lookup(byAuthority, field.NormalizeAuthority(authority)) {
		return p
	}
	return ""
}

// SelectingByLabel yields the groups and Istio resources that may choose a cluster with
// any of the given sets of labels because of them.
func (s *Set) SelectingByLabel(labels ...map[string]string) iter.Seq[*Object] {
	return func(yield func(*Object) bool) {
		for p := range s.lookup(bySelecting, "") {
			o := s.Get(p)
			if slices.ContainsFunc(labels, o.selects) && !yield(o) {
				return
			}
		}
	}
}

// SelectingCluster yields the groups and Istio resources that choose a cluster,
// by name or by label.
func (s *Set) SelectingCluster(cluster Path) iter.Seq[*Object] {
	return func(yield func(*Object) bool) {
		for p := range s.lookup(byCluster, string(cluster)) {
			if !yield(s.Get(p)) {
				return
			}
		}
		c := s.Get(cluster)
		if c == nil {
			return
		}
		for o := range s.SelectingByLabel(c.Metadata.Labels) {
			if o.choosesByLabel(c) && !yield(o) {
				return
			}
		}
	}
}

// selects reports whether the object chooses a cluster with these labels because of them,
// if the cluster has the right provider.
func (o *Object) selects(labels map[string]string) bool {
	return slices.ContainsFunc(o.clusterChoices(), func(c ClusterChoice) bool { return c.matches(labels, "") })
}

// choosesByLabel reports whether the object chooses a cluster because of its labels.
func (o *Object) choosesByLabel(cluster *Object) bool {
	return slices.ContainsFunc(o.clusterChoices(), func(c ClusterChoice) bool { return c.matches(cluster.Metadata.Labels, cluster.Path.Segment(2)) })
}

// clusterChoices returns all choices of clusters in the object.
func (o *Object) clusterChoices() []ClusterChoice {
	switch spec := o.Spec.(type) {
	case *GroupSpec:
		out := make([]ClusterChoice, len(spec.Placements))
		for i, p := range spec.Placements {
			out[i] = p.Choice()
		}
		return out
	case *IstioResourceSpec:
		return []ClusterChoice{spec.Clusters}
	}
	return nil
}

// CrossGroupClients yields the clients that are declared below another group's
// service and whose app belongs to the given group.
func (s *Set) CrossGroupClients(group Path) iter.Seq[Path] {
	return s.lookup(byClientGroup, string(group))
}

// namespacedObjects returns the objects of a group whose index keys contain its
// namespace.
func (s *Set) namespacedObjects(group Path) []*Object {
	var out []*Object
	for _, k := range []Kind{KindInbound, KindOutbound, KindIstioResource} {
		for o := range s.List(k, group) {
			out = append(out, o)
		}
	}
	return out
}

// keysOfAll returns the index keys of several objects, some of which may be
// nil.
func (s *Set) keysOfAll(objects []*Object) map[string]Path {
	keys := map[string]Path{}
	for _, o := range objects {
		if o == nil {
			continue
		}
		for _, key := range s.keysOf(o) {
			keys[key] = o.Path
		}
	}
	return keys
}

// reindex replaces one set of index keys with another. Most edits change no
// key, and then the index is not even copied.
func (tx *txn) reindex(was, is map[string]Path) {
	for key := range was {
		if _, stays := is[key]; !stays {
			tx.index().Delete(key)
		}
	}
	for key, p := range is {
		if _, known := was[key]; !known {
			tx.index().Set(key, p)
		}
	}
}

// sortedKeys returns the keys of a map in order.
func sortedKeys[K ~string, V any](m map[K]V) []string {
	keys := make([]string, 0, len(m))
	for k := range maps.Keys(m) {
		keys = append(keys, string(k))
	}
	slices.Sort(keys)
	return keys
}

func itoa(n int) string { return strconv.Itoa(n) }
