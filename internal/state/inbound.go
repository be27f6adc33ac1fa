package state

import (
	"cmp"
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// Host returns the global name of an inbound: the one that its spec gives, or
// the default, which consists of its service, its group's namespace and the
// store's suffix.
func (s *Set) Host(inbound *intent.Object) string {
	spec := inbound.Spec.(*intent.InboundSpec)
	if spec.GlobalName != "" {
		return spec.GlobalName
	}
	return spec.ServiceName + "." + s.Namespace(inbound.Path) + "." + s.settings.HostSuffix
}

// ServerClusters returns the clusters that serve an inbound, in path order.
func (s *Set) ServerClusters(inbound *intent.Object) []intent.Path {
	return s.ClustersOfApp(inbound.Path.Group(), inbound.Spec.(*intent.InboundSpec).App)
}

// InboundsWithSameService yields the other inbounds with the same Kubernetes
// service name and namespace, in path order.
func (s *Set) InboundsWithSameService(inbound *intent.Object) iter.Seq[*intent.Object] {
	return s.otherInbounds(inbound, ByService, inbound.Spec.(*intent.InboundSpec).ServiceName)
}

// InboundsSelecting yields the inbounds in a namespace that have an appLabel.
func (s *Set) InboundsSelecting(namespace, appLabel string) iter.Seq[*intent.Object] {
	return s.objectsAt(s.Lookup(ByPodLabel, namespace+"/"+appLabel))
}

// InboundsWithSamePods yields the other inbounds that select the same pods, by
// namespace and label, in path order.
func (s *Set) InboundsWithSamePods(inbound *intent.Object) iter.Seq[*intent.Object] {
	return s.otherInbounds(inbound, ByPodLabel, inbound.Spec.(*intent.InboundSpec).AppLabel)
}

// otherInbounds yields the other inbounds that share an indexed value in an
// inbound's namespace.
func (s *Set) otherInbounds(inbound *intent.Object, class Index, value string) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for p := range s.Lookup(class, s.Namespace(inbound.Path)+"/"+value) {
			if p != inbound.Path && !yield(s.Get(p)) {
				return
			}
		}
	}
}

// InboundsOfService returns the inbounds that describe the same service as the given
// one, and that one itself, in path order.
func (s *Set) InboundsOfService(inbound *intent.Object) []*intent.Object {
	out := []*intent.Object{inbound}
	for other := range s.InboundsWithSameService(inbound) {
		if intent.IsSameService(inbound, other) {
			out = append(out, other)
		}
	}
	slices.SortFunc(out, func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) })
	return out
}

// findSameServiceName finds the Kubernetes services of other groups or apps with the same name.
func (f *conflictFinder) findSameServiceName() {
	for other := range f.set.InboundsWithSameService(f.own) {
		if intent.IsSameService(f.own, other) {
			continue
		}
		f.compare(ServicePart, other, func(v *field.Violations, cluster string) {
			v.In("serviceName").Add("service %s/%s on cluster %s is claimed by %s: intents that describe one service are in one group and have the same app",
				f.set.Namespace(other.Path), other.Spec.(*intent.InboundSpec).ServiceName, cluster, other.Path)
		})
	}
}
