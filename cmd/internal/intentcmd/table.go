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

// readTable returns the table of a kind in natural order. It warns if the states may be wrong.
func readTable(cmd *cobra.Command, c *client.Client, kind intent.Kind, options client.TableOptions) (response.Table, error) {
	table, err := c.Table(cmd.Context(), kind, options)
	if err != nil {
		return table, err
	}
	// Without the slashes, cart/web comes before cart-2/web as cart does before cart-2.
	keys := make(map[intent.Path]string, len(table.Rows))
	for _, row := range table.Rows {
		keys[row.Path] = strings.ReplaceAll(string(row.Path), "/", " ")
	}
	slices.SortFunc(table.Rows, func(a, b response.Row) int { return natural.Compare(keys[a.Path], keys[b.Path]) })
	for _, member := range table.SilentMembers {
		cli.PrintWarnings(cmd.ErrOrStderr(), []string{"the node " + member + " does not answer, so clusters that are connected there may look disconnected"})
	}
	return table, nil
}

// readRow returns a table with only the object at the path of the options, which must exist.
func readRow(cmd *cobra.Command, c *client.Client, options client.TableOptions) (response.Table, error) {
	noun := document.NounOf(options.Path.Kind())
	if !slices.Contains(intent.Kinds, noun.Kind) {
		return response.Table{}, cli.Usagef("%s does not take the kind %s: `meshwright get` lists the kinds", cmd.Name(), noun.Singular)
	}
	table, err := readTable(cmd, c, noun.Kind, options)
	if err == nil && len(table.Rows) == 0 {
		err = fmt.Errorf("there is no %s that you may read\n`meshwright get %s` lists the names", document.Name(options.Path), noun.Plural)
	}
	return table, err
}

// tableSize says how much of a table is printed.
type tableSize int

const (
	narrow     tableSize = iota // the first items of the columns that are not wide
	allItems                    // of those columns
	allColumns                  // with all items; the wide columns come last, as in kubectl
)

// maxCellItems is the number of items that a cell of a narrow table names.
const maxCellItems = 3

// writeTable writes a table without some of its columns. It writes nothing without rows.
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

// joinItems makes one word of single words, so that scripts can split a row.
func joinItems(items []string) string {
	if slices.ContainsFunc(items, func(item string) bool { return strings.Contains(item, " ") }) {
		return strings.Join(items, "; ")
	}
	return strings.Join(items, ",")
}
