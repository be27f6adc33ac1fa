package intentcmd

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

// applyFields merges the fields of each object into the stored object. It returns the
// operations that are left: those that delete something.
//
// A client could make every call until its access points are stored, and for good if one is refused. So it
// comes after them, and a new one is first created without any call.
func (a *applier) applyFields(ctx context.Context, ops []client.Operation) (left []client.Operation, err error) {
	var clients []client.Operation
	isNew := map[string]bool{}
	for _, op := range ops {
		switch {
		case op.Method == intent.Delete:
			left = append(left, op)
		case !a.dryRun && intent.Path(op.Path).Kind() == intent.KindClient && len(op.Children) > 0:
			clients = append(clients, op)
			isNew[op.Path], err = a.createWithoutCalls(ctx, op)
		default:
			err = a.applyObject(ctx, op, a.confirm)
		}
		if err != nil {
			if a.dryRun && len(ops) > 1 {
				fmt.Fprintln(a.report.Stderr, "With --server-side, a dry run checks each object without the others, so it may refuse one for lack of another.")
			}
			return nil, err
		}
	}
	for _, op := range clients {
		if err := a.applyObject(ctx, op, a.confirm || isNew[op.Path]); err != nil { // a new client loses only our own limit
			return nil, err
		}
	}
	return left, nil
}

func (a *applier) applyObject(ctx context.Context, op client.Operation, confirm bool) error {
	written, err := a.client.ApplyFields(ctx, op, a.manager, a.forceConflicts, client.WriteOptions{DryRun: a.dryRun, Confirm: confirm})
	if err != nil {
		return err
	}
	if a.dryRun {
		return a.showPreview(written.Preview)
	}
	a.report.AddResult(written, cli.Change{Path: intent.Path(op.Path), Effect: "applied"})
	return nil
}

// createWithoutCalls creates a client that may make only the calls of its access points, unless the client exists.
func (a *applier) createWithoutCalls(ctx context.Context, op client.Operation) (isNew bool, err error) {
	if exists, err := a.client.Exists(ctx, intent.Path(op.Path)); err != nil || exists {
		return false, err
	}
	var body map[string]map[string]any
	if err := json.Unmarshal(op.Body, &body); err != nil {
		return false, err
	}
	body["spec"]["access"] = intent.AccessListed
	if op.Body, err = json.Marshal(body); err != nil {
		return false, err
	}
	_, err = a.client.ApplyFields(ctx, op, a.manager, a.forceConflicts, client.WriteOptions{Confirm: a.confirm})
	return true, err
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
