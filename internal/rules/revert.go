package rules

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// OpsToRestore returns the operations that revert a group and its descendants to an earlier State. Existing
// hosts keep their virtual addresses.
func OpsToRestore(s *state.State, earlier *state.State, group intent.Path) []intent.Op {
	ops := opsToRestore(s, earlier, group)
	for _, p := range limitedBy(s, ops) {
		ops = append(ops, intent.Op{Method: intent.Put, Path: p, Object: earlier.Get(p)})
	}
	return ops
}

func opsToRestore(s *state.State, earlier *state.State, group intent.Path) (ops []intent.Op) {
	isDeleted := map[intent.Path]bool{}
	for _, o := range slices.AppendSeq([]*intent.Object{s.Get(group)}, s.Children(group)) {
		switch {
		case o == nil:
		case isDeleted[o.Path.Parent()]:
			isDeleted[o.Path] = true
		case earlier.Stored(o.Path) == nil:
			isDeleted[o.Path] = true
			ops = append(ops, intent.Op{Method: intent.Delete, Path: o.Path, Cascade: true})
		}
	}
	for _, o := range slices.AppendSeq([]*intent.Object{earlier.Get(group)}, earlier.Children(group)) {
		switch now := s.Stored(o.Path); {
		case now == nil:
			ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: o, State: earlier.StateOf(o)})
		case now != o:
			ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: o})
		}
	}
	return ops
}
