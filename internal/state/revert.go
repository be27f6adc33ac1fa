package state

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// OpsToRestore returns the operations that revert a group, and everything below it, to an
// earlier Set. They fail if somebody changes one of their objects first. A host that exists
// keeps its virtual addresses.
func (s *Set) OpsToRestore(earlier *Set, group intent.Path) []intent.Op {
	ops := s.opsToRestore(earlier, group, func(*intent.Object) bool { return false })
	trial, _, err := s.Apply(Command{Kind: Transact, Ops: ops})
	// Deletions leave restrictions behind, and some lists can't be emptied. Only an object that is
	// created anew gets exactly its earlier state.
	return s.opsToRestore(earlier, group, func(o *intent.Object) bool {
		together := []*intent.Object{o}
		if o.Kind() == intent.KindInbound { // its deletion would restrict the others
			together = earlier.InboundsOfService(o)
		}
		return err != nil || slices.ContainsFunc(together, func(o *intent.Object) bool {
			return !slices.Equal(trial.restrictionsOf(o.Path), earlier.restrictionsOf(o.Path))
		})
	})
}

func (s *Set) opsToRestore(earlier *Set, group intent.Path, mustRecreate func(earlier *intent.Object) bool) (ops []intent.Op) {
	isDeleted := map[intent.Path]bool{}
	for _, o := range slices.AppendSeq([]*intent.Object{s.Get(group)}, s.Children(group)) {
		switch {
		case o == nil:
		case isDeleted[o.Path.Parent()]:
			isDeleted[o.Path] = true
		case earlier.Get(o.Path) == nil || mustRecreate(earlier.Get(o.Path)):
			isDeleted[o.Path] = true
			ops = append(ops, intent.Op{Method: intent.Delete, Path: o.Path, Cascade: true, IfMatch: []string{o.Metadata.ResourceVersion}})
		}
	}
	for _, o := range slices.AppendSeq([]*intent.Object{earlier.Get(group)}, earlier.Children(group)) {
		switch now := s.Get(o.Path); {
		case now == nil || isDeleted[o.Path]:
			ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: o, IfNoneMatch: true, State: earlier.StateOf(o)})
		case now != o:
			ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: o, IfMatch: []string{now.Metadata.ResourceVersion}})
		}
	}
	return ops
}
