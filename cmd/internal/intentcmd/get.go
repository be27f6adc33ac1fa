package intentcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const getLong = `List the objects of a kind, or print specific objects by name.

A list covers all projects that you have permission to read. Without arguments, the command lists the kinds. If an
intent's state differs between clusters, the list counts the clusters in each state. For details, use ` + "`describe`" + `.

With -o yaml or -o json, the command prints documents that can be applied again. Clients and routes have no documents of
their own: they are part of their service's document.

With --at MOMENT, the command prints the objects as they were stored at that moment, without their sync and health.
` + cli.MomentHelp + `

` + cli.NamesHelp

// formatName is an output format that only get supports.
const formatName cli.Format = "name"

// getFormat is the value of -o.
type getFormat struct{ cli.Format }

func (f *getFormat) isDocument() bool {
	return f.Format == cli.FormatYAML || f.Format == cli.FormatJSON
}

// getter holds the state of one get command.
type getter struct {
	conn     *cli.Connection
	resolver *cli.Resolver
	format   getFormat
	selector string
}

func newGet(conn *cli.Connection) *cobra.Command {
	g := &getter{conn: conn, resolver: cli.NewResolver(conn, response.WithoutDeleted)}
	cmd := &cobra.Command{
		Use:        "get [all | KIND [NAME...]]",
		SuggestFor: []string{"list", "ls"},
		Short:      "List services, clusters or other objects, or print their documents",
		Long:       getLong,
		Example: "  meshwright get services\n" +
			"  meshwright get clusters -l tier=shop\n" +
			"  meshwright get service catalog -o yaml",
		RunE: g.run,
	}
	cli.AddOutputFlag(cmd, &g.format.Format, "The output format. Defaults to table.", cli.FormatWide, formatName)
	cmd.Flags().StringVarP(&g.selector, "selector", "l", "", "List only the objects with these `labels` (key=value,...).")
	conn.AddAtFlag(cmd)
	return g.resolver.AddTo(cmd)
}

// ListClusters returns the command `cluster list`.
func ListClusters(conn *cli.Connection) *cobra.Command {
	cmd := newGet(conn)
	get := cmd.RunE
	cmd.Use = "list"
	cmd.Short = "List the clusters"
	cmd.Long = "List the clusters, like `meshwright get clusters`."
	cmd.Example = "  meshwright cluster list -l tier=shop"
	cmd.Args = cobra.NoArgs
	cmd.ValidArgsFunction = cobra.NoFileCompletions
	cmd.Flag("project").Hidden = true
	cmd.Flag("group").Hidden = true
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return get(cmd, []string{"clusters"}) }
	return cmd
}

func (g *getter) run(cmd *cobra.Command, args []string) error {
	args = strings.Fields(strings.Join(args, " "))
	if len(args) == 0 { // a script may pass a printed name as one argument
		return cli.PrintValue(cmd.OutOrStdout(), cli.FormatTable, nil, writeNouns)
	}
	c, err := g.conn.Open()
	if err != nil {
		return err
	}
	if len(args) == 1 {
		noun, err := document.ParseNoun(args[0])
		switch {
		case args[0] == "all":
			return g.listAll(cmd, c)
		case err == nil && noun.Kind != intent.KindAgentCA:
			return g.list(cmd, c, noun)
		case err != nil && !strings.Contains(args[0], "/"): // more likely a misspelled kind than a cluster
			if exists, _ := c.Exists(cmd.Context(), intent.ClusterPath(intent.DefaultProvider, args[0])); !exists {
				return cli.Usagef("%w", err)
			}
		}
	}
	if g.selector != "" {
		return cli.Usagef("specify either names or --selector, not both")
	}
	references, err := g.resolver.Parse(args)
	if err != nil {
		return err
	}
	paths := make([]intent.Path, len(references))
	for i, reference := range references {
		if paths[i], err = g.resolver.Find(cmd.Context(), reference); err != nil {
			return err
		}
	}
	switch kind := paths[0].Kind(); {
	case slices.ContainsFunc(paths, func(p intent.Path) bool { return p.Kind() != kind }):
		return cli.Usagef("all objects must be of the same kind")
	case kind == intent.KindRollout:
		return g.printRollouts(cmd, c, paths)
	case kind == intent.KindAgentCA, kind == intent.KindAgent:
		return g.printStored(cmd, c, paths)
	case g.format.isDocument():
		return g.printDocuments(cmd, c, paths)
	}
	return g.printNamed(cmd, c, paths)
}

// writeNouns lists the kinds that get supports.
func writeNouns(w io.Writer) {
	cli.WriteRow(w, "KIND", "ALIASES")
	for _, noun := range append(slices.Clone(document.Nouns), document.NounOf(intent.KindRollout)) {
		cli.WriteRow(w, noun.Plural, strings.Join(append([]string{noun.Singular}, noun.Aliases...), ", "))
	}
	fmt.Fprintln(w, "\nRun `meshwright get KIND` to list the objects of a kind.")
}

func (g *getter) tableOptions(path intent.Path) client.TableOptions {
	return client.TableOptions{
		Path: path, Project: g.resolver.Project, Group: g.resolver.Group, Selector: g.selector,
		OmitCells: g.format.Format == formatName,
	}
}

// list prints the objects of a kind.
func (g *getter) list(cmd *cobra.Command, c *client.Client, noun document.Noun) error {
	switch {
	case noun.Kind == intent.KindRollout:
		return g.printRollouts(cmd, c, nil)
	case !slices.Contains(intent.Kinds, noun.Kind):
		return cli.Usagef("get cannot list %s; run `meshwright get` for the supported kinds, or `meshwright cluster --help` for the commands that manage agents and tokens",
			noun.Plural)
	case g.format.isDocument():
		return g.listDocuments(cmd, c, noun)
	}
	table, err := readTable(cmd, c, noun.Kind, g.tableOptions(""))
	if err != nil {
		return err
	}
	if len(table.Rows) == 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), g.explainEmptyList(noun))
	}
	return g.print(cmd, table)
}

// listAll prints the clusters, the groups and their intents.
func (g *getter) listAll(cmd *cobra.Command, c *client.Client) error {
	if g.format.isDocument() {
		return cli.Usagef("to print all documents, run `meshwright export`")
	}
	isEmpty := true
	kinds := []intent.Kind{intent.KindCluster, intent.KindGroup, intent.KindService, intent.KindExternalService, intent.KindIstioResource}
	for _, kind := range kinds {
		table, err := readTable(cmd, c, kind, g.tableOptions(""))
		if err != nil {
			return err
		} else if len(table.Rows) == 0 {
			continue
		}
		if g.format.Format != formatName {
			if !isEmpty {
				fmt.Fprintln(cmd.OutOrStdout())
			}
			fmt.Fprintf(cmd.OutOrStdout(), "%ss:\n", kind)
		}
		if err := g.print(cmd, table); err != nil {
			return err
		}
		isEmpty = false
	}
	if isEmpty {
		fmt.Fprintln(cmd.ErrOrStderr(), g.explainEmptyList(document.NounOf(intent.KindCluster)))
	}
	return nil
}

func (g *getter) listDocuments(cmd *cobra.Command, c *client.Client, noun document.Noun) error {
	docs, warnings, err := c.Documents(cmd.Context(), g.resolver.Reference(noun.Kind, ""), g.selector)
	if err != nil {
		return err
	}
	cli.PrintWarnings(cmd.ErrOrStderr(), warnings)
	if len(docs)+len(warnings) == 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), g.explainEmptyList(noun))
	}
	return g.writeDocuments(cmd.OutOrStdout(), docs)
}

func (g *getter) printDocuments(cmd *cobra.Command, c *client.Client, paths []intent.Path) (err error) {
	docs := make([]map[string]any, len(paths))
	for i, p := range paths {
		if err := cli.CheckIsDocument(cmd, p, "-o", string(g.format.Format)); err != nil {
			return err
		}
		if docs[i], _, err = c.Document(cmd.Context(), p); err != nil {
			return err
		}
	}
	if len(docs) == 1 && g.format.Format == cli.FormatJSON {
		return cli.PrintValue(cmd.OutOrStdout(), cli.FormatJSON, docs[0], nil)
	}
	return g.writeDocuments(cmd.OutOrStdout(), docs)
}

func (g *getter) writeDocuments(w io.Writer, docs []map[string]any) error {
	if g.format.Format == cli.FormatJSON {
		return cli.PrintValue(w, cli.FormatJSON, docs, nil)
	}
	text, err := document.WriteYAML(docs...)
	if err == nil {
		_, err = w.Write(text)
	}
	return err
}

// explainEmptyList returns the message for an empty list, which names the filters and suggests a next step.
func (g *getter) explainEmptyList(noun document.Noun) string {
	filter := ""
	if g.selector != "" {
		filter += " with labels " + g.selector
	}
	if g.resolver.Group != "" {
		filter += " in group " + g.resolver.Group
	}
	if g.resolver.Project != "" {
		filter += " in project " + g.resolver.Project
	}
	advice := "Create one with `meshwright apply -f FILE`. To see the fields, run `meshwright explain " + noun.Singular + "`."
	if filter != "" {
		advice = "To list all of them, run `meshwright get " + noun.Plural + " -o wide`."
	} else if noun.Kind == intent.KindCluster {
		advice = cli.FirstClusterAdvice
	}
	return "Found no " + noun.Plural + filter + " that you have permission to read. " + advice
}

// printNamed prints the objects at paths, in order. They must all be of the same kind.
func (g *getter) printNamed(cmd *cobra.Command, c *client.Client, paths []intent.Path) error {
	var all response.Table
	for _, p := range paths {
		table, err := readRow(cmd, c, g.tableOptions(p))
		if err != nil {
			return err
		}
		all.Columns = table.Columns
		all.Rows = append(all.Rows, table.Rows...)
	}
	return g.print(cmd, all)
}

func (g *getter) print(cmd *cobra.Command, table response.Table) error {
	out := cmd.OutOrStdout()
	if g.format.Format == formatName {
		for _, row := range table.Rows {
			printName(out, row.Path)
		}
		return nil
	}
	size := narrow
	if g.format.Format == cli.FormatWide {
		size = allColumns
	}
	return cli.PrintValue(out, cli.FormatTable, nil, func(w io.Writer) { writeTable(w, table, size) })
}

// printName prints KIND/NAME as one word, so that the output can be passed to other commands as arguments.
func printName(w io.Writer, p intent.Path) {
	fmt.Fprintln(w, document.QualifiedName(p))
}

// printRollouts prints the rollouts at paths, or the latest rollouts if paths is nil.
func (g *getter) printRollouts(cmd *cobra.Command, c *client.Client, paths []intent.Path) error {
	hasFilter := g.selector != "" || g.resolver.Project != "" || g.resolver.Group != ""
	if hasFilter || cmd.Flags().Changed("at") {
		return cli.Usagef("--selector, --project, --group and --at cannot be used with rollouts")
	}
	all, err := readRollouts(cmd.Context(), c, paths)
	switch {
	case err != nil:
		return err
	case g.format.isDocument():
		return cli.PrintValue(cmd.OutOrStdout(), g.format.Format, all, nil)
	case len(all) == 0:
		fmt.Fprintln(cmd.ErrOrStderr(),
			"Found no rollouts that you have permission to read. To learn how to start one, run `meshwright rollout --help`.")
		return nil
	case g.format.Format == formatName:
		for _, r := range all {
			printName(cmd.OutOrStdout(), intent.Path("/v2/rollouts/"+r.Name))
		}
		return nil
	}
	return cli.PrintValue(cmd.OutOrStdout(), cli.FormatTable, nil, func(w io.Writer) { writeRollouts(w, all) })
}

func readRollouts(ctx context.Context, c *client.Client, paths []intent.Path) (all []response.Rollout, err error) {
	if paths == nil {
		return c.Rollouts(ctx)
	}
	all = make([]response.Rollout, len(paths))
	for i, p := range paths {
		if all[i], err = c.Rollout(ctx, p.Name()); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// printStored prints the agent CA as a document that can be applied again, and agents' records as they are stored.
func (g *getter) printStored(cmd *cobra.Command, c *client.Client, paths []intent.Path) error {
	if g.format.Format != "" && !g.format.isDocument() {
		return cli.Usagef("stored objects can be printed only with -o yaml or -o json")
	}
	objects := make([]map[string]any, len(paths))
	for i, p := range paths {
		if err := c.Get(cmd.Context(), p.URL(), nil, &objects[i]); err != nil {
			return err
		}
		if form := document.FormOf(p.Kind()); form != nil {
			objects[i] = map[string]any{"apiVersion": v1.APIVersion, "kind": form.Name, "spec": objects[i]["spec"]}
		}
	}
	var value any = objects
	if len(objects) == 1 {
		value = objects[0]
	}
	return cli.PrintValue(cmd.OutOrStdout(), cmp.Or(g.format.Format, cli.FormatYAML), value, nil)
}
