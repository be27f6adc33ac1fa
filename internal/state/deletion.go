package state

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// deletedEntries returns the entries that changes remove, keyed by service.
func deletedEntries(changes []Change) map[intent.Path][]intent.Path {
	deleted := map[intent.Path][]intent.Path{}
	for _, c := range changes {
		if c.New == nil && c.Path.IsEntry() {
			deleted[c.Path.Service()] = append(deleted[c.Path.Service()], c.Path)
		}
	}
	return deleted
}

// LastDeletion returns the entry that deleted the intent or project at p, or nil if the history has none.
// No object may currently exist at p.
func (s *State) LastDeletion(p intent.Path) *HistoryEntry {
	isIntent := func(other intent.Path) bool {
		return other == p || (other.Kind() == intent.KindGroup && other.IsWithin(p))
	}
	for e := range s.History() {
		if e.Effect == intent.Deleted && isIntent(e.Path) {
			return e
		}
		if e.Path == p.Service() && slices.Contains(e.DeletedEntries, p) {
			return e
		}
	}
	return nil
}
