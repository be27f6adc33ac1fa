package intentcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/diagram"
)

const graphLong = `Draw who may call whom. Each box is an app, and each arrow has the caller's permissions, and the gateways on the way.

With a group or a project, only the calls from and to its apps are drawn. Mermaid can be pasted into Markdown, and dot
is for Graphviz. The REST API has the same graph as JSON, with more details.

The graph follows from the stored intents, and with --cluster from the last revision that the cluster has confirmed.
A note on standard error says so if a cluster is behind.

` + cli.NamesHelp

// graphFormat is the value of -o.
type graphFormat string

// String is the flag's value.
func (f *graphFormat) String() string { return string(*f) }

// Type is the name of the value in help.
func (f *graphFormat) Type() string { return "svg|mermaid|dot" }

var graphFormats = map[graphFormat]func(*response.Traffic) (string, error){
	"svg":     diagram.SVG,
	"mermaid": func(g *response.Traffic) (string, error) { return diagram.Mermaid(g), nil },
	"dot":     func(g *response.Traffic) (string, error) { return diagram.DOT(g), nil },
}

// Set takes one of the formats.
func (f *graphFormat) Set(s string) error {
	if graphFormats[graphFormat(s)] == nil {
		return fmt.Errorf("must be svg, mermaid or dot")
	}
	*f = graphFormat(s)
	return nil
}

func newGraph(conn *cli.Connection) *cobra.Command {
	format, cluster := graphFormat("svg"), ""
	resolver := cli.NewResolver(conn, response.WithoutDeleted)
	cmd := &cobra.Command{
		Use:   "graph [KIND NAME]",
		Short: "Draw who may call whom",
		Long:  graphLong,
		Example: "  meshwright graph > calls.svg\n" +
			"  meshwright graph group prod --cluster shop-1 -o mermaid",
		Args: cobra.MaximumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			scope, err := resolver.ResolveScope(cmd.Context(), args)
			if err != nil {
				return err
			}
			c, err := conn.Open()
			if err != nil {
				return err
			}
			graph, err := c.Traffic(cmd.Context(), string(scope), cluster)
			if err == nil && len(graph.Nodes) == 0 {
				err = resolver.CheckScope(cmd.Context(), scope)
			}
			if err != nil {
				return err
			}
			if graph.Note != "" {
				fmt.Fprintln(cmd.ErrOrStderr(), "note:", graph.Note)
			}
			text, err := graphFormats[format](&graph)
			if err != nil {
				return fmt.Errorf("%w; specify a group or --cluster, or use -o dot", err)
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), text)
			return err
		},
	}
	cmd.Flags().VarP(&format, "output", "o", "The language of the picture.")
	cli.AddClusterFlag(cmd, conn, &cluster, "Draw only calls from this `cluster`, and those that it answers.")
	return resolver.AddTo(cmd)
}
