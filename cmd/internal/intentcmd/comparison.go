package intentcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/aymanbagabas/go-udiff"
	"github.com/aymanbagabas/go-udiff/myers"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/client"
)

// comparison shows changes of stored objects as changes of their documents. The document of a
// service also has objects that do not change, and these are read from the server.
type comparison struct {
	client           *client.Client
	oldName, newName string
	changes          []response.ObjectChange
	later            []response.ObjectChange // lead from the compared objects to those that the server has now
}

// print writes a unified diff for each document, and reports whether there are any differences.
func (c *comparison) print(ctx context.Context, w io.Writer) (differs bool, err error) {
	var tops []intent.Path
	changes, later := groupByDocument(c.changes), groupByDocument(c.later)
	hasChangedChild := map[intent.Path]bool{}
	for _, change := range c.changes {
		if document.FormOf(change.Path.Kind()) != nil {
			tops, hasChangedChild[change.Path.Parent()] = append(tops, documentPath(change.Path)), true
		}
	}
	for _, top := range removeRepeated(tops) {
		if hasChangedChild[top] && isImplied(changes[top][0]) {
			continue
		}
		before, after, err := c.writeDocuments(ctx, top, changes[top], later[top])
		if err != nil {
			return false, err
		}
		text, err := unifiedDiff(c.oldName+" "+document.Name(top), c.newName+" "+document.Name(top), before, after)
		if err != nil {
			return false, err
		}
		fmt.Fprint(w, text)
		differs = differs || before != after
	}
	return differs, nil
}

// documentPath returns the path of the object whose document has the one at p.
func documentPath(p intent.Path) intent.Path { return cmp.Or(p.Service(), p) }

func groupByDocument(changes []response.ObjectChange) map[intent.Path][]response.ObjectChange {
	out := map[intent.Path][]response.ObjectChange{}
	for _, change := range changes {
		out[documentPath(change.Path)] = append(out[documentPath(change.Path)], change)
	}
	return out
}

// isImplied reports whether a change creates a traffic group as the documents of its intents do.
func isImplied(change response.ObjectChange) bool {
	if change.Path.Kind() != intent.KindTrafficGroup || change.Before != nil || change.After == nil {
		return false
	}
	m := change.After.Metadata
	labels := maps.Clone(m.Labels)
	delete(labels, document.SetLabel)
	return m.Description+m.UserData1+m.UserData2 == "" && len(labels) == 0
}

// writeDocuments returns a document before and after its changes, "" for none.
func (c *comparison) writeDocuments(ctx context.Context, top intent.Path, changes, later []response.ObjectChange) (before, after string, err error) {
	objects := objectMap{}
	comesOrGoes := func(change response.ObjectChange) bool {
		return change.Path == top && (change.Before == nil || change.After == nil)
	}
	if top.Kind() == intent.KindService && !slices.ContainsFunc(changes, comesOrGoes) {
		stored, err := readWithin(ctx, c.client, top)
		if err != nil {
			return "", "", err
		}
		for _, o := range stored {
			objects[o.Path] = o
		}
	}
	for _, change := range slices.Concat(later, changes) {
		objects.set(change.Path, change.Before)
	}
	if before, err = objects.marshal(); err != nil {
		return "", "", err
	}
	for _, change := range changes {
		objects.set(change.Path, change.After)
	}
	after, err = objects.marshal()
	return before, after, err
}

// objectMap has the objects of a document.
type objectMap map[intent.Path]document.Object

// set adds or replaces an object, or removes it for nil.
func (m objectMap) set(p intent.Path, o *response.Object) {
	if o == nil {
		delete(m, p)
	} else {
		m[p] = document.Object{Path: p, Metadata: o.Metadata, Spec: o.Spec}
	}
}

func (m objectMap) marshal() (string, error) {
	text, err := document.Marshal(slices.SortedFunc(maps.Values(m), func(a, b document.Object) int { return cmp.Compare(a.Path, b.Path) }))
	return string(text), err
}

// unifiedDiff compares two texts line by line.
func unifiedDiff(oldName, newName, before, after string) (string, error) {
	//nolint:staticcheck // The other algorithm compares letters, so it shows equal lines as changed.
	return udiff.ToUnified(oldName, newName, before, myers.ComputeEdits(before, after), udiff.DefaultContextLines)
}
