package clustercmd

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const clusterLong = `Manage clusters and their agents.

Use these commands to add a cluster, print its Helm values for Istio, quarantine or retire it, control which agents
may join, see the gateway addresses that agents report, and let agents resume paused updates.`

const tokenLong = `Create and print a join token for a cluster's agent.

The agent exchanges the token for a certificate, which it then renews automatically. A token can be used by only one
agent, and the hub can't show it again.

The token is written to standard output, and all other messages to standard error.`

const replaceUsage = "Issue the token even if the cluster has a connected agent. That agent's certificate is revoked when the token is used."

func newCluster(conn *cli.Connection) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "cluster",
		Short:   "Add clusters and manage their agents",
		Long:    clusterLong,
		Example: "  meshwright cluster add shop-1 > join.sh\n  meshwright cluster requests",
		Args:    cobra.NoArgs,
		RunE:    cli.ShowHelp,
	}
	cmd.AddCommand(newAdd(conn), newSharedTokens(conn), newRequests(conn), newApprove(conn), newDeny(conn), newGateways(conn), newValues(conn), newJoinToken(conn),
		newQuarantine(conn), newRetire(conn), newRelease(conn),
		newAccept(conn))
	return cmd
}

func newJoinToken(conn *cli.Connection) *cobra.Command {
	var validFor time.Duration
	var replace bool
	cmd := &cobra.Command{
		Use:   "token CLUSTER",
		Short: "Print a join token for an agent",
		Long:  tokenLong,
		Example: "  meshwright cluster token shop-1\n" +
			"  meshwright cluster token shop-1 --valid-for 24h > token",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, cluster, err := openCluster(conn, args[0])
			if err != nil {
				return err
			}
			token, err := c.CreateJoinToken(cmd.Context(), cluster, validFor, replace)
			if err != nil {
				return err
			}
			cli.PrintWarnings(cmd.ErrOrStderr(), token.Warnings)
			fmt.Fprintf(cmd.ErrOrStderr(), "This token lets one agent join as cluster %s until %s. Start the agent in the cluster:\n"+
				"  meshwright agent --hub HOST:PORT --join-token-file FILE\nHOST:PORT is the address at which the cluster reaches the hub's --xds-tls-addr.\n", intent.FormatClusters(token.Cluster), cli.FormatTime(token.ExpiresAt))
			_, err = fmt.Fprintln(cmd.OutOrStdout(), token.Token)
			return err
		},
	}
	cmd.Flags().DurationVar(&validFor, "valid-for", time.Hour, "How long the join token is valid, at most 168h.")
	cmd.Flags().BoolVar(&replace, "replace", false, replaceUsage)
	return cli.TakeCluster(conn, cmd)
}

// openCluster returns a client and the path of the cluster that argument names.
func openCluster(conn *cli.Connection, argument string) (*client.Client, intent.Path, error) {
	path, err := cli.ParseCluster(argument)
	if err != nil {
		return nil, "", err
	}
	c, err := conn.Open()
	return c, path, err
}
