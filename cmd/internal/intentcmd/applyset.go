package intentcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
)

// joinSet makes the objects of operations members of the set. To prune, it adds operations
// that delete the other members, except those that documents describe without an operation.
func (a *applier) joinSet(ctx context.Context, docs []documents.Document, ops []client.Operation) ([]client.Operation, error) {
	paths, setOf, err := a.readSets(ctx)
	if err != nil {
		return nil, err
	}
	isDescribed := map[intent.Path]bool{}
	for _, d := range docs {
		isDescribed[d.Path] = true
	}
	for i, op := range ops {
		path := intent.Path(op.Path)
		if other := setOf[path]; other != "" && other != a.set {
			return nil, cli.Usagef("%s belongs to the set %s: describe it in one set only, or apply it once without --set", path, other)
		}
		if ops[i].Body, err = addLabel(op.Body, document.SetLabel, a.set); err != nil {
			return nil, err
		}
	}
	if !a.prune {
		return ops, nil
	}
	// Below an object that stays, nothing is in the way. So the deepest objects come first.
	stays := []intent.Path{}
	for _, path := range slices.Backward(paths) {
		if !isDescribed[path] && a.replaced.covers(path) {
			continue // the document of its service or client deletes it
		}
		if isDescribed[path] || setOf[path] != a.set {
			stays = append(stays, path)
			continue
		}
		if below := slices.IndexFunc(stays, func(p intent.Path) bool { return p.IsDeletedWith(path) }); below >= 0 {
			fmt.Fprintf(cli.WithNames(a.report.Stderr), "kept %s: below it is %s, which does not go\n", path, stays[below])
			stays = append(stays, path)
			continue
		}
		ops = append(ops, client.Operation{Method: intent.Delete, Path: string(path), Prune: true})
	}
	return ops, nil
}

// readSets returns the members of all sets and the objects below them, parents first, and the set
// of each. Objects that only a rollout has so far count, too.
func (a *applier) readSets(ctx context.Context) (paths []intent.Path, setOf map[intent.Path]string, err error) {
	pending, err := a.client.PendingWrites(ctx) // first, so that a rollout that succeeds meanwhile is not missed
	if err != nil {
		return nil, nil, err
	}
	stored, err := a.client.Export(ctx, client.ExportOptions{Selector: document.SetLabel})
	if err != nil {
		return nil, nil, err
	}
	setOf = map[intent.Path]string{}
	for _, d := range stored.Documents {
		paths, setOf[d.Anchor] = append(paths, d.Anchor), d.Metadata.Labels[document.SetLabel]
	}
	for _, change := range pending {
		var object struct{ Metadata intent.Metadata }
		if err := json.Unmarshal(change.Object, &object); err != nil {
			return nil, nil, err
		}
		if _, isListed := setOf[change.Path]; !isListed {
			paths = append(paths, change.Path)
		}
		setOf[change.Path] = object.Metadata.Labels[document.SetLabel]
	}
	slices.SortStableFunc(paths, func(a, b intent.Path) int { return depth(a) - depth(b) })
	return paths, setOf, nil
}

// addLabel returns the body of an object with one more label.
func addLabel(body json.RawMessage, name, value string) (json.RawMessage, error) {
	var object struct {
		Metadata map[string]any  `json:"metadata"`
		Spec     json.RawMessage `json:"spec"`
	}
	if err := json.Unmarshal(body, &object); err != nil {
		return nil, err
	}
	labels, ok := object.Metadata["labels"].(map[string]any)
	if !ok {
		labels = map[string]any{}
		object.Metadata["labels"] = labels
	}
	labels[name] = value
	return json.Marshal(object)
}
