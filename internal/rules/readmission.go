package rules

import (
	"cmp"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// Readmissions returns the revocations from outside an apply set that the changes from old to next may undo, in path
// order. It considers the records of all sets, because a document may have moved. See docs/design/apply-sets.md.
func Readmissions(old, next *state.State, changes []state.Change) (undone []state.Revocation) {
	var sets []*state.ApplySet
	for set := range old.ApplySets("") {
		if len(set.Revoked) > 0 {
			sets = append(sets, set)
		}
	}
	for _, p := range grantsOf(changes) {
		for _, set := range sets {
			if revocation, ok := set.RevocationOf(p); ok && mayGrantAccess(old, next, p) {
				undone = append(undone, revocation)
				break
			}
		}
	}
	return undone
}

// revocationsBySet returns the access that the changes from old to next take away from the documents of each apply
// set.
func revocationsBySet(old, next *state.State, changes []state.Change) map[string][]intent.Path {
	formerSets := map[intent.Path]string{} // a document loses its label if it is applied without its set
	for set := range old.ApplySets("") {
		for _, d := range set.Drifted {
			formerSets[d.Path] = set.Name
		}
	}

	revoked := map[string][]intent.Path{}
	for _, p := range grantsOf(changes) {
		set := cmp.Or(old.Stored(p.Document()).ApplySet(), formerSets[p.Document()])
		isDeletedWithService := p.IsEntry() && next.Stored(p.Document()) == nil
		if set != "" && !isDeletedWithService && mayGrantAccess(next, old, p) {
			revoked[set] = append(revoked[set], p)
		}
	}
	if len(revoked) == 0 {
		return nil
	}
	return revoked
}

// grantsOf returns the changed clients and documents, in path order.
func grantsOf(changes []state.Change) (paths []intent.Path) {
	for _, c := range changes {
		if p := cmp.Or(clientOf(c.Path), c.Path); slices.Contains(intent.Kinds, p.Kind()) && p.Kind() != intent.KindRoute {
			paths = append(paths, p)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// mayGrantAccess reports whether the client or document at p may allow something in next that it doesn't allow in old.
// It compares what clients may call. For other fields that control access, any difference counts.
func mayGrantAccess(old, next *state.State, p intent.Path) bool {
	if p.Kind() == intent.KindClient {
		return !allowsNoMore(old, p, next, p)
	}
	was, is := old.Get(p), next.Get(p)
	if was == nil || is == nil {
		return is != nil
	}
	if p.Kind() == intent.KindGroup && widensGroupClients(was, is) {
		return true
	}
	return !intent.IsSameEncoded(accessFields(was), accessFields(is))
}

// accessFields returns the fields of a document that control access, other than its clients.
func accessFields(o *intent.Object) any {
	switch s := o.Spec.(type) {
	case *v1.ServiceSpec:
		return []any{s.AllPorts(), s.OpenPorts, s.ExternalSupport, s.External, s.Scope, s.Authorization, s.Peers, s.JWT, s.TLSMode()}
	case *intent.GroupSpec:
		return []any{s.Placements, s.ServiceAccounts}
	case *v1.ClusterSpec:
		labels := map[string]string{} // placements select them
		maps.Copy(labels, o.Metadata.Labels)
		delete(labels, intent.SetLabel)
		return []any{labels, s.AllowUnauthenticated}
	}
	return o.Spec
}
