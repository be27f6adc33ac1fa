package main

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
)

const recoverLong = `Make a stopped node the only member of its store. Use this command to recover after a majority of the members are
permanently lost.

If a majority of the members can still be started with their data directories, start them instead, so that no data is
lost. Otherwise:

  1. Stop the remaining nodes.
  2. Recover the node with the highest revision, and start it.
  3. Start the other nodes, and any new nodes, with empty data directories and --join.

Without --yes, the command changes nothing, and only prints the node's revision and the possible data loss.`

func newRecover(env cli.Environment) *cobra.Command {
	config := node.DefaultConfig()
	var file string
	var yes bool
	flags := serverFlags(&config)
	fileFlag := cli.ConfigFlag(&file)
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Recover the store from one node after a majority of members are lost",
		Long:  recoverLong,
		Example: "  meshwright admin recover --data-dir ./data\n" +
			"  meshwright admin recover --data-dir ./data --yes",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cli.ReadSettings(flags, fileFlag, env, &file); err != nil {
				return err
			}
			if err := (node.Config{EncryptionKeyFile: config.EncryptionKeyFile}).CheckFiles(); err != nil {
				return cli.Usagef("%w", err)
			}
			config.LogOutput = io.Discard // the command prints its own summary
			return recoverNode(config, yes, cmd.OutOrStdout())
		},
	}
	// The other flags of the server command are accepted, but have no effect.
	flags.VisitAll(func(f *pflag.Flag) { f.Hidden = f.Name != "data-dir" && f.Name != "encryption-key-file" })
	cmd.Flags().AddFlagSet(flags)
	cmd.Flags().AddFlagSet(fileFlag)
	cmd.Flags().BoolVar(&yes, "yes", false, "Perform the recovery. Without this flag, nothing is changed.")
	return cmd
}

func recoverNode(config node.Config, yes bool, w io.Writer) error {
	r, err := node.Recover(config, !yes)
	if err != nil {
		return err
	}
	changed := "never"
	if !r.LastChange.IsZero() {
		changed = r.LastChange.Format(time.RFC3339)
	}
	fmt.Fprintf(w, "%s contains store %s up to revision %d, last changed %s.\n", config.DataDir, r.StoreID, r.Revision, changed)
	if len(r.LostMembers) > 0 {
		fmt.Fprintf(w, "Any later writes that reached only these other members are lost:\n  %s\n", strings.Join(r.LostMembers, "\n  "))
	}
	if !yes {
		return cli.Usagef("nothing was changed; specify --yes to make this node the only member")
	}
	fmt.Fprintf(w, "This node is now the only member of store %s. Start it, and then start the other nodes with empty data directories.\n",
		r.NewStoreID)
	fmt.Fprintln(w, "Writes that only the lost members had are gone. Repeat any later quarantines, retirements and revocations first.")
	return nil
}
