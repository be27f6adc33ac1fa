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

const requestsLong = `List the agents that are waiting for approval.

These are the agents of new clusters that use a shared token, and agents whose certificate or join token is no longer
valid. KEY is the fingerprint of the agent's key. Before you approve an agent, compare KEY with the fingerprint in
the agent's log.`

const denyLong = `Deny the waiting agent with the given key fingerprint.

The request stays in the list for up to a week, and you can still approve it during that time.`

func newRequests(conn *cli.Connection) *cobra.Command {
	f := cli.FormatTable
	cmd := &cobra.Command{
		Use:     "requests",
		Short:   "List the agents that are waiting for approval",
		Long:    requestsLong,
		Example: "  meshwright cluster requests",
		Args:    cobra.NoArgs,
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
			list, err := c.JoinRequests(cmd.Context())
			if err != nil {
				return err
			}
			return cli.PrintValue(cmd.OutOrStdout(), f, list, func(w io.Writer) {
				writeJoinRequests(w, list.Items)
				cli.WriteMore(w, list.Total-len(list.Items), "")
			})
		}),
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	return conn.AddTo(cmd)
}

func writeJoinRequests(w io.Writer, requests []response.JoinRequest) {
	cli.WriteRow(w, "JOIN REQUEST", "KEY", "STATE", "SINCE", "ADDRESS", "REASON")
	for _, r := range requests {
		if r.NameTaken {
			r.Reason += ", and the cluster is already registered"
		}
		cli.WriteRow(w, intent.FormatClusters(r.Cluster), r.Key, describeDecision(r.Denied), cli.FormatTime(r.Since), r.Address, r.Reason)
	}
}

func describeDecision(isDenied bool) string {
	if isDenied {
		return "Denied"
	}
	return "Waiting"
}

func newDeny(conn *cli.Connection) *cobra.Command {
	return cli.TakeCluster(conn, &cobra.Command{
		Use:     "deny CLUSTER KEY",
		Short:   "Deny an agent's join request",
		Long:    denyLong,
		Example: "  meshwright cluster deny shop-17 9b74c9897bac770ffc029102a200c5de",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, cluster, err := openCluster(conn, args[0])
			if err != nil {
				return err
			}
			if err := c.DenyAgent(cmd.Context(), cluster, args[1]); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: denied the agent with key %s\n", cluster.ShortClusterName(), args[1])
			return err
		},
	})
}
