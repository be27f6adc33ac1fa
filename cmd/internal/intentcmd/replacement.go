package intentcmd

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
)

// replacements has the services and clients whose documents describe all that is within them. For each
// it has the described objects, by their paths from there.
type replacements map[intent.Path][]string

func newReplacements(docs []documents.Document) replacements {
	r := replacements{}
	for _, d := range docs {
		if d.IsWhole {
			r[d.Path] = []string{}
		}
	}
	for _, d := range docs {
		for above := d.Path.Parent(); above != ""; above = above.Parent() {
			if r[above] != nil || r[above.Parent()] != nil { // a client in a service's list is replaced, too
				r[above] = append(r[above], strings.TrimPrefix(string(d.Path), string(above)+"/"))
			}
		}
	}
	return r
}

// covers reports whether an object is deleted unless a document describes it.
func (r replacements) covers(p intent.Path) bool {
	return r[p.Parent()] != nil || r[p.Parent().Parent()] != nil
}

// keepTogether moves the objects of each replaced service or client directly behind it, so that they get into one
// transaction. A route that mirrors calls stays where it is, because it needs another service.
func (r replacements) keepTogether(ops []client.Operation) []client.Operation {
	if len(r) == 0 || len(client.Transactions(ops)) <= 1 {
		return ops
	}
	var rest, out []client.Operation
	within, isWritten := map[intent.Path][]client.Operation{}, map[intent.Path]bool{}
	for _, op := range ops { // parents come first
		p := intent.Path(op.Path)
		isWritten[p] = true
		if r.covers(p) && isWritten[p.Parent()] && !needsOtherService(op) {
			within[p.Parent()] = append(within[p.Parent()], op)
		} else {
			rest = append(rest, op)
		}
	}
	for _, op := range rest {
		out = append(out, op)
		for _, child := range within[intent.Path(op.Path)] {
			out = append(append(out, child), within[intent.Path(child.Path)]...)
		}
	}
	return out
}

func needsOtherService(op client.Operation) bool {
	var body struct {
		Spec struct{ Mirror routing.Mirror }
	}
	return json.Unmarshal(op.Body, &body) == nil && body.Spec.Mirror.Inbound != ""
}

// readWithin returns a service or client and the objects within it, without their states.
func readWithin(ctx context.Context, c *client.Client, p intent.Path) ([]document.Object, error) {
	export, err := c.Export(ctx, client.ExportOptions{Path: string(p)})
	objects := export.Objects()
	for i := range objects {
		objects[i].State = nil
	}
	return objects, err
}
