package topology

import (
	"cmp"
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// ServerClusters returns the clusters that serve a service, in path order.
func ServerClusters(s *state.State, service *intent.Object) []intent.Path {
	return ClustersOfApp(s, service.Path.Group(), service.ServiceSpec().App)
}

// ServiceClusters returns the clusters that run a service or one of its clients, in path order.
func ServiceClusters(s *state.State, service *intent.Object) []intent.Path {
	lists := [][]intent.Path{ServerClusters(s, service)}
	for _, in := range IntentsOfService(s, service) {
		for client := range s.List(intent.KindClient, in.Path) {
			lists = append(lists, ClientClusters(s, client))
		}
	}
	return state.UniteClusters(lists...)
}

// ServicesWithSameName yields the other service intents with the same Kubernetes
// service name and namespace, in path order.
func ServicesWithSameName(s *state.State, service *intent.Object) iter.Seq[*intent.Object] {
	return otherServices(s, service, state.ByService, service.ServiceSpec().ServiceName)
}

// ServicesWithLabel yields the services in a namespace whose pod labels include a key=value pair.
func ServicesWithLabel(s *state.State, namespace, pair string) iter.Seq[*intent.Object] {
	return s.ObjectsAt(s.Lookup(state.ByPodLabel, namespace+"/"+pair))
}

// ServicesSelecting yields the services in a namespace whose policies apply to every pod with the given labels,
// in path order.
func ServicesSelecting(s *state.State, namespace, labels string) iter.Seq[*intent.Object] {
	return servicesSharingLabel(s, namespace, labels, func(o *intent.Object) bool { return intent.ContainsLabels(labels, s.PodLabels(o)) })
}

// ServicesWithCommonPods yields the other services in a service's namespace that select the same pods, a subset
// or a superset of them, in path order.
func ServicesWithCommonPods(s *state.State, service *intent.Object) iter.Seq[*intent.Object] {
	labels := s.PodLabels(service)
	return servicesSharingLabel(s, s.Namespace(service.Path), labels, func(o *intent.Object) bool {
		return o.Path != service.Path && intent.AreNestedLabels(labels, s.PodLabels(o))
	})
}

// servicesSharingLabel yields the matching services in a namespace that have any of the labels, in path order.
func servicesSharingLabel(s *state.State, namespace, labels string, matches func(*intent.Object) bool) iter.Seq[*intent.Object] {
	var found []*intent.Object
	for _, pair := range intent.LabelPairs(labels) {
		for o := range ServicesWithLabel(s, namespace, pair) {
			if matches(o) {
				found = append(found, o)
			}
		}
	}
	slices.SortFunc(found, func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) })
	return slices.Values(slices.Compact(found))
}

// ServicesWithSamePods yields the other services with the same namespace and pod labels, in path order.
func ServicesWithSamePods(s *state.State, service *intent.Object) iter.Seq[*intent.Object] {
	return otherServices(s, service, state.ByPodSelector, s.PodLabels(service))
}

// otherServices yields the other services that share an indexed value in a
// service's namespace.
func otherServices(s *state.State, service *intent.Object, class state.Index, value string) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for p := range s.Lookup(class, s.Namespace(service.Path)+"/"+value) {
			if p != service.Path && !yield(s.Get(p)) {
				return
			}
		}
	}
}

// IntentsOfService returns all intents that describe the same service as service, including service itself, in
// path order.
func IntentsOfService(s *state.State, service *intent.Object) []*intent.Object {
	out := []*intent.Object{service}
	for other := range ServicesWithSameName(s, service) {
		if intent.IsSameService(service, other) {
			out = append(out, other)
		}
	}
	slices.SortFunc(out, func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) })
	return out
}

// findSameServiceName finds the Kubernetes services of other groups or apps with the same name.
func (f *conflictFinder) findSameServiceName() {
	for other := range ServicesWithSameName(f.state, f.own) {
		if intent.IsSameService(f.own, other) {
			continue
		}
		check := func(v *field.Violations, cluster string) {
			v.In("serviceName").Add("service %s/%s on cluster %s is claimed by %s: intents that describe the same service must be in the same group and have the same app",
				f.state.Namespace(other.Path), other.ServiceSpec().ServiceName, cluster, document.Mention(other.Path))
		}
		if AreVersions(f.state, f.own, other) { // they may share the global name, which the clients' clusters receive too
			f.compareOn(ServiceClusters(f.state, f.own), ServiceClusters(f.state, other), ServicePart, other, check)
		} else {
			f.compare(ServicePart, other, check)
		}
	}
}
