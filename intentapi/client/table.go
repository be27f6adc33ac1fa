package client

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// TableOptions selects the rows of a table, and their parts. The zero value selects all rows with their cells.
type TableOptions struct {
	Path           intent.Path // only the object at this path, or those below it
	Project, Group string      // as on the command line
	Selector       string      // only objects that match this label selector
	OmitCells      bool
	OmitStatus     bool // of intents
}

// Table returns all pages of the table of a kind.
func (c *Client) Table(ctx context.Context, kind intent.Kind, o TableOptions) (table response.Table, err error) {
	query := newQuery(map[string]string{"path": string(o.Path), "project": o.Project, "group": o.Group, "labelSelector": o.Selector})
	if o.OmitCells {
		query.Set("omitCells", "true")
	}
	if o.OmitStatus {
		query.Set("omitStatus", "true")
	}
	for hasNext := true; hasNext; {
		var page response.Table
		if hasNext, err = c.getPage(ctx, "/v2/table/"+document.NounOf(kind).Plural, query, &page); err != nil {
			return table, err
		}
		if len(page.Rows) > 0 {
			table.Columns = page.Columns
			table.Rows = append(table.Rows, page.Rows...)
		}
		table.SilentMembers = slices.Compact(slices.Sorted(slices.Values(append(table.SilentMembers, page.SilentMembers...))))
	}
	return table, nil
}
