package intentcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

// readTable fetches the table for kind and sorts its rows in natural order. It warns if the states may be
// inaccurate because a node did not respond.
func readTable(cmd *cobra.Command, c *client.Client, kind intent.Kind, options client.TableOptions) (response.Table, error) {
	table, err := c.Table(cmd.Context(), kind, options)
	if err != nil {
		return table, err
	}
	// Replace the slashes so that cart/web sorts before cart-2/web, just as cart sorts before cart-2.
	keys := make(map[intent.Path]string, len(table.Rows))
	for _, row := range table.Rows {
		keys[row.Path] = strings.ReplaceAll(string(row.Path), "/", " ")
	}
	slices.SortFunc(table.Rows, func(a, b response.Row) int { return natural.Compare(keys[a.Path], keys[b.Path]) })
	cli.WarnOfSilentMembers(cmd.ErrOrStderr(), table.SilentMembers)
	return table, nil
}

// readRow returns a table that contains only the object at options.Path. It returns an error if the object does
// not exist.
func readRow(cmd *cobra.Command, c *client.Client, options client.TableOptions) (response.Table, error) {
	noun := document.NounOf(options.Path.Kind())
	if !slices.Contains(intent.Kinds, noun.Kind) {
		return response.Table{}, cli.Usagef("%s does not support kind %s; run `meshwright get` to list the kinds",
			cmd.Name(), noun.Singular)
	}
	table, err := readTable(cmd, c, noun.Kind, options)
	if err == nil && len(table.Rows) == 0 {
		err = fmt.Errorf("%s not found, or you lack permission to read it\nRun `meshwright get %s` to list the names",
			document.Name(options.Path), noun.Plural)
	}
	return table, err
}

// tableSize selects how much of a table is printed.
type tableSize int

const (
	narrow     tableSize = iota // default columns, with long cells shortened
	allItems                    // default columns, with all items
	allColumns                  // all columns and items; the wide columns come last, as in kubectl
)

// maxCellItems is the number of items shown in a shortened cell.
const maxCellItems = 3

// writeTable writes table without the omitted columns. It writes nothing if the table has no rows.
func writeTable(w io.Writer, table response.Table, size tableSize, omitted ...string) {
	if len(table.Rows) == 0 {
		return
	}
	var shown, wide []int
	for i, column := range table.Columns {
		switch {
		case slices.Contains(omitted, column.Name):
		case !column.Wide:
			shown = append(shown, i)
		case size == allColumns:
			wide = append(wide, i)
		}
	}
	shown = append(shown, wide...)
	cells := make([]any, len(shown))
	for i, column := range shown {
		cells[i] = strings.ToUpper(table.Columns[column].Name)
	}
	cli.WriteRow(w, cells...)
	for _, row := range table.Rows {
		for i, column := range shown {
			items := row.Cells[column]
			if more := len(items) - maxCellItems; more > 1 && size == narrow {
				items = append(items[:maxCellItems:maxCellItems], fmt.Sprintf("+%d", more))
			}
			cells[i] = joinItems(items)
		}
		cli.WriteRow(w, cells...)
	}
}

// joinItems joins a cell's items. Items without spaces are joined into one word, so that scripts can split a
// row on white space.
func joinItems(items []string) string {
	if slices.ContainsFunc(items, func(item string) bool { return strings.Contains(item, " ") }) {
		return strings.Join(items, "; ")
	}
	return strings.Join(items, ",")
}
