package resource

import "slices"

// Change is one object before and after a write. Old is nil for a new object, and New is nil for a deleted one.
type Change struct{ Old, New *Resource }

// Compare returns the objects that differ between two lists. It identifies them by type, namespace and name.
func Compare(old, next []*Resource) (changes []Change) {
	type key struct {
		id              TypeID
		namespace, name string
	}
	keyOf := func(o *Resource) key { return key{id: o.Type.ID, namespace: o.Namespace, name: o.Name} }
	removed := make(map[key]*Resource, len(old))
	changes = slices.Grow(changes, max(0, len(next)-len(old)))
	for _, o := range old {
		removed[keyOf(o)] = o
	}
	for _, o := range next {
		if before := removed[keyOf(o)]; before == nil || before.Hash != o.Hash {
			changes = append(changes, Change{before, o})
		}
		delete(removed, keyOf(o))
	}
	for _, o := range old {
		if removed[keyOf(o)] != nil {
			changes = append(changes, Change{Old: o})
		}
	}
	return changes
}
