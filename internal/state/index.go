package state

import (
	"iter"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// An indexClass is one kind of question that the index answers. The index is a
// single tree with keys of the form "class NUL value NUL path". It is computed
// from the objects by keysOf and not stored.
type indexClass string

const (
	byHost            indexClass = "host"         // global host → inbound
	byService         indexClass = "service"      // namespace/service → inbound
	byPodLabel        indexClass = "pods"         // namespace/appLabel → inbound
	byVIP             indexClass = "vip"          // address → host, or the rollout that has reserved it
	byIstioResource   indexClass = "resource"     // group/Kind/namespace/name → Istio resource
	byOutbound        indexClass = "outbound"     // namespace/host → outbound
	byOutboundHost    indexClass = "outhost"      // outside host → outbound
	byOutboundService indexClass = "outname"      // namespace/service, if the outside host is a Kubernetes name → outbound
	byOutboundAddress indexClass = "outaddress"   // namespace/address/port, if calls are recognized by them → outbound
	byOutboundVIP     indexClass = "outvip"       // outside host that needs virtual addresses → outbound
	byEntryHost       indexClass = "entryhost"    // host of a ServiceEntry → Istio resource
	byAuthority       indexClass = "authority"    // name at which an istiod connects → cluster
	byLabel           indexClass = "label"        // key=value → cluster, unless it is quarantined
	byCluster         indexClass = "cluster"      // cluster → group or Istio resource that names it
	bySelecting       indexClass = "selecting"    // "" → group or Istio resource with a selector
	byClientGroup     indexClass = "clientgroup"  // group → client of another group's service
	byEntryAddress    indexClass = "entryaddress" // address of a ServiceEntry → Istio resource
	byRuleHost        indexClass = "rulehost"     // see ruleHosts → Istio resource

	byRoutedCluster   indexClass = "routedcluster" // cluster → routing rule that names it
	byMirror          indexClass = "mirror"        // inbound → routing rule that mirrors calls to it
	byRouteHost       indexClass = "routehost"     // host that a VirtualService routes → Istio resource
	byNamedHost       indexClass = "namedhost"     // see namedHosts → Istio resource
	byExternal        indexClass = "external"      // external name → inbound
	byExternalDomain  indexClass = "externalzone"  // see domainsAbove → inbound
	byExternalPort    indexClass = "externalport"  // exposed plain TCP port → inbound
	byCertificate     indexClass = "certificate"   // see certificateKey → inbound
	byNamespace       indexClass = "namespace"     // namespace and cluster, or "" for a selector → group with that namespace
	byLogicalCloud    indexClass = "cloud"         // logical cloud → group that names it
	bySidecarScope    indexClass = "scope"         // namespace → group that asks for its sidecarScope
	bySubject         indexClass = "subject"       // user or group → role binding
	byEdge            indexClass = "edge"          // cluster and subject → binding of the role edge
	byGenerated       indexClass = "generated"     // name or host of a generated object → generator result
	byClientNamespace indexClass = "clientns"      // namespace and group → client of an app of the group that names the namespace
	byDataPlane       indexClass = "dataplane"     // "" → cluster or group that names a data plane
	byInstanceHost    indexClass = "instancehost"  // see hostOfInstance → inbound, outbound or ServiceEntry
	byScopeLabel      indexClass = "scopelabel"    // key of a label → inbound with that scope
	byKeySet          indexClass = "keyset"        // jwksUri → inbound
	byActiveRollout   indexClass = "rollout"       // "" → rollout that has not ended
	byRolloutGroup    indexClass = "rolloutgroup"  // group or cluster → active rollout that writes there
	byRolloutShare    indexClass = "rolloutshare"  // see shareKeys → rollout

	byRetainedPods   indexClass = "retainedpods"   // see [intent.AppPods.Key] → retention
	byRetainedHost   indexClass = "retainedhost"   // former global host → retention
	byRetainedServer indexClass = "retainedserver" // each of its servers, and "" if it has any → retention
)

func indexKey(c indexClass, value string, p intent.Path) string {
	return string(c) + "\x00" + value + "\x00" + string(p)
}

// lookup yields the paths that the index has for a class and value, in path
// order.
func (s *Set) lookup(c indexClass, value string) iter.Seq[intent.Path] {
	return s.lookupPrefix(c, value+"\x00")
}

// lookupPrefix yields the paths of all values of a class that have a prefix.
func (s *Set) lookupPrefix(c indexClass, prefix string) iter.Seq[intent.Path] {
	return func(yield func(intent.Path) bool) { s.scanIndex(string(c)+"\x00"+prefix, yield) }
}

//go:noinline
func (s *Set) scanIndex(prefix string, yield func(intent.Path) bool) {
	openPrefix(s.index, prefix).Ascend(prefix, func(key string, p intent.Path) bool {
		return strings.HasPrefix(key, prefix) && yield(p)
	})
}

// objectsAt yields the objects at some paths.
func (s *Set) objectsAt(paths iter.Seq[intent.Path]) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for p := range paths {
			if !yield(s.Get(p)) {
				return
			}
		}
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
func (s *Set) keysOf(o *intent.Object) []string {
	var keys []string
	add := func(c indexClass, value string) { keys = append(keys, indexKey(c, value, o.Path)) }
	switch spec := o.Spec.(type) {
	case *intent.ClusterSpec:
		for _, a := range spec.Authorities {
			add(byAuthority, a)
		}
		for k, v := range o.Metadata.Labels {
			if !o.IsQuarantined() {
				add(byLabel, k+"="+v)
			}
		}
	case *intent.GroupSpec:
		if cloud := logicalCloudOf(o); cloud != "" {
			add(byLogicalCloud, string(cloud))
		}
		if spec.SidecarScope {
			add(bySidecarScope, spec.Namespace)
		}
	case *intent.InboundSpec:
		s.addInboundKeys(o, spec, add)
	case *intent.ClientSpec:
		if spec.Group != nil {
			add(byClientGroup, string(spec.Group.Path()))
		}
		for _, ns := range spec.Namespaces {
			add(byClientNamespace, ns+string(intent.ClientGroup(o)))
		}
	case *intent.OutboundSpec:
		addOutboundKeys(s.Namespace(o.Path), spec, add)
	case *intent.IstioResourceSpec:
		s.addResourceKeys(o, spec, add)
	case *intent.GeneratorResultSpec:
		addGeneratedKeys(spec, add)
	case *intent.RolloutSpec:
		addRolloutKeys(spec, add)
	case *intent.RetentionSpec:
		addRetentionKeys(spec, add)
	case *intent.RoleBindingSpec:
		for _, subject := range spec.Subjects {
			add(bySubject, subjectKey(subject))
			if spec.Role == intent.Edge {
				add(byEdge, spec.Cluster+"/"+subjectKey(subject))
			}
		}
	case *intent.RoutingRuleSpec:
		for _, split := range spec.Split {
			if split.Cluster != "" {
				add(byRoutedCluster, string(intent.ParseClusterName(split.Cluster)))
			}
		}
		if other := spec.MirrorTarget(o.Path); other != "" {
			add(byMirror, string(other))
		}
	}
	if hasAmbientFields(o) {
		add(byDataPlane, "")
	}
	addClusterKeys(o, add)
	return keys
}

func (s *Set) addInboundKeys(o *intent.Object, spec *intent.InboundSpec, add func(indexClass, string)) {
	add(byHost, s.Host(o))
	add(byInstanceHost, hostOfInstance(s.Host(o)))
	add(byService, s.Namespace(o.Path)+"/"+spec.ServiceName)
	add(byPodLabel, s.Namespace(o.Path)+"/"+spec.AppLabel)
	if key := spec.Scope.Label(); key != "" {
		add(byScopeLabel, key)
	}
	if host := s.ExternalHost(o); host != "" {
		add(byExternal, host)
		for _, domain := range domainsAbove(host) {
			add(byExternalDomain, domain)
		}
	}
	for _, rule := range spec.JWT {
		if rule.HasKeySet() {
			add(byKeySet, rule.JWKSURI)
		}
	}
	if key := certificateKey(spec); key != "" {
		add(byCertificate, key)
	}
	exposures, _ := spec.Exposures()
	for _, e := range exposures {
		if e.IngressPort == intent.IngressServicePort {
			add(byExternalPort, strconv.Itoa(e.Port.Port))
		}
	}
}

func (s *Set) addResourceKeys(o *intent.Object, spec *intent.IstioResourceSpec, add func(indexClass, string)) {
	add(byIstioResource, s.istioResourceKey(o))
	for _, h := range s.namedHosts(o) {
		add(byNamedHost, h)
	}
	for _, h := range entryHosts(&spec.Resource) {
		if field.CheckHost(strings.TrimPrefix(h, "*.")) == "" {
			add(byEntryHost, h)
			add(byInstanceHost, hostOfInstance(h))
		}
	}
	for _, h := range ruleHosts(&spec.Resource) {
		add(byRuleHost, h)
	}
	for _, address := range entryAddresses(&spec.Resource) {
		if prefix, ok := prefixOf(address); ok {
			add(byEntryAddress, prefix.String())
		}
	}
	for _, h := range routedHosts(&spec.Resource, s.ResourceNamespace(o)) {
		if !strings.ContainsRune(h, 0) { // NUL separates the parts of a key
			add(byRouteHost, h)
		}
	}
}

// addClusterKeys adds the keys of the clusters that an object chooses.
func addClusterKeys(o *intent.Object, add func(indexClass, string)) {
	group, isGroup := o.Spec.(*intent.GroupSpec)
	for _, c := range clusterChoices(o) {
		for _, r := range c.Clusters {
			if r.ClusterLabel != "" {
				continue
			}
			add(byCluster, string(r.Path()))
			if isGroup {
				add(byNamespace, group.Namespace+string(r.Path()))
			}
		}
		if c.SelectsByLabel() {
			add(bySelecting, "")
			if isGroup {
				add(byNamespace, group.Namespace)
			}
		}
	}
}

// namespacedObjects returns the objects of a group whose index keys contain its
// namespace.
func (s *Set) namespacedObjects(group intent.Path) []*intent.Object {
	var out []*intent.Object
	for _, k := range []intent.Kind{intent.KindInbound, intent.KindOutbound, intent.KindIstioResource} {
		for o := range s.List(k, group) {
			out = append(out, o)
		}
	}
	return out
}

// keysOfAll returns the index keys of several objects, some of which may be
// nil.
func (s *Set) keysOfAll(objects []*intent.Object) map[string]intent.Path {
	keys := map[string]intent.Path{}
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
func (tx *txn) reindex(was, is map[string]intent.Path) {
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
