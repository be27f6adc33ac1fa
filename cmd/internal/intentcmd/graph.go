package intentcmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/diagram"
)

const graphLong = `Draw a graph of the allowed calls between apps.

Each box is an app, and a frame surrounds the apps of one project that run on the same clusters. Each arrow shows the
caller's permissions and the gateways that the call passes through. If you specify a group or a project, only the calls
from and to its apps are drawn.

An arrow also shows the verdict of "meshwright why": it is dashed and red if its calls fail, and dotted and orange if
only some of them fail or the verdict is unknown.

The calls come from the stored intents. With --cluster, they come from the last revision that the cluster
acknowledged, and a note on standard error tells you if the cluster is behind.

With --at MOMENT, they come from the configuration that the clusters were assigned at that moment.
` + cli.MomentHelp + `

The default format is SVG, so redirect the output to a file. Use -o mermaid for Markdown, or -o dot for Graphviz. The
REST API provides the same graph as JSON, with more details. If the graph is too large for an SVG image, the command
fails, and lists the groups with their sizes. The other formats are always complete.

` + cli.NamesHelp

// graphFormat is the value of -o.
type graphFormat string

// String returns the flag's value.
func (f *graphFormat) String() string { return string(*f) }

// Type returns the value's placeholder in help.
func (f *graphFormat) Type() string { return "svg|mermaid|dot" }

var graphFormats = map[graphFormat]func(*response.Traffic) (string, error){
	"svg":     diagram.SVG,
	"mermaid": func(g *response.Traffic) (string, error) { return diagram.Mermaid(g), nil },
	"dot":     func(g *response.Traffic) (string, error) { return diagram.DOT(g), nil },
}

// Set sets the format. It returns an error if s is not a supported format.
func (f *graphFormat) Set(s string) error {
	if graphFormats[graphFormat(s)] == nil {
		return fmt.Errorf("must be svg, mermaid or dot")
	}
	*f = graphFormat(s)
	return nil
}

func newGraph(conn *cli.Connection) *cobra.Command {
	format := graphFormat("svg")
	cluster := ""
	resolver := cli.NewResolver(conn, response.WithoutDeleted)
	cmd := &cobra.Command{
		Use:   "graph [KIND NAME]",
		Short: "Draw a graph of the allowed calls between apps",
		Long:  graphLong,
		Example: "  meshwright graph > calls.svg\n" +
			"  meshwright graph group prod --cluster shop-1 -o mermaid",
		Args: cobra.MaximumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !cmd.Flags().Changed("output") && cli.IsTerminal(cmd.OutOrStdout()) {
				return cli.Usagef("the graph is an SVG image: save it, as in `meshwright graph > calls.svg`, or print it as text with -o mermaid")
			}
			scope, err := resolver.ResolveScope(cmd.Context(), args)
			if err != nil {
				return err
			}
			c, err := conn.Open()
			if err != nil {
				return err
			}
			graph, err := c.Traffic(cmd.Context(), string(scope), cluster, format == "svg")
			if err == nil && len(graph.Nodes) == 0 && graph.TooLarge == nil {
				err = resolver.CheckScope(cmd.Context(), scope)
			}
			if err != nil {
				return err
			}
			if graph.Note != "" {
				fmt.Fprintln(cmd.ErrOrStderr(), "note:", graph.Note)
			}
			if graph.TooLarge != nil {
				return explainTooLarge(cmd.ErrOrStderr(), graph.TooLarge)
			}
			text, err := graphFormats[format](&graph)
			if err != nil {
				return fmt.Errorf("%w; specify a group or --cluster, or use -o dot", err)
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), text)
			return err
		},
	}
	cmd.Flags().VarP(&format, "output", "o", "The output format.")
	cli.AddClusterFlag(cmd, conn, &cluster, "Draw only the calls that this `cluster` makes or serves.")
	conn.AddAtFlag(cmd)
	return resolver.AddTo(cmd)
}

// explainTooLarge lists the groups to which a graph can be narrowed, and returns the command's error.
func explainTooLarge(w io.Writer, size *response.GraphSize) error {
	choice := "a service"
	if len(size.Groups) > 1 {
		err := cli.PrintValue(w, cli.FormatTable, size, func(w io.Writer) {
			cli.WriteRow(w, "GROUP", "BOXES", "ARROWS")
			for _, g := range size.Groups {
				cli.WriteRow(w, document.FullName(g.Group), g.Boxes, g.Arrows)
			}
		})
		if err != nil {
			return err
		}
		choice = "a group, as in `meshwright graph group " + document.FullName(size.Groups[0].Group) + "`,"
	}
	return fmt.Errorf("%w; specify %s or --cluster, or use -o dot", diagram.CheckSize(size.Boxes, size.Arrows), choice)
}
