package intentcmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/client"
)

// omitUnchanged removes the operations of documents that change nothing, so that the rest may fit
// into one transaction. A service and the objects within it are kept or removed together.
func (a *applier) omitUnchanged(ctx context.Context, ops []client.Operation) ([]client.Operation, error) {
	rollouts, err := a.client.Rollouts(ctx) // first, so that a rollout that succeeds meanwhile is not missed
	if err != nil {
		return nil, err
	}
	finder := changeFinder{client: a.client, ops: map[intent.Path][]client.Operation{}, isKept: map[intent.Path]bool{}}
	var paths []intent.Path
	for _, op := range ops {
		path := documentPath(intent.Path(op.Path))
		if finder.ops[path] == nil {
			paths = append(paths, path)
		}
		finder.ops[path] = append(finder.ops[path], op)
	}

	var candidates []intent.Path
	for _, path := range paths {
		if slices.ContainsFunc(finder.ops[path], isAlwaysSent) || isInRollout(path, rollouts) {
			finder.keep(path)
		} else {
			candidates = append(candidates, path)
		}
	}
	if err := finder.keepChanged(ctx, candidates); err != nil {
		return nil, err
	}
	if finder.keptOps > intent.MaxOps {
		return ops, nil
	}
	if finder.keptOps == 0 && len(paths) > 0 {
		finder.keep(paths[0]) // the output is the server's response, and a transaction can't be empty
	}

	fmt.Fprintf(a.report.Stderr, "Skipping %d unchanged objects.\n", len(ops)-finder.keptOps)
	return slices.DeleteFunc(ops, func(op client.Operation) bool { return !finder.isKept[documentPath(intent.Path(op.Path))] }), nil
}

// isAlwaysSent reports whether an operation creates or deletes an object, or writes a kind whose
// changes a dry run may hide from the caller.
func isAlwaysSent(op client.Operation) bool {
	adminKinds := []intent.Kind{intent.KindProject, intent.KindRoleBinding, intent.KindAgentCA}
	return op.Method != intent.Put || slices.Contains(adminKinds, intent.Path(op.Path).Kind())
}

// isInRollout reports whether an active rollout writes or deletes an object of a document. Such a
// document reverts the rollout if it equals the stored objects, so the server must receive it.
func isInRollout(path intent.Path, rollouts []response.Rollout) bool {
	affects := func(change response.RolloutChange) bool {
		return documentPath(change.Path) == path || change.Method == intent.Delete && path.IsDeletedWith(change.Path)
	}
	return slices.ContainsFunc(rollouts, func(r response.Rollout) bool {
		return !r.Phase.IsFinal() && slices.ContainsFunc(r.Changes, affects)
	})
}

// changeFinder uses dry runs to find the documents that differ from the stored objects. The keys of
// its maps are the paths of documents.
type changeFinder struct {
	client  *client.Client
	ops     map[intent.Path][]client.Operation
	isKept  map[intent.Path]bool
	keptOps int
}

func (f *changeFinder) keep(path intent.Path) {
	if !f.isKept[path] {
		f.isKept[path] = true
		f.keptOps += len(f.ops[path])
	}
}

// keepChanged keeps the documents at paths that change something. It stops early once the kept
// operations exceed a transaction.
//
// The server may reject a change only because it depends on a document outside of the dry run. So
// a rejected dry run is bisected, and the rejected documents are kept for the final transaction.
func (f *changeFinder) keepChanged(ctx context.Context, paths []intent.Path) error {
	if len(paths) == 0 || f.keptOps > intent.MaxOps {
		return nil
	}
	var ops []client.Operation
	for _, path := range paths {
		ops = append(ops, f.ops[path]...)
	}
	if transactions := client.Transactions(ops); len(transactions) == 1 {
		preview, err := f.client.Preview(ctx, transactions[0])
		if err == nil {
			for _, change := range preview.Objects {
				f.keep(documentPath(change.Path))
			}
		}
		if !isRejection(err) {
			return err
		}
	}

	if len(paths) == 1 {
		f.keep(paths[0])
		return nil
	}
	if err := f.keepChanged(ctx, paths[:len(paths)/2]); err != nil {
		return err
	}
	return f.keepChanged(ctx, paths[len(paths)/2:])
}

// isRejection reports whether the server has rejected a write for a reason that may depend on other objects.
func isRejection(err error) bool {
	statuses := []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusUnprocessableEntity}
	problem, ok := errors.AsType[*client.Problem](err)
	return ok && slices.Contains(statuses, problem.Status)
}
