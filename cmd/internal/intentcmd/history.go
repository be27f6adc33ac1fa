package intentcmd

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const historyLong = `Show who changed an object, when, and how, newest first.

A service's history includes its clients and routes, and a client's history includes its access points. The command
also works for deleted objects. With -o yaml or -o json, each entry includes the whole object before and after the
change. The hub retains only a limited number of changes.

` + cli.NamesHelp

func newHistory(conn *cli.Connection) *cobra.Command {
	f, limit := cli.FormatTable, 0
	resolver := cli.NewResolver(conn, response.WithDeleted)
	cmd := &cobra.Command{
		Use:     "history KIND NAME",
		Short:   "Show an object's change history",
		Long:    historyLong,
		Example: "  meshwright history service catalog\n  meshwright history cluster shop-1",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			path, err := resolver.Resolve(cmd.Context(), args)
			if err != nil {
				return err
			}
			list := func(c *client.Client) ([]response.HistoryEntry, error) { return c.History(cmd.Context(), path, limit) }
			return cli.PrintChanges(cmd, conn, limit, f, list, writeHistory)
		},
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	cli.AddLimitFlag(cmd, &limit)
	return resolver.AddTo(cmd)
}

// writeHistory writes the history table. The revision column is named VERSION, to match the argument of
// rollback.
func writeHistory(w io.Writer, entries []response.HistoryEntry) {
	cli.WriteRow(w, "VERSION", "AT", "BY", "EFFECT", "OBJECT", "CHANGE")
	for _, e := range entries {
		difference := ""
		if e.Before != nil && e.After != nil {
			difference = strings.Join(listDifferences("", fieldsOf(e.Before), fieldsOf(e.After)), ", ")
		}
		cli.WriteRow(w, e.Revision, cli.FormatTime(e.At), e.By, cli.EffectName(e.Effect), e.Path, difference)
	}
}

// fieldsOf returns an object as a tree of maps.
func fieldsOf(o *response.Object) (fields map[string]any) {
	text, err := json.Marshal(o)
	if err != nil || json.Unmarshal(text, &fields) != nil {
		panic("an object that came as JSON can't be converted to JSON and back")
	}
	return fields
}

// serverFields change with every write.
var serverFields = []string{"metadata.resourceVersion", "metadata.generation", "metadata.updatedAt"}

// listDifferences lists the fields that differ between before and after, with both values. path is the location
// of before and after in their object.
func listDifferences(path string, before, after any) []string {
	if reflect.DeepEqual(before, after) || slices.Contains(serverFields, path) {
		return nil
	}
	old, oldIsObject := before.(map[string]any)
	updated, newIsObject := after.(map[string]any)
	oldIsLeaf := !oldIsObject && before != nil
	newIsLeaf := !newIsObject && after != nil
	if oldIsLeaf || newIsLeaf {
		return []string{fmt.Sprintf("%s %s → %s", path, summarize(before), summarize(after))}
	}
	fields := map[string]any{}
	maps.Copy(fields, old)
	maps.Copy(fields, updated)
	var out []string
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		out = append(out, listDifferences(strings.TrimPrefix(path+"."+name, "."), old[name], updated[name])...)
	}
	return out
}

// summarize shortens a value to fit into a cell.
func summarize(v any) string {
	if v == nil {
		return "-"
	}
	text, err := json.Marshal(v)
	if err != nil {
		panic("encode a value that came as JSON: " + err.Error())
	}
	cell := strings.Trim(string(text), `"`)
	if r := []rune(cell); len(r) > 40 {
		return string(r[:40]) + "…"
	}
	return cell
}
