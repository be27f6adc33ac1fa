package clustercmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const sharedTokensLong = `List shared tokens, which are join tokens that many clusters can use. To create one, run
` + "`meshwright cluster add --shared`" + `.

A cluster that joins with a shared token chooses its own name, and receives no configuration until an admin approves
it. It is then registered with the token's labels and locality, and with an east-west gateway.`

func newTokens(conn *cli.Connection) *cobra.Command {
	f := cli.FormatTable
	cmd := &cobra.Command{
		Use:     "tokens",
		Short:   "List and revoke the join tokens that many clusters can use",
		Long:    sharedTokensLong,
		Example: "  meshwright cluster tokens",
		Args:    cobra.NoArgs,
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
			tokens, err := c.SharedTokens(cmd.Context())
			if err != nil {
				return err
			}
			return cli.PrintValue(cmd.OutOrStdout(), f, tokens, func(w io.Writer) {
				cli.WriteRow(w, "ID", "PROVIDER", "LABELS", "REGION", "ZONE", "TRUST DOMAIN SUFFIX", "EXPIRES")
				for _, t := range tokens {
					cli.WriteRow(w, t.ID, t.Provider, labels.Set(t.Labels), t.Region, t.Zone, t.TrustDomainSuffix,
						cli.FormatTime(t.ExpiresAt))
				}
			})
		}),
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	cmd.AddCommand(newRevokeSharedToken(conn))
	return conn.AddTo(cmd)
}

func newRevokeSharedToken(conn *cli.Connection) *cobra.Command {
	return conn.AddTo(&cobra.Command{
		Use:     "revoke ID",
		Short:   "Revoke a shared join token",
		Long:    "Revoke a shared token and the pending join requests that use it. Clusters that are already approved are not affected.",
		Example: "  meshwright cluster tokens revoke 3f2a9c41d07be586",
		Args:    cobra.ExactArgs(1),
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			if err := c.RevokeSharedToken(cmd.Context(), args[0]); err != nil {
				return err
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), "revoked shared token", args[0])
			return err
		}),
	})
}
