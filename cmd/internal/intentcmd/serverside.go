package intentcmd

import (
	"context"
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

// applyFields merges the fields of each object into the stored object. It returns the
// operations that are left: those that delete something.
func (a *applier) applyFields(ctx context.Context, ops []client.Operation) (left []client.Operation, err error) {
	for _, op := range ops {
		if op.Method == intent.Delete {
			left = append(left, op)
			continue
		}
		written, err := a.client.ApplyFields(ctx, op, a.manager, a.forceConflicts, client.WriteOptions{DryRun: a.dryRun, Confirm: a.confirm, Evict: a.evict})
		if err != nil {
			if a.dryRun && len(ops) > 1 {
				fmt.Fprintln(a.report.Stderr, "With --server-side, a dry run checks each object without the others, so it may refuse one for lack of another.")
			}
			return nil, err
		}
		if a.dryRun {
			if err := a.showPreview(written.Preview); err != nil {
				return nil, err
			}
			continue
		}
		a.report.AddResult(written, cli.Change{Path: intent.Path(op.Path), Effect: "applied"})
	}
	return left, nil
}

// otherManager returns who else has applied fields of an object, "" for nobody.
func (a *applier) otherManager(ctx context.Context, path intent.Path) (string, error) {
	object, err := a.client.GetObject(ctx, path)
	if client.IsNotFound(err) { // only a rollout has it
		return "", nil
	} else if err != nil {
		return "", err
	}
	for _, m := range object.Metadata.ManagedFields {
		if m.Operation == "Apply" && m.Manager != a.manager {
			return m.Manager, nil
		}
	}
	return "", nil
}
