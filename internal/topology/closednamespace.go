package topology

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// GroupsClosing yields the groups in namespace that set `undeclared: deny`, in path order.
func GroupsClosing(s *state.State, namespace string) iter.Seq[*intent.Object] {
	return s.ObjectsAt(s.Lookup(state.ByClosedNamespace, namespace))
}

// MayBeClosed reports whether any group in namespace sets `undeclared: deny`.
func MayBeClosed(s *state.State, namespace string) bool {
	return s.Has(state.ByClosedNamespace, namespace)
}

// ClosedNamespaces returns the namespaces for which [MayBeClosed] is true.
func ClosedNamespaces(s *state.State) (namespaces []string) {
	for group := range s.Lookup(state.ByClosedNamespace, "") {
		namespaces = append(namespaces, s.Namespace(group))
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// ServicesInNamespace yields the services of all groups in namespace, in the order of their Kubernetes names.
func ServicesInNamespace(s *state.State, namespace string) iter.Seq[*intent.Object] {
	return s.ObjectsAt(s.LookupPrefix(state.ByService, namespace+"/"))
}
