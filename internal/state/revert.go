package state

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// OpsToRestore returns the operations that revert a group, and everything below it, to an
// earlier Set. They fail if somebody changes one of their objects first. A host that exists
// keeps its virtual addresses.
func (s *Set) OpsToRestore(earlier *Set, group intent.Path) []intent.Op {
	ops := s.opsToRestore(earlier, group)
	for _, p := range s.limitedBy(ops) {
		ops = append(ops, intent.Op{Method: intent.Put, Path: p, Object: earlier.Get(p), IfMatch: []string{s.Get(p).Metadata.ResourceVersion}})
	}
	return ops
}

func (s *Set) opsToRestore(earlier *Set, group intent.Path) (ops []intent.Op) {
	isDeleted := map[intent.Path]bool{}
	for _, o := range slices.AppendSeq([]*intent.Object{s.Get(group)}, s.Children(group)) {
		switch {
		case o == nil:
		case isDeleted[o.Path.Parent()]:
			isDeleted[o.Path] = true
		case earlier.Get(o.Path) == nil:
			isDeleted[o.Path] = true
			ops = append(ops, intent.Op{Method: intent.Delete, Path: o.Path, Cascade: true, IfMatch: []string{o.Metadata.ResourceVersion}})
		}
	}
	for _, o := range slices.AppendSeq([]*intent.Object{earlier.Get(group)}, earlier.Children(group)) {
		switch now := s.Get(o.Path); {
		case now == nil:
			ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: o, IfNoneMatch: true, State: earlier.StateOf(o)})
		case now != o:
			ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: o, IfMatch: []string{now.Metadata.ResourceVersion}})
		}
	}
	return ops
}
