package clustercmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const acceptLong = `Let the agents of some clusters take the configuration of this store, whatever they lose by it. An agent holds back
the updates of another store than its last one, and of a restored or recovered store that lacks writes which the
cluster has. ` + "`meshwright status CLUSTER`" + ` lists the objects that would change.

The acceptance also counts for an agent that connects later. It does not cover a later restore or recovery, and it
lapses if the agent gets an update from another store first.`

func newAccept(conn *cli.Connection) *cobra.Command {
	var choice client.AcceptOptions
	cmd := &cobra.Command{
		Use:   "accept [CLUSTER...]",
		Short: "Let agents apply the updates that they hold back",
		Long:  acceptLong,
		Example: "  meshwright cluster accept shop-1\n" +
			"  meshwright cluster accept --held\n" +
			"  meshwright cluster accept --selector tier=shop",
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			if isSelecting := choice.Selector != "" || choice.OnlyHeld; isSelecting == (len(args) > 0) {
				return cli.Usagef("name the clusters, or else give --selector or --held")
			}
			for _, name := range args {
				cluster, err := cli.ParseCluster(name)
				if err != nil {
					return err
				}
				choice.Clusters = append(choice.Clusters, cluster)
			}
			done, err := c.Accept(cmd.Context(), choice)
			if err != nil {
				return err
			}
			if len(done.Clusters) == 0 {
				fmt.Fprintln(cmd.OutOrStdout(), "No cluster matches.")
			}
			for _, name := range done.Clusters {
				fmt.Fprintln(cmd.OutOrStdout(), "accepted", name)
			}
			return nil
		}),
	}
	cmd.Flags().BoolVar(&choice.OnlyHeld, "held", false, "Accept the clusters whose agents have reported a held update.")
	cmd.Flags().StringVarP(&choice.Selector, "selector", "l", "", "Accept the clusters whose labels match this `selector`, also the disconnected ones.")
	return cli.TakeCluster(conn, cmd)
}

// writeHold lists the objects that a held update would change.
func writeHold(w io.Writer, hold *intent.Hold) {
	if hold == nil || len(hold.Objects) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "WOULD BE", "KIND", "NAMESPACE", "NAME")
	for _, o := range hold.Objects {
		cli.WriteRow(w, o.Effect, o.Kind, o.Namespace, o.Name)
	}
	if more := hold.Created + hold.Replaced + hold.Deleted - len(hold.Objects); more > 0 {
		fmt.Fprintf(w, "and %d more\n", more)
	}
}
