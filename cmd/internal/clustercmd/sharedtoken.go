package clustercmd

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const sharedTokensLong = `List shared tokens, which are join tokens that many clusters can use.

A cluster that joins with a shared token chooses its own name, and receives no configuration until an admin approves
it. It is then registered with the token's labels and locality, and with an east-west gateway.`

const createSharedTokenLong = `Create a join token that many clusters of a provider can use, and print a shell script that joins a cluster.

Run the script for each cluster, with the environment variable CLUSTER set to the cluster's name. That name is also
used as the cluster's Istio network. The script installs the agent, istiod and an east-west gateway, and labels the
Kubernetes nodes that have no locality. For clusters in several regions or zones, create a token for each.

The script is written to standard output, and all other messages to standard error.`

func newSharedTokens(conn *cli.Connection) *cobra.Command {
	f := cli.FormatTable
	cmd := &cobra.Command{
		Use:     "shared-tokens",
		Short:   "List, create and revoke join tokens that many clusters can use",
		Long:    sharedTokensLong,
		Example: "  meshwright cluster shared-tokens",
		Args:    cobra.NoArgs,
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
			tokens, err := c.SharedTokens(cmd.Context())
			if err != nil {
				return err
			}
			return cli.PrintValue(cmd.OutOrStdout(), f, tokens, func(w io.Writer) {
				cli.WriteRow(w, "ID", "PROVIDER", "LABELS", "REGION", "ZONE", "TRUST DOMAIN SUFFIX", "EXPIRES")
				for _, t := range tokens {
					cli.WriteRow(w, t.ID, t.Provider, labels.Set(t.Labels), t.Region, t.Zone, t.TrustDomainSuffix, cli.FormatTime(t.ExpiresAt))
				}
			})
		}),
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	cmd.AddCommand(newCreateSharedToken(conn), newRevokeSharedToken(conn))
	return conn.AddTo(cmd)
}

func newCreateSharedToken(conn *cli.Connection) *cobra.Command {
	var options client.SharedTokenOptions
	var validFor time.Duration
	cmd := &cobra.Command{
		Use:     "create PROVIDER",
		Short:   "Create a shared join token and print its join script",
		Long:    createSharedTokenLong,
		Example: "  meshwright cluster shared-tokens create edge --label tier=shop --region eu-north --trust-domain-suffix shops.example > join.sh",
		Args:    cobra.ExactArgs(1),
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			token, err := c.CreateSharedToken(cmd.Context(), args[0], options, validFor)
			if err != nil {
				return err
			}
			return printScript(cmd, token, fmt.Sprintf("Clusters can request to join with shared token %s until %s.", token.ID, cli.FormatTime(token.ExpiresAt)))
		}),
	}
	cmd.Flags().StringToStringVar(&options.Labels, "label", nil, "The `KEY=VALUE` labels for each cluster, which placements use to select clusters.")
	cmd.Flags().StringVar(&options.Region, "region", "", "The `region` of each cluster.")
	cmd.Flags().StringVar(&options.Zone, "zone", "", "The `zone` of each cluster.")
	cmd.Flags().StringVar(&options.TrustDomainSuffix, "trust-domain-suffix", "", "The parent `domain` of the clusters' trust domains, each of which is CLUSTER.DOMAIN. Defaults to the suffix of global names, such as mesh.internal.")
	cmd.Flags().DurationVar(&validFor, "valid-for", 7*24*time.Hour, "How long the token is valid, at most 2160h.")
	return conn.AddTo(cmd)
}

func newRevokeSharedToken(conn *cli.Connection) *cobra.Command {
	return conn.AddTo(&cobra.Command{
		Use:     "revoke ID",
		Short:   "Revoke a shared join token",
		Long:    "Revoke a shared token and the pending join requests that use it. Clusters that are already approved are not affected.",
		Example: "  meshwright cluster shared-tokens revoke 3f2a9c41d07be586",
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
