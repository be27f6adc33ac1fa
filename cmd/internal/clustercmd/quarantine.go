package clustercmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

const quarantineLong = `Shut out a cluster that was stolen or broken into, in one write. Its certificates, join tokens and roles stop counting,
and its connections close. The other clusters no longer call it, or admit its trust domain. No rollout waits for it.
The cluster keeps the configuration that it has.

The command lists the clusters that must enforce the quarantine and have not confirmed it yet. It also lists the private
keys that the cluster has had: replace them. Run the command again to see what remains.`

const releaseLong = `End the quarantine of a cluster. Its apps are placed there again, and its role bindings count again.
Its old certificates and join tokens stay revoked: approve its agent, or start that with a new join token.`

func newQuarantine(conn *cli.Connection) *cobra.Command {
	f := cli.FormatTable
	cmd := &cobra.Command{
		Use:     "quarantine CLUSTER",
		Short:   "Shut out a stolen cluster, and list the keys that it had",
		Long:    quarantineLong,
		Example: "  meshwright cluster quarantine shop-1",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, cluster, err := openCluster(conn, args[0])
			if err != nil {
				return err
			}
			done, err := c.Quarantine(cmd.Context(), cluster)
			if err != nil {
				return err
			}
			defer cli.PrintWarnings(cmd.ErrOrStderr(), done.Warnings)
			return cli.PrintValue(cmd.OutOrStdout(), f, done, func(w io.Writer) { writeQuarantine(w, done) })
		},
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	return cli.TakeCluster(conn, cmd)
}

func writeQuarantine(w io.Writer, q response.Quarantine) {
	fmt.Fprintf(w, "%s is quarantined since %s.\n", q.Cluster, cli.FormatTime(q.Since))
	if len(q.Unconfirmed) > 0 {
		fmt.Fprintf(w, "Not confirmed yet by %s. Run this command again to check.\n", strings.Join(q.Unconfirmed, ", "))
		cli.PrintGroupHint(w, q.ClusterGroups)
	} else {
		fmt.Fprintln(w, "Every cluster that must enforce the quarantine has confirmed it.")
	}
	switch {
	case len(q.Keys) > 0:
		fmt.Fprintln(w, "Revoke the certificates of these private keys, and replace those that are still in use:")
		cli.WriteRow(w, "KEY", "INTENT", "STILL USED BY")
	case q.HasAllKeys:
		fmt.Fprintln(w, "It has had no private key of an intent.")
	}
	for _, key := range q.Keys {
		if len(key.UsedBy) == 0 {
			cli.WriteRow(w, key.Fingerprint, key.Intent, "-")
		}
		for _, user := range key.UsedBy {
			cli.WriteRow(w, key.Fingerprint, key.Intent, user)
		}
	}
}

func newRelease(conn *cli.Connection) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "release CLUSTER",
		Short:   "End the quarantine of a cluster",
		Long:    releaseLong,
		Example: "  meshwright cluster release shop-1",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, cluster, err := openCluster(conn, args[0])
			if err != nil {
				return err
			}
			done, err := c.Release(cmd.Context(), cluster)
			if err != nil {
				return err
			}
			cli.PrintWarnings(cmd.ErrOrStderr(), done.Warnings)
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s is released. Its old certificates stay revoked: approve its agent, or give that a new join token.\n", done.Cluster)
			return err
		},
	}
	return cli.TakeCluster(conn, cmd)
}
