package state

import (
	"cmp"
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// Host returns a service's global name: spec.globalName if it is set, and otherwise SERVICE.NAMESPACE.SUFFIX,
// where SUFFIX is the store's host suffix.
func (s *State) Host(service *intent.Object) string {
	spec := service.ServiceSpec()
	if spec.GlobalName != "" {
		return spec.GlobalName
	}
	return spec.ServiceName + "." + s.Namespace(service.Path) + "." + s.settings.HostSuffix
}

// ServerClusters returns the clusters that serve a service, in path order.
func (s *State) ServerClusters(service *intent.Object) []intent.Path {
	return s.ClustersOfApp(service.Path.Group(), service.ServiceSpec().App)
}

// ServiceClusters returns the clusters that run a service or one of its clients, in path order.
func (s *State) ServiceClusters(service *intent.Object) []intent.Path {
	lists := [][]intent.Path{s.ServerClusters(service)}
	for _, in := range s.IntentsOfService(service) {
		for client := range s.List(intent.KindClient, in.Path) {
			lists = append(lists, s.ClientClusters(client))
		}
	}
	return UniteClusters(lists...)
}

// ServicesWithSameName yields the other service intents with the same Kubernetes
// service name and namespace, in path order.
func (s *State) ServicesWithSameName(service *intent.Object) iter.Seq[*intent.Object] {
	return s.otherServices(service, ByService, service.ServiceSpec().ServiceName)
}

// ServicesWithLabel yields the services in a namespace whose pod labels include a key=value pair.
func (s *State) ServicesWithLabel(namespace, pair string) iter.Seq[*intent.Object] {
	return s.objectsAt(s.Lookup(ByPodLabel, namespace+"/"+pair))
}

// ServicesSelecting yields the services in a namespace whose policies apply to every pod with the given labels,
// in path order.
func (s *State) ServicesSelecting(namespace, labels string) iter.Seq[*intent.Object] {
	return s.servicesSharingLabel(namespace, labels, func(o *intent.Object) bool { return intent.ContainsLabels(labels, s.PodLabels(o)) })
}

// ServicesWithCommonPods yields the other services in a service's namespace that select the same pods, a subset
// or a superset of them, in path order.
func (s *State) ServicesWithCommonPods(service *intent.Object) iter.Seq[*intent.Object] {
	labels := s.PodLabels(service)
	return s.servicesSharingLabel(s.Namespace(service.Path), labels, func(o *intent.Object) bool {
		return o.Path != service.Path && intent.AreNestedLabels(labels, s.PodLabels(o))
	})
}

// servicesSharingLabel yields the matching services in a namespace that have any of the labels, in path order.
func (s *State) servicesSharingLabel(namespace, labels string, matches func(*intent.Object) bool) iter.Seq[*intent.Object] {
	var found []*intent.Object
	for _, pair := range intent.LabelPairs(labels) {
		for o := range s.ServicesWithLabel(namespace, pair) {
			if matches(o) {
				found = append(found, o)
			}
		}
	}
	slices.SortFunc(found, func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) })
	return slices.Values(slices.Compact(found))
}

// ServicesWithSamePods yields the other services with the same namespace and pod labels, in path order.
func (s *State) ServicesWithSamePods(service *intent.Object) iter.Seq[*intent.Object] {
	return s.otherServices(service, ByPodSelector, s.PodLabels(service))
}

// otherServices yields the other services that share an indexed value in a
// service's namespace.
func (s *State) otherServices(service *intent.Object, class Index, value string) iter.Seq[*intent.Object] {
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
func (s *State) IntentsOfService(service *intent.Object) []*intent.Object {
	out := []*intent.Object{service}
	for other := range s.ServicesWithSameName(service) {
		if intent.IsSameService(service, other) {
			out = append(out, other)
		}
	}
	slices.SortFunc(out, func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) })
	return out
}

// findSameServiceName finds the Kubernetes services of other groups or apps with the same name.
func (f *conflictFinder) findSameServiceName() {
	for other := range f.state.ServicesWithSameName(f.own) {
		if intent.IsSameService(f.own, other) {
			continue
		}
		check := func(v *field.Violations, cluster string) {
			v.In("serviceName").Add("service %s/%s on cluster %s is claimed by %s: intents that describe the same service must be in the same group and have the same app",
				f.state.Namespace(other.Path), other.ServiceSpec().ServiceName, cluster, document.Mention(other.Path))
		}
		if f.state.AreVersions(f.own, other) { // they may share the global name, which the clients' clusters receive too
			f.compareOn(f.state.ServiceClusters(f.own), f.state.ServiceClusters(other), ServicePart, other, check)
		} else {
			f.compare(ServicePart, other, check)
		}
	}
}

// GatewayHost returns the host that callers use to request a service from an east-west gateway. It is the
// Kubernetes name in the default cluster domain, because a caller sends the same server name (SNI) to the
// gateways of all clusters.
func (s *State) GatewayHost(service *intent.Object) string {
	return service.ServiceSpec().ServiceName + "." + s.Namespace(service.Path) + ".svc.cluster.local"
}
