package pipeline

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// ChildLists describes all children of some objects. The write deletes the other objects below these roots.
type ChildLists struct {
	Roots  []intent.Path
	Listed map[intent.Path]bool
}

// pruneChildren appends operations that delete the children which are neither listed nor written. The deletions
// need no other role than the write of their root.
func pruneChildren(_ context.Context, w *write) error {
	if len(w.Children.Roots) == 0 {
		return nil
	}
	cascades := map[intent.Path]bool{} // contains the paths of all operations
	for _, op := range w.command.Ops {
		cascades[op.Path] = cascades[op.Path] || op.Method == intent.Delete && op.Cascade
	}
	unlisted := slices.DeleteFunc(listBelow(w.state, w.Children.Roots), func(p intent.Path) bool {
		_, isWritten := cascades[p]
		for above := p.Parent(); above != ""; above = above.Parent() {
			isWritten = isWritten || cascades[above]
		}
		return isWritten || w.Children.Listed[p]
	})
	if len(unlisted) > intent.MaxOps {
		return intent.Errorf(intent.Conflict, "the write would delete %d clients, access points and routing rules that it does not describe, and %d is the limit: remove them in several steps", len(unlisted), intent.MaxOps)
	}

	for _, p := range slices.Backward(unlisted) { // children first
		w.command.Ops = append(w.command.Ops, intent.Op{Method: intent.Delete, Path: p, Prune: true})
	}
	return nil
}

// listBelow returns the sorted paths of the objects below some roots, including those that only a rollout contains.
func listBelow(st *state.State, roots []intent.Path) (paths []intent.Path) {
	for _, root := range roots {
		for o := range st.Children(root) {
			paths = append(paths, o.Path)
		}
		for _, o := range st.RolloutsAt(root) {
			for _, op := range o.RolloutSpec().Resolved.Ops {
				if op.Path != root && op.Path.IsWithin(root) {
					paths = append(paths, op.Path)
				}
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}
