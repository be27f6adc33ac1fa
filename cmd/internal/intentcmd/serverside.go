package intentcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/intent"
)

// applyFields merges the fields of each object into what the server has. It returns the
// operations that are left: those that delete something.
func (a *applier) applyFields(ctx context.Context, ops []client.Operation) (left []client.Operation, err error) {
	query := url.Values{"fieldManager": {a.manager}, "force": {strconv.FormatBool(a.forceConflicts)}, "dryRun": {strconv.FormatBool(a.dryRun)}}
	for _, op := range ops {
		if op.Method == intent.Delete {
			left = append(left, op)
			continue
		}
		answer, err := a.client.Do(ctx, client.Request{Method: http.MethodPatch, Path: op.Path, Query: query, Body: op.Body, Type: "application/apply-patch+yaml"})
		if err != nil {
			if a.dryRun && len(ops) > 1 {
				fmt.Fprintln(a.report.Stderr, "With --server-side, a dry run checks each object without the others, so it may refuse one for lack of another.")
			}
			return nil, client.WithPlaces(err, op.Locate)
		}
		if a.dryRun {
			if err := a.show(answer); err != nil {
				return nil, err
			}
			continue
		}
		var written struct {
			Warnings []string `json:"warnings"`
		}
		if err := json.Unmarshal(answer, &written); err != nil {
			return nil, fmt.Errorf("read the answer to PATCH %s: %w", op.Path, err)
		}
		a.report.Add(cli.Change{Path: intent.Path(op.Path), Effect: "applied"})
		cli.PrintWarnings(a.report.Stderr, written.Warnings)
	}
	return left, nil
}

// otherManager returns who else has applied fields of an object, "" for nobody.
func (a *applier) otherManager(ctx context.Context, path intent.Path) (string, error) {
	var object struct {
		Metadata intent.Metadata `json:"metadata"`
	}
	if err := a.client.Get(ctx, string(path), nil, &object); err != nil {
		return "", err
	}
	for _, m := range object.Metadata.ManagedFields {
		if m.Operation == "Apply" && m.Manager != a.manager {
			return m.Manager, nil
		}
	}
	return "", nil
}
