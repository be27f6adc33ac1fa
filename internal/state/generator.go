package state

import (
	"iter"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// GeneratorResults yields all generators' results for a cluster, ordered by generator name.
func (s *State) GeneratorResults(cluster intent.Path) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for g := range s.List(intent.KindGenerator, "") {
			if r := s.Get(intent.GeneratorResultPath(g.Path, cluster)); r != nil && !yield(r) {
				return
			}
		}
	}
}

// precedes reports whether generator a takes precedence over generator b when both supply the same object.
func (s *State) precedes(a, b intent.Path) bool {
	first, second := s.Get(a).GeneratorSpec().Priority, s.Get(b).GeneratorSpec().Priority
	return first < second || (first == second && a < b)
}

// OwnerOf returns the intent or other generator that owns o, an object in a generator's result, on the result's
// cluster. It returns "" if the result's own generator may supply the object. The rules are the same as for
// Istio resources, except that a generator never blocks an intent.
func (s *State) OwnerOf(result *intent.Object, o *v1.KubernetesObject) intent.Path {
	namespace := o.Metadata.Namespace
	cluster := result.Path.ResultCluster()
	for other := range s.Lookup(ByIstioResource, o.Key(namespace)) {
		if s.Get(other).IstioResourceSpec().Clusters.Includes(s.Get(cluster)) {
			return other
		}
	}
	for _, host := range EntryHosts(o) {
		for other := range s.Lookup(ByHost, host) {
			return other
		}
		for other := range s.Lookup(ByExternalServiceHost, host) {
			if contains(s.ExternalServiceClusters(s.Get(other)), cluster) {
				return other
			}
		}
	}
	for _, host := range RuleHosts(o) {
		for other := range s.Lookup(ByHost, host) {
			return other
		}
	}
	for _, service := range s.servicesRoutedBy(o, namespace) {
		if s.hasRoutesIn(s.Get(service), namespace, cluster) {
			return service
		}
	}
	if isNamespaceSidecar(o) {
		if group := s.SidecarScopeGroup(namespace, cluster); group != nil {
			return group.Path
		}
	}
	for other := range s.GeneratorResults(cluster) {
		if s.HasGenerated(other.Path, o.Key(namespace)) && s.precedes(other.Path.Parent(), result.Path.Parent()) {
			return other.Path.Parent()
		}
	}
	return ""
}

// HasGenerated reports whether the generator result at p contains an object with the given [v1.KubernetesObject.Key].
func (s *State) HasGenerated(p intent.Path, key string) bool {
	track(s.reads, objectSpace, p)
	_, isIndexed := get(s.index, indexKey(ByGenerated, key, p))
	return isIndexed
}

// hasRoutesIn reports whether the service's routes apply to calls from namespace on cluster.
func (s *State) hasRoutesIn(service *intent.Object, namespace string, cluster intent.Path) bool {
	if !s.isRouted(service) {
		return false
	}
	namespaces, clusters := s.callers(service)
	return namespaces[namespace] && slices.Contains(clusters, cluster)
}

// addGeneratedKeys adds index keys for everything in a generator's result that an intent or another generator
// may own.
func addGeneratedKeys(r *v1.GeneratorResultSpec, add func(Index, string)) {
	for i := range r.Objects {
		o := &r.Objects[i].Resource
		namespace := o.Metadata.Namespace
		add(ByGenerated, o.Key(namespace))
		for _, host := range slices.Concat(EntryHosts(o), RuleHosts(o), routedHosts(o, namespace)) {
			if !strings.ContainsRune(host, 0) { // NUL separates the parts of a key
				add(ByGenerated, host)
			}
		}
		if isNamespaceSidecar(o) {
			add(ByGenerated, sidecarKey(namespace))
		}
	}
}

func sidecarKey(namespace string) string { return "sidecar/" + namespace }

// ResultsCompetingWith yields the generator results that contain something that o, an intent or another
// generator's result, may own.
func (s *State) ResultsCompetingWith(o *intent.Object) iter.Seq[intent.Path] {
	var keys []string
	switch spec := o.Spec.(type) {
	case *intent.IstioResourceSpec:
		keys = []string{s.istioResourceKey(o)}
	case *v1.ServiceSpec:
		host := s.Host(o)
		keys = []string{host, routedHost(host, ""), spec.ServiceName + "." + s.Namespace(o.Path) + ".svc"}
	case *v1.ExternalServiceSpec:
		keys = []string{spec.Host}
	case *intent.GroupSpec:
		keys = []string{sidecarKey(spec.Namespace)}
	}
	return func(yield func(intent.Path) bool) {
		for _, key := range keys {
			for p := range s.Lookup(ByGenerated, key) {
				if !yield(p) {
					return
				}
			}
		}
		if o.Kind() == intent.KindGeneratorResult {
			for other := range s.GeneratorResults(o.Path.ResultCluster()) {
				if other.Path != o.Path && !yield(other.Path) {
					return
				}
			}
		}
	}
}
