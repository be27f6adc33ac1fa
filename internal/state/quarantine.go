package state

import "github.com/meshwright/meshwright/api/intent"

// A quarantined or retired cluster ("shut out" in identifiers) keeps its cluster record, but the store
// otherwise treats it as absent. No selector matches it, so it receives no objects and does not appear in other
// clusters' objects, and its role bindings have no effect. Both states are metadata that only the Quarantine
// command clears, so no applied file, rollback or rollout can undo them.

// IsShutOut reports whether a cluster exists, and is quarantined or retired.
func (s *State) IsShutOut(cluster intent.Path) bool { return s.Get(cluster).IsShutOut() }

// ChangesShutOut reports whether the change quarantines, retires or releases a cluster that stays registered.
func (c Change) ChangesShutOut() bool {
	return c.Old != nil && c.New != nil && c.Old.IsShutOut() != c.New.IsShutOut()
}

// CheckNotShutOut returns an [intent.Error] if a cluster is quarantined or retired.
func (s *State) CheckNotShutOut(cluster intent.Path) error {
	if !s.IsShutOut(cluster) {
		return nil
	}
	return intent.Errorf(intent.Conflict, "cluster %s is %s: an admin can release it with `meshwright cluster release %[1]s`",
		cluster.ShortClusterName(), s.Get(cluster).ShutOutReason())
}

// ShutOutRevision returns the last revision that wrote a quarantined or retired cluster, or the former trust domain of
// such a cluster. It returns 0 if there are none.
func (s *State) ShutOutRevision() intent.Revision {
	if !s.Has(ByShutOut, "") {
		return 0
	}
	type key struct{}
	return SummarizeFleet(s, key{}, func() (last intent.Revision) {
		for o := range s.ObjectsAt(s.Lookup(ByShutOut, "")) {
			last = max(last, o.Revision())
		}
		return last
	})
}
