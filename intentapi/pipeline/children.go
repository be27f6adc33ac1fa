package pipeline

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// pruneChildren appends operations that delete the children of replaced objects, unless the write includes
// those children. The deletions require only the role for writing the replaced object.
func pruneChildren(_ context.Context, w *write) error {
	if len(w.Replaced) == 0 || len(w.command.Ops) == 0 { // a retried request has no operations
		return nil
	}
	cascades := map[intent.Path]bool{} // contains the paths of all operations
	for _, op := range w.command.Ops {
		cascades[op.Path] = cascades[op.Path] || op.Method == intent.Delete && op.Cascade
	}
	unwritten := slices.DeleteFunc(listBelow(w.state, w.Replaced), func(p intent.Path) bool {
		_, isWritten := cascades[p]
		for above := p.Parent(); above != ""; above = above.Parent() {
			isWritten = isWritten || cascades[above]
		}
		return isWritten
	})
	for _, p := range slices.Backward(unwritten) { // children first
		w.command.Ops = append(w.command.Ops, intent.Op{Method: intent.Delete, Path: p})
	}
	return nil
}

// listBelow returns the sorted paths of the descendants of roots.
func listBelow(st *state.State, roots []intent.Path) (paths []intent.Path) {
	for _, root := range roots {
		for o := range st.Children(root) {
			paths = append(paths, o.Path)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}
