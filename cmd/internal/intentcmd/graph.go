package intentcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/diagram"
)

const graphLong = `Draw who may call whom. Each box is an app, and each arrow has the caller's permissions, and the gateways on the way.

With a path, only the calls from and to the apps of that group, or of all groups below the path, are drawn. Mermaid can
be pasted into Markdown, and dot is for Graphviz. The API has the same graph as JSON, with more details: /v2/traffic.

The graph follows from the stored intents, and with --cluster from the last revision that the cluster has confirmed.
A note on standard error says so if a cluster is behind.`

// graphFormat is the value of -o.
type graphFormat string

// String is the flag's value.
func (f *graphFormat) String() string { return string(*f) }

// Type is the name of the value in help.
func (f *graphFormat) Type() string { return "svg|mermaid|dot" }

var graphFormats = map[graphFormat]func(*response.Traffic) string{"svg": diagram.SVG, "mermaid": diagram.Mermaid, "dot": diagram.DOT}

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
	cmd := &cobra.Command{
		Use:   "graph [PATH]",
		Short: "Draw who may call whom",
		Long:  graphLong,
		Example: "  meshwright graph > calls.svg\n" +
			"  meshwright graph --cluster edge/shop-1 -o mermaid",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cli.CompletePath(conn),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := ""
			if len(args) > 0 {
				path = documents.RESTPath(args[0])
			}
			c, err := conn.Open()
			if err != nil {
				return err
			}
			graph, err := c.Traffic(cmd.Context(), path, cluster)
			if err != nil {
				return err
			}
			if graph.Note != "" {
				fmt.Fprintln(cmd.ErrOrStderr(), "note:", graph.Note)
			}
			_, err = fmt.Fprint(cmd.OutOrStdout(), graphFormats[format](&graph))
			return err
		},
	}
	cmd.Flags().VarP(&format, "output", "o", "The language of the picture.")
	cmd.Flags().StringVar(&cluster, "cluster", "", "Draw only calls from this `cluster`, and those that it answers.")
	return conn.AddTo(cmd)
}
