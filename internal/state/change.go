package state

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// Change is one object before and after a write. Old is nil for a new object, New
// is nil for a deleted one.
type Change struct {
	Path intent.Path
	Old  *intent.Object
	New  *intent.Object
}

// Effect returns whether the object was created, replaced or deleted.
func (c Change) Effect() intent.Effect {
	switch {
	case c.Old == nil:
		return intent.Created
	case c.New == nil:
		return intent.Deleted
	}
	return intent.Replaced
}

// Transaction holds all changes made by one write.
type Transaction struct {
	Revision    intent.Revision
	Changes     []Change
	TraceParent string // continues [Outcome.TraceParent]
}

// ChangesTo returns the changes from s to next for the objects at paths, in path order.
func (s *State) ChangesTo(next *State, paths []intent.Path) []Change {
	return changesAt(s, next, slices.Compact(slices.Sorted(slices.Values(paths))))
}

func changesAt(old, next *State, paths []intent.Path) (out []Change) {
	for _, p := range paths {
		if c := (Change{Path: p, Old: old.Stored(p), New: next.Stored(p)}); c.Old != c.New {
			out = append(out, c)
		}
	}
	return out
}

// ChangedPaths returns the path of each change.
func ChangedPaths(changes []Change) []intent.Path {
	paths := make([]intent.Path, len(changes))
	for i, c := range changes {
		paths[i] = c.Path
	}
	return paths
}
