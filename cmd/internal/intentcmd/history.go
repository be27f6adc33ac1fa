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

const historyLong = `Print who changed an object, when, and how, newest first. It also works for an object that was deleted. With
-o yaml or -o json each change has the whole object before and after it. The server keeps a limited number of changes.

The history of a service includes its clients and routes, and that of a client its access points.

` + cli.NamesHelp

func newHistory(conn *cli.Connection) *cobra.Command {
	f, limit := cli.FormatTable, 0
	resolver := cli.NewResolver(conn, response.WithDeleted)
	cmd := &cobra.Command{
		Use:     "history KIND NAME",
		Short:   "Print the change history of an object",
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

// writeHistory calls a revision VERSION: it is the version that rollback takes.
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

// listDifferences lists the fields that differ, each with both values. path is
// where the two values are in their object.
func listDifferences(path string, before, after any) []string {
	if reflect.DeepEqual(before, after) || slices.Contains(serverFields, path) {
		return nil
	}
	old, oldIsObject := before.(map[string]any)
	updated, newIsObject := after.(map[string]any)
	if !oldIsObject && before != nil || !newIsObject && after != nil {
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
