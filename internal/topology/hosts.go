package topology

import (
	"iter"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// servicesRoutedBy returns the services whose calls a VirtualService in namespace may route, or nil for other
// kinds.
func servicesRoutedBy(s *state.State, o *v1.KubernetesObject, namespace string) []intent.Path {
	var out []intent.Path
	hasServiceName := false
	for _, host := range state.RoutedHosts(o, namespace) {
		out = slices.AppendSeq(out, s.Lookup(state.ByHost, host))
		if name, rest, _ := strings.Cut(strings.TrimSuffix(host, ".svc"), "."); strings.HasSuffix(host, ".svc") {
			out = slices.AppendSeq(out, s.Lookup(state.ByService, rest+"/"+name))
			hasServiceName = true
		}
	}
	if hasServiceName { // a global name may also be a Kubernetes name with any cluster's domain
		for _, h := range state.SpecHosts(o) {
			out = slices.AppendSeq(out, s.Lookup(state.ByHost, h))
		}
	}
	return out
}

// ServicesRoutedBy returns the services whose calls an Istio resource may route.
func ServicesRoutedBy(s *state.State, resource *intent.Object) []intent.Path {
	return servicesRoutedBy(s, &resource.IstioResourceSpec().Resource, s.ResourceNamespace(resource))
}

// VirtualServicesOf yields the Istio resources that route calls to the service described by in, each with the
// host that it names.
func VirtualServicesOf(s *state.State, in *intent.Object) iter.Seq2[*intent.Object, string] {
	return func(yield func(*intent.Object, string) bool) {
		if s.Len(intent.KindIstioResource) == 0 {
			return
		}
		service := in.ServiceSpec().ServiceName + "." + s.Namespace(in.Path) + ".svc"
		for _, host := range []string{state.RoutedHost(s.Host(in), ""), service} {
			for resource := range s.Lookup(state.ByRouteHost, host) {
				if !yield(s.Get(resource), host) {
					return
				}
			}
		}
	}
}

// HasVirtualService reports whether an Istio resource on cluster, in any of namespaces, routes calls to the
// service described by in.
func HasVirtualService(s *state.State, in, cluster *intent.Object, namespaces []string) bool {
	for o := range VirtualServicesOf(s, in) {
		isDelivered := o.IstioResourceSpec().Clusters.Includes(cluster) && !IsLeftOut(s, o, WholeIntent, cluster.Path)
		if isDelivered && slices.Contains(namespaces, s.ResourceNamespace(o)) {
			return true
		}
	}
	return false
}

// ResourcesNaming returns the Istio resources that may define host or route to it.
func ResourcesNaming(s *state.State, host string) []*intent.Object {
	out := slices.Collect(s.ObjectsAt(s.Lookup(state.ByNamedHost, state.RoutedHost(host, ""))))
	return slices.AppendSeq(out, s.ObjectsAt(s.Lookup(state.ByNamedHost, state.AnyHost)))
}

// RelatedByHost returns the services, external services and Istio resources that may name one of the same hosts
// as the intent o. The result may contain duplicates. ok is false if there are more than most results, or if
// the effect of o is not limited to specific hosts.
func RelatedByHost(s *state.State, o *intent.Object, most int) (related []intent.Path, ok bool) {
	hosts := s.NamedHosts(o)
	if len(hosts) == 0 || hosts[0] == state.AnyHost {
		return nil, false
	}
	lookups := []iter.Seq[intent.Path]{
		s.Lookup(state.ByNamedHost, state.AnyHost),
		s.LookupPrefix(state.ByExternalServiceHost, "*"),
		s.LookupPrefix(state.ByExternal, "*"),
	}
	for _, host := range hosts {
		lookups = append(lookups, s.Lookup(state.ByNamedHost, host))
		for _, class := range []state.Index{state.ByHost, state.ByExternal, state.ByExternalServiceHost} {
			lookups = append(lookups, s.LookupPrefix(class, host)) // routedHost strips the cluster domain
		}
		if words := strings.Split(host, "."); len(words) > 1 {
			lookups = append(lookups, s.Lookup(state.ByService, words[1]+"/"+words[0]))
		}
	}
	for _, paths := range lookups {
		for p := range paths {
			related = append(related, p)
			if len(related) > most {
				return nil, false
			}
		}
	}
	return related, true
}
