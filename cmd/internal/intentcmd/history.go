package intentcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const historyLong = `Show who changed which objects, when, and how, newest first.

Without arguments, the command shows the changes to all objects that you have permission to read. With an object, it
shows the changes to that object and everything in it. For example, a group's history includes its services. The
command also works for deleted objects.

Clients and routes are part of their service's document, so their history is the service's history. CHANGE names the
clients and routes that were added, changed or removed.

A change that is delivered in waves is stored at once, but reaches each cluster later. An object's history therefore
also lists the steps of its rollouts.

BY is the authenticated author of a write. MESSAGE is free text from that author, such as a Git commit.

With -o yaml or -o json, each entry includes the whole object before and after the change. The hub retains only a
limited number of changes, and the command warns you when it reaches the oldest one.

` + cli.NamesHelp

func newHistory(conn *cli.Connection) *cobra.Command {
	f, limit, cascade := cli.FormatTable, 0, true
	var by string
	var since uint64
	resolver := cli.NewResolver(conn, response.WithDeleted)
	cmd := &cobra.Command{
		Use:        "history [KIND NAME]",
		SuggestFor: []string{"audit", "log"},
		Short:      "Show who changed which objects, when, and how",
		Long:       historyLong,
		Example: "  meshwright history\n" +
			"  meshwright history service catalog\n" +
			"  meshwright history --by ann project shop",
		Args: cobra.MaximumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			scope, err := resolver.ResolveScope(cmd.Context(), args)
			if err != nil {
				return err
			}
			if !cascade && scope == "" {
				return cli.Usagef("--cascade=false requires an object, such as `group prod`")
			}
			options := client.HistoryOptions{Path: scope, OnlyDocument: !cascade, Since: intent.Revision(since)}
			if cmd.Flags().Changed("by") {
				options.By = &by
			}

			var warnings []string
			list := func(c *client.Client) (entries []response.HistoryEntry, err error) {
				entries, warnings, err = c.History(cmd.Context(), options, limit)
				return entries, err
			}
			err = cli.PrintChanges(cmd, conn, limit, f, list, writeHistory)
			cli.PrintWarnings(cmd.ErrOrStderr(), warnings)
			return err
		},
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	cli.AddLimitFlag(cmd, &limit)
	cmd.Flags().StringVar(&by, "by", "", "Print only changes by this `user`.")
	cmd.Flags().Uint64Var(&since, "since-revision", 0, "Print only changes after this `revision`.")
	cmd.Flags().BoolVar(&cascade, "cascade", true, "Include everything in a group or a project. With --cascade=false, print only the changes to its own document.")
	return resolver.AddTo(cmd)
}

func writeHistory(w io.Writer, entries []response.HistoryEntry) {
	cli.WriteRow(w, "REVISION", "AT", "BY", "EFFECT", "OBJECT", "CHANGE", "MESSAGE")
	for _, e := range entries {
		cli.WriteRow(w, e.Revision, cli.FormatTime(e.At), e.By, cli.EffectName(e.Effect), e.Path, describeChange(&e), e.Message)
	}
}

// describeChange lists the fields that an update has changed, or says what a rollout did.
func describeChange(e *response.HistoryEntry) string {
	if e.Rollout != nil {
		return describeRolloutUpdate(e.Rollout)
	}
	if e.Before == nil || e.After == nil {
		return ""
	}
	return strings.Join(listDifferences("", fieldsOf(e.Before), fieldsOf(e.After)), ", ")
}

func describeRolloutUpdate(u *response.RolloutUpdate) string {
	text := string(u.Phase)
	if u.Wave > 0 {
		clusters := cmp.Or(intent.FormatClusters(u.Clusters[:min(len(u.Clusters), response.MaxNamedClusters)]...), "some clusters")
		if more := len(u.Clusters) - response.MaxNamedClusters; more > 0 {
			clusters += fmt.Sprintf(" and %d more", more)
		}
		verb := "reaches"
		if u.IsRollback {
			verb = "is reverted on"
		}
		text += fmt.Sprintf(": wave %d %s %s", u.Wave, verb, clusters)
	}
	if u.Reason != "" {
		text += "; " + u.Reason
	}
	return text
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
	if changes, isNamedList := listEntryDifferences(path, before, after); isNamedList {
		return changes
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

// namedLists are the fields whose entries are identified by their names. The name of a rule in an allow list is its text.
var namedLists = []string{"clients", "routes", "accessPoints", "allow"}

// listEntryDifferences is like [listDifferences] for one of the namedLists. It reports false for any other field.
func listEntryDifferences(path string, before, after any) (changes []string, isNamedList bool) {
	field := path[strings.LastIndexByte(path, '.')+1:]
	old, oldIsList := before.([]any)
	updated, newIsList := after.([]any)
	// A client without an allow list may make any call, so the first rule must not read as an addition.
	togglesAllowList := field == "allow" && oldIsList != newIsList
	if !slices.Contains(namedLists, field) || !oldIsList && !newIsList || togglesAllowList {
		return nil, false
	}

	oldEntries, newEntries := indexEntries(old), indexEntries(updated)
	all := maps.Clone(oldEntries)
	maps.Copy(all, newEntries)
	for _, name := range slices.SortedFunc(maps.Keys(all), natural.Compare) {
		label := path + "." + name
		if field == "allow" {
			label = fmt.Sprintf("%s %q", path, name)
		}
		switch {
		case oldEntries[name] == nil:
			changes = append(changes, label+" added")
		case newEntries[name] == nil:
			changes = append(changes, label+" removed")
		default:
			changes = append(changes, listDifferences(label, oldEntries[name], newEntries[name])...)
		}
	}
	if len(changes) == 0 && len(all) > 0 {
		changes = []string{path + " reordered"}
	}
	return changes, true
}

// indexEntries returns the entries of a list by name. An entry that is written as a string has only a name.
func indexEntries(list []any) map[string]map[string]any {
	entries := map[string]map[string]any{}
	for _, item := range list {
		entry, isObject := item.(map[string]any)
		if !isObject {
			entry = map[string]any{"name": item}
		}
		entries[fmt.Sprint(entry["name"])] = entry
	}
	return entries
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
