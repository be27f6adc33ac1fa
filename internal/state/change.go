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
	return intent.Updated
}

// Transaction holds all changes made by one write.
type Transaction struct {
	Revision    intent.Revision
	Changes     []Change // as in [Result]
	Documents   []Change // as in [Result]
	TraceParent string   // continues [Outcome.TraceParent]
}

// isOnlyDocumentChange reports whether c gives a service a new document, and keeps the rest of the service.
func (c Change) isOnlyDocumentChange() bool {
	isServiceUpdate := c.Effect() == intent.Updated && c.Path.Kind() == intent.KindService
	if !isServiceUpdate || c.Old.Spec != c.New.Spec {
		return false
	}
	return c.Old.Metadata.HasSameText(&c.New.Metadata) && c.Old.Metadata.CreatedAt.Equal(c.New.Metadata.CreatedAt)
}

// ChangesTo returns the changes from s to next for the objects at paths, in path order. Like [Txn.Changes], it omits a
// service of which only entries have changed.
func (s *State) ChangesTo(next *State, paths []intent.Path) []Change {
	return slices.DeleteFunc(changesAt(s, next, slices.Compact(slices.Sorted(slices.Values(paths)))), Change.isOnlyDocumentChange)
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
