package topology

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
)

// GeneratorResults yields all generators' results for a cluster, ordered by generator name.
func GeneratorResults(s *state.State, cluster intent.Path) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for g := range s.List(intent.KindGenerator, "") {
			if r := s.Get(intent.GeneratorResultPath(g.Path, cluster)); r != nil && !yield(r) {
				return
			}
		}
	}
}

// precedes reports whether generator a takes precedence over generator b when both supply the same object.
func precedes(s *state.State, a, b intent.Path) bool {
	first, second := s.Get(a).GeneratorSpec().Priority, s.Get(b).GeneratorSpec().Priority
	return first < second || (first == second && a < b)
}

// OwnerOf returns the intent or other generator that owns o, an object in a generator's result, on the result's
// cluster. It returns "" if the result's own generator may supply the object. The rules are the same as for
// Istio resources, except that a generator never blocks an intent.
func OwnerOf(s *state.State, result *intent.Object, o *v1.KubernetesObject) intent.Path {
	namespace := o.Metadata.Namespace
	cluster := result.Path.ResultCluster()
	for other := range s.Lookup(state.ByIstioResource, o.Key(namespace)) {
		if s.Get(other).IstioResourceSpec().Clusters.Includes(s.Get(cluster)) {
			return other
		}
	}
	for _, host := range state.EntryHosts(o) {
		for other := range s.Lookup(state.ByHost, host) {
			return other
		}
		for other := range s.Lookup(state.ByExternalServiceHost, host) {
			if sorted.Contains(ExternalServiceClusters(s, s.Get(other)), cluster) {
				return other
			}
		}
	}
	for _, host := range state.RuleHosts(o) {
		for other := range s.Lookup(state.ByHost, host) {
			return other
		}
	}
	for _, service := range servicesRoutedBy(s, o, namespace) {
		if hasRoutesIn(s, s.Get(service), namespace, cluster) {
			return service
		}
	}
	if state.IsNamespaceSidecar(o) {
		if group := SidecarScopeGroup(s, namespace, cluster); group != nil {
			return group.Path
		}
	}
	for other := range GeneratorResults(s, cluster) {
		if s.HasGenerated(other.Path, o.Key(namespace)) && precedes(s, other.Path.Parent(), result.Path.Parent()) {
			return other.Path.Parent()
		}
	}
	return ""
}

// hasRoutesIn reports whether the service's routes apply to calls from namespace on cluster.
func hasRoutesIn(s *state.State, service *intent.Object, namespace string, cluster intent.Path) bool {
	if !isRouted(s, service) {
		return false
	}
	namespaces, clusters := callers(s, service)
	return namespaces[namespace] && slices.Contains(clusters, cluster)
}

// ResultsCompetingWith yields the generator results that contain something that o, an intent or another
// generator's result, may own.
func ResultsCompetingWith(s *state.State, o *intent.Object) iter.Seq[intent.Path] {
	var keys []string
	switch spec := o.Spec.(type) {
	case *intent.IstioResourceSpec:
		keys = []string{s.IstioResourceKey(o)}
	case *v1.ServiceSpec:
		host := s.Host(o)
		keys = []string{host, state.RoutedHost(host, ""), spec.ServiceName + "." + s.Namespace(o.Path) + ".svc"}
	case *v1.ExternalServiceSpec:
		keys = []string{spec.Host}
	case *intent.GroupSpec:
		keys = []string{state.SidecarKey(spec.Namespace)}
	}
	return func(yield func(intent.Path) bool) {
		for _, key := range keys {
			for p := range s.Lookup(state.ByGenerated, key) {
				if !yield(p) {
					return
				}
			}
		}
		if o.Kind() == intent.KindGeneratorResult {
			for other := range GeneratorResults(s, o.Path.ResultCluster()) {
				if other.Path != o.Path && !yield(other.Path) {
					return
				}
			}
		}
	}
}
