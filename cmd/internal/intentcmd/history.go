package intentcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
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

With -o yaml or -o json, each entry includes the whole object before and after the change.

The command warns you if it stops at --limit, or at the oldest change that the hub retains. With -o yaml or -o json,
the field "warnings" repeats that, and "truncated" is true if a higher limit would show more.

` + cli.NamesHelp

func newHistory(conn *cli.Connection) *cobra.Command {
	f := cli.FormatTable
	limit := 0
	cascade := true
	var by string
	var since uint64
	resolver := cli.NewResolver(conn, response.DeletedAsLastResort)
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

			list := func(c *client.Client) (client.Changes[response.HistoryEntry], error) {
				return c.History(cmd.Context(), options, limit)
			}
			width := maxChangeWidth
			if f == cli.FormatWide {
				width = math.MaxInt
			}
			write := func(w io.Writer, entries []response.HistoryEntry) { writeHistory(w, entries, width) }
			return cli.PrintChanges(cmd, conn, limit, f, list, write)
		},
	}
	cli.AddOutputFlag(cmd, &f, "The output format.", cli.FormatWide)
	cli.AddLimitFlag(cmd, &limit)
	cmd.Flags().StringVar(&by, "by", "", "Print only changes by this `user`.")
	cmd.Flags().Uint64Var(&since, "since-revision", 0, "Print only changes after this `revision`.")
	cmd.Flags().BoolVar(&cascade, "cascade", true,
		"Include everything in a group or a project. With --cascade=false, print only the changes to its own document.")
	return resolver.AddTo(cmd)
}

func writeHistory(w io.Writer, entries []response.HistoryEntry, width int) {
	cli.WriteRow(w, "REVISION", "AT", "BY", "EFFECT", "OBJECT", "CHANGE", "MESSAGE")
	for _, e := range entries {
		cli.WriteRow(w, e.Revision, cli.FormatTime(e.At), e.By, e.Effect, e.Path, describeChange(&e, width), e.Message)
	}
}

// maxChangeWidth limits the column CHANGE, because its widest cell pads all rows. It does not apply to -o wide.
const maxChangeWidth = 52

// agentEvents holds the words for each event in the column CHANGE.
var agentEvents = map[response.AgentEvent]string{
	response.AgentRevoked:     "revoked the agent",
	response.AgentTokenIssued: "issued a join token",
	response.AgentAdmitted:    "admitted an agent",
	response.AgentAccepted:    "accepted the paused update",
	response.AgentDenied:      "denied the agent",
}

// describeChange lists the fields that an update has changed, or says what happened to an agent or a rollout. The result has at most
// width characters.
func describeChange(e *response.HistoryEntry, width int) string {
	if e.Rollout != nil {
		return clip(describeRolloutUpdate(e.Rollout), width)
	}
	var fields []string
	for _, event := range e.Agent {
		fields = append(fields, cmp.Or(agentEvents[event], string(event))) // a newer hub may have more events
	}
	for _, c := range e.Fields {
		fields = append(fields, describeField(c))
	}
	if e.Ended != nil {
		for _, client := range e.Ended.Clients {
			fields = append(fields, "ended the access of "+client.Name()+" to "+document.FullName(client.Service()))
		}
	}
	for shown := len(fields); shown > 0; shown-- {
		text, rest := strings.Join(fields[:shown], ", "), ""
		if shown < len(fields) {
			rest = fmt.Sprintf(" (+%d, see -o wide)", len(fields)-shown)
		}
		if room := width - len(rest); utf8.RuneCountInString(text) <= room || shown == 1 {
			return clip(text, room) + rest
		}
	}
	return ""
}

// clip shortens text to width characters. It keeps the end, which says what happened.
func clip(text string, width int) string {
	if r := []rune(text); len(r) > width {
		return string(r[:width/2]) + "…" + string(r[len(r)-(width-1)/2:])
	}
	return text
}

func describeRolloutUpdate(u *response.RolloutUpdate) string {
	text := string(u.Phase)
	if u.Wave > 0 {
		clusters := cmp.Or(response.AbbreviateClusters(u.Clusters), "some clusters")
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

func describeField(c response.FieldChange) string {
	path := strings.Join(c.Field, ".")
	last := len(c.Field) - 1
	switch c.Effect {
	case response.EntryAdded, response.EntryRemoved:
		if c.Field[last-1] == "allow" {
			path = fmt.Sprintf("%s %q", strings.Join(c.Field[:last], "."), c.Field[last])
		}
		return path + " " + string(c.Effect)
	case response.ListReordered:
		return path + " reordered"
	}
	before, after := summarize(c.Before), summarize(c.After)
	if before == after { // they differ only in the part that doesn't fit
		return path + " changed"
	}
	return fmt.Sprintf("%s %s → %s", path, before, after)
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
