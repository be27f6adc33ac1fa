package clustercmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const resumeLong = `Let the agents of the specified clusters resume updates and apply this hub's configuration, even if that deletes
or reverts objects.

An agent pauses updates when they come from a different store than before, or from a restored or recovered store
that is missing writes that the cluster has already received.
Run ` + "`meshwright status CLUSTER`" + ` to list the objects that would change.

If an update would admit callers that the cluster now refuses, the command lists their identities and requires
--confirm. If the hub has lost a quarantine, quarantine that cluster again. An agent that knew of the quarantine stays
paused until you do, or until you name the cluster's trust domain with --readmit.

The acceptance also applies to an agent that connects later. It does not cover a later restore or recovery, and it
expires if the agent first receives an update from another store.

An installer also pauses updates, but this command can't resume it. In that cluster, run
` + "`meshwright bundle install --once --accept-new-source`" + ` instead.`

func newResume(conn *cli.Connection) *cobra.Command {
	var choice client.AcceptOptions
	cmd := &cobra.Command{
		Use:   "resume [CLUSTER...]",
		Short: "Let agents resume paused updates",
		Long:  resumeLong,
		Example: "  meshwright cluster resume shop-1\n" +
			"  meshwright cluster resume --paused\n" +
			"  meshwright cluster resume --selector tier=shop",
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			if isSelecting := choice.Selector != "" || choice.OnlyPaused; isSelecting == (len(args) > 0) {
				return cli.Usagef("specify either cluster names, or --selector or --paused")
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
				fmt.Fprintln(cmd.OutOrStdout(), "No matching clusters with an agent found. If an installer has paused, `meshwright status CLUSTER` says what to do.")
			}
			for _, name := range done.Clusters {
				fmt.Fprintln(cmd.OutOrStdout(), "resumed", response.DescribeClusters(done.ClusterGroups, name))
			}
			return nil
		}),
	}
	cmd.Flags().BoolVar(&choice.OnlyPaused, "paused", false, "Select the clusters whose agents have reported a paused update.")
	cmd.Flags().StringVarP(&choice.Selector, "selector", "l", "",
		"Select the clusters whose labels match this `selector`, including disconnected clusters.")
	cmd.Flags().BoolVar(&choice.Confirm, "confirm", false, "Accept even if that admits callers that the clusters now refuse.")
	cmd.Flags().StringSliceVar(&choice.Readmit, "readmit", nil, "Admit these trust `domains` although they were quarantined.")
	return cli.TakeCluster(conn, cmd)
}

// writePausedUpdate lists the identities that a paused update would admit, and the objects that it would change.
func writePausedUpdate(w io.Writer, hold *intent.PausedUpdate) {
	if hold == nil {
		return
	}
	if len(hold.QuarantinedDomains)+hold.Admitted > 0 {
		fmt.Fprintln(w, "\nWOULD ADMIT")
	}
	for _, domain := range hold.QuarantinedDomains {
		fmt.Fprintf(w, "the trust domain %s, whose quarantine this store has lost\n", domain)
	}
	for _, identity := range hold.DescribeIdentities() {
		fmt.Fprintln(w, identity)
	}

	if len(hold.Objects) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "WOULD BE", "KIND", "NAMESPACE", "NAME")
	for _, o := range hold.Objects {
		cli.WriteRow(w, o.Effect, o.Kind, o.Namespace, o.Name)
	}
	cli.WriteMore(w, hold.Created+hold.Replaced+hold.Deleted-len(hold.Objects), "")
}
