package clustercmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

const outageLong = `Show how the loss of a cluster would affect the other clusters.

The output lists which services still run elsewhere, which calls fail over, and which calls fail. This is only a
simulation, so nothing is changed.`

func newOutage(conn *cli.Connection) *cobra.Command {
	format := cli.FormatTable
	cmd := &cobra.Command{
		Use:     "outage CLUSTER",
		Short:   "Show the impact of losing a cluster",
		Long:    outageLong,
		Example: "  meshwright outage shop-1",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, cluster, err := openCluster(conn, args[0])
			if err != nil {
				return err
			}
			outage, err := c.Outage(cmd.Context(), cluster)
			if err != nil {
				return err
			}
			return cli.PrintValue(cmd.OutOrStdout(), format, outage, func(w io.Writer) { writeOutage(w, &outage) })
		},
	}
	cli.AddOutputFlag(cmd, &format, "The output format.")
	return cli.TakeCluster(conn, cmd)
}

func writeOutage(w io.Writer, outage *response.Outage) {
	if len(outage.Services)+len(outage.Calls) == 0 {
		fmt.Fprintf(w, "No service runs on %s.\n", intent.FormatClusters(outage.Cluster))
	}
	for _, s := range outage.Services {
		fmt.Fprintln(w, s.Text)
	}
	for _, c := range outage.Calls {
		fmt.Fprintln(w, c.Text)
	}
	cli.PrintGroupHint(w, outage.ClusterGroups)
}
