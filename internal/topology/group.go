package topology

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
)

// GroupsInNamespace returns the groups in namespace whose apps run on cluster, in path order.
func GroupsInNamespace(s *state.State, namespace string, cluster intent.Path) []*intent.Object {
	c := s.Get(cluster)
	if c == nil {
		return nil
	}
	paths := slices.Collect(s.Lookup(state.ByNamespace, namespace+string(cluster)))
	for p := range s.Lookup(state.ByNamespace, namespace) {
		if choosesByLabel(s.Get(p), c) {
			paths = append(paths, p)
		}
	}
	slices.Sort(paths)
	var out []*intent.Object
	for _, p := range slices.Compact(paths) {
		out = append(out, s.Get(p))
	}
	return out
}

// NamespaceOwner returns the group that owns the Namespace object, which is the first of
// [GroupsInNamespace], or "". It avoids listing the other groups, because it is called once for each of
// them.
func NamespaceOwner(s *state.State, namespace string, cluster intent.Path) (owner intent.Path) {
	c := s.Get(cluster)
	if c == nil {
		return ""
	}
	for owner = range s.Lookup(state.ByNamespace, namespace+string(cluster)) {
		break
	}
	for p := range s.Lookup(state.ByNamespace, namespace) {
		if owner != "" && p >= owner {
			break
		}
		if choosesByLabel(s.Get(p), c) {
			return p
		}
	}
	return owner
}

// GroupsWithNamespace yields each group in namespace that selects any cluster, without duplicates.
func GroupsWithNamespace(s *state.State, namespace string) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		seen := map[intent.Path]bool{}
		bySelector, byName := s.Lookup(state.ByNamespace, namespace), s.LookupPrefix(state.ByNamespace, namespace+"/")
		for _, paths := range []iter.Seq[intent.Path]{bySelector, byName} {
			for p := range paths {
				if !seen[p] && !yield(s.Get(p)) {
					return
				}
				seen[p] = true
			}
		}
	}
}

// SidecarScopeGroups yields the groups in namespace that set sidecarScope, in path order.
func SidecarScopeGroups(s *state.State, namespace string) iter.Seq[*intent.Object] {
	return s.ObjectsAt(s.Lookup(state.BySidecarScope, namespace))
}

// HasSidecarScope reports whether any group in namespace sets sidecarScope.
func HasSidecarScope(s *state.State, namespace string) bool {
	return s.Has(state.BySidecarScope, namespace)
}

// UsesSidecarScope reports whether any group sets sidecarScope.
func UsesSidecarScope(s *state.State) bool {
	for range s.LookupPrefix(state.BySidecarScope, "") {
		return true
	}
	return false
}

// ScopedNamespacesOf returns the namespaces in which a project's groups set sidecarScope, in sorted order.
func ScopedNamespacesOf(s *state.State, project intent.Path) (namespaces []string) {
	for group := range s.List(intent.KindGroup, project) {
		if spec := group.GroupSpec(); spec.SidecarScope {
			namespaces = append(namespaces, spec.Namespace)
		}
	}
	return sorted.Unique(namespaces)
}

// SidecarScopeGroup returns the group for which the namespace's Sidecar on cluster is generated, or nil. It is
// the first group that sets sidecarScope and has not lost it to a conflict.
func SidecarScopeGroup(s *state.State, namespace string, cluster intent.Path) *intent.Object {
	if !HasSidecarScope(s, namespace) {
		return nil
	}
	for _, g := range GroupsInNamespace(s, namespace, cluster) {
		if g.GroupSpec().SidecarScope && !IsLeftOut(s, g, SidecarScopePart, cluster) {
			return g
		}
	}
	return nil
}
