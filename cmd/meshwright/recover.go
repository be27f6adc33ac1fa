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

const recoverLong = `Make a stopped node the only member of its store. This is the way back when more than half of the members are lost
for good.

As long as more than half of them can be started with their data directories, start them: then nothing is lost.
Otherwise stop the nodes that are left, recover the one with the highest revision, and start it. Then start the others,
and new ones, with empty data directories and --join.

Without --yes the command changes nothing, and prints the revision of the node and the possible data loss.`

func newRecover(env cli.Environment) *cobra.Command {
	config := node.DefaultConfig()
	var file string
	var yes bool
	flags, fileFlag := serverFlags(&config), cli.ConfigFlag(&file)
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Continue with one node after most members were lost",
		Long:  recoverLong,
		Example: "  meshwright recover --data-dir ./data\n" +
			"  meshwright recover --data-dir ./data --yes",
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
	// The server's other settings may be given, but have no effect.
	flags.VisitAll(func(f *pflag.Flag) { f.Hidden = f.Name != "data-dir" && f.Name != "encryption-key-file" })
	cmd.Flags().AddFlagSet(flags)
	cmd.Flags().AddFlagSet(fileFlag)
	cmd.Flags().BoolVar(&yes, "yes", false, "Make the change.")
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
	fmt.Fprintf(w, "%s has store %s up to revision %d, last changed %s.\n", config.DataDir, r.StoreID, r.Revision, changed)
	if len(r.LostMembers) > 0 {
		fmt.Fprintf(w, "Writes that these members acknowledged later, without this node, are lost:\n  %s\n", strings.Join(r.LostMembers, "\n  "))
	}
	if !yes {
		return cli.Usagef("nothing was changed: give --yes to make this node the only member")
	}
	fmt.Fprintf(w, "This node is now the only member of store %s. Start it, and then the others with empty data directories.\n", r.NewStoreID)
	return nil
}
