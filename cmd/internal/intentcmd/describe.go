package intentcmd

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/clustercmd"
	"github.com/meshwright/meshwright/intentapi/client"
)

const describeLong = `Show the details of an object.

The output includes the object's main fields, its labels and annotations, the objects that it contains, its sync and
health on each cluster, and its recent changes. For a service, it also includes the hosts and ports, the clusters that
run the service, the calls that each client is allowed to make, and the routes.

` + cli.NamesHelp

// partsOf maps each kind to the child kinds that describe lists for it.
var partsOf = map[intent.Kind][]intent.Kind{
	intent.KindProject: {intent.KindGroup},
	intent.KindGroup:   {intent.KindService, intent.KindExternalService, intent.KindIstioResource},
	intent.KindService: {intent.KindClient, intent.KindRoute},
	intent.KindClient:  {intent.KindClientRule},
}

// recentChanges is the number of recent changes that describe shows.
const recentChanges = 5

func newDescribe(conn *cli.Connection) *cobra.Command {
	resolver := cli.NewResolver(conn, response.WithoutDeleted)
	return resolver.AddTo(&cobra.Command{
		Use:   "describe KIND NAME",
		Short: "Show an object's details, status and recent changes",
		Long:  describeLong,
		Example: "  meshwright describe service catalog\n" +
			"  meshwright describe cluster shop-1",
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			p, err := resolver.Resolve(cmd.Context(), args)
			if err != nil {
				return err
			}
			sections, err := readSections(cmd, c, p)
			if err != nil {
				return err
			}
			return printSections(cmd.OutOrStdout(), sections)
		}),
	})
}

// A section is one part of describe's output. The first section has no title.
type section struct {
	title string
	write func(io.Writer)
}

func readSections(cmd *cobra.Command, c *client.Client, p intent.Path) ([]section, error) {
	ctx := cmd.Context()
	if p.Kind() == intent.KindRollout {
		r, err := c.Rollout(ctx, p.Name())
		return []section{{"", func(w io.Writer) { writeRollout(w, &r) }}}, err
	}
	own, err := readRow(cmd, c, client.TableOptions{Path: p})
	if err != nil {
		return nil, err
	}
	var sections []section
	var listed []string // columns that are omitted because a section shows them in detail
	for _, kind := range partsOf[p.Kind()] {
		// The status of a service covers its parts.
		parts, err := readTable(cmd, c, kind, client.TableOptions{Path: p, OmitStatus: p.Kind() == intent.KindService})
		if err != nil {
			return nil, err
		}
		if len(parts.Rows) == 0 {
			continue
		}
		noun := document.NounOf(kind).Plural
		title := strings.ToUpper(noun[:1]) + noun[1:]
		sections = append(sections, section{title, func(w io.Writer) { writeTable(w, parts, allItems, "Project", "Group") }})
		if kind != intent.KindClient { // a service may allow callers other than its clients
			listed = append(listed, title)
		}
	}
	sections = slices.Insert(sections, 0, section{"", func(w io.Writer) { writeFields(w, own, listed) }})
	if p.Kind() == intent.KindService || p.Kind() == intent.KindExternalService {
		sections = append(sections, section{"Allowed callers", readCallers(ctx, c, p)})
	}
	if p.Kind() != intent.KindRoleBinding && p.Kind() != intent.KindLogicalCloud { // these kinds are not delivered to clusters
		_, writeStatus, err := clustercmd.ReadStatus(ctx, c, p, cli.FormatTable)
		if err != nil {
			return nil, err
		}
		sections = append(sections, section{"Status", writeStatus})
	}
	changes, err := c.History(ctx, client.HistoryOptions{Path: p}, recentChanges)
	if len(changes.Items) > 0 {
		sections = append(sections, section{"Recent changes", func(w io.Writer) { writeHistory(w, changes.Items, maxChangeWidth) }})
	}
	return sections, err
}

// readCallers returns a function that writes the service's allowed callers, according to the acknowledged
// configuration. The request can fail if there are too many callers, so an error replaces only this section.
func readCallers(ctx context.Context, c *client.Client, service intent.Path) func(io.Writer) {
	callers, err := c.Callers(ctx, client.Question{Service: string(service)})
	if err != nil {
		return func(w io.Writer) { cli.WriteRow(w, "Could not list the callers: "+err.Error()) }
	}
	return func(w io.Writer) { writeCallers(w, &callers) }
}

// writeFields writes the cells of a single-row table as "name: value" lines, followed by the object's annotations. It
// skips empty cells and the columns in omitted.
func writeFields(w io.Writer, table response.Table, omitted []string) {
	row := table.Rows[0]
	for i, column := range table.Columns {
		if !slices.Contains(omitted, column.Name) {
			writeField(w, column.Name, row.Cells[i])
		}
	}

	var annotations []string
	for _, key := range slices.Sorted(maps.Keys(row.Annotations)) {
		annotations = append(annotations, key+": "+row.Annotations[key])
	}
	writeField(w, "Annotations", annotations)
}

// writeField writes one line for each item, and labels the first line with name.
func writeField(w io.Writer, name string, items []string) {
	label := name + ":"
	for _, item := range items {
		cli.WriteRow(w, label, item)
		label = " "
	}
}

func printSections(out io.Writer, sections []section) error {
	var all strings.Builder
	for _, s := range sections {
		var text strings.Builder
		if err := cli.PrintValue(&text, cli.FormatTable, nil, s.write); err != nil {
			return err
		}
		if s.title == "" {
			all.WriteString(text.String())
			continue
		}
		fmt.Fprintf(&all, "\n%s:\n", s.title)
		for line := range strings.Lines(text.String()) {
			if line != "\n" {
				all.WriteString("  ")
			}
			all.WriteString(line)
		}
	}
	_, err := io.WriteString(out, all.String())
	return err
}
