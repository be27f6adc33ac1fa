package intentcmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const rollbackLong = `Write an object again as it was at an earlier version. ` + "`meshwright history KIND NAME`" + ` lists the versions.

The server checks the object like any other write, and refuses it if it is no longer valid. A service returns to its
state at that version with its clients and routes, and a client with its access points, in one transaction: those that
were added since are deleted. With --cascade, so does a group with everything below it. For these three, VERSION may be
any revision, or a time. Any other object comes back without the objects that were below it.

` + cli.NamesHelp

func newRollback(conn *cli.Connection) *cobra.Command {
	f, dryRun, cascade, confirm := cli.FormatTable, false, false, ""
	var rollout strategyFlag
	resolver := cli.NewResolver(conn, cli.WithDeleted)
	cmd := &cobra.Command{
		Use:   "rollback KIND NAME VERSION",
		Short: "Roll an object back to an earlier version",
		Long:  rollbackLong,
		Example: "  meshwright rollback service catalog 1 --dry-run\n" +
			"  meshwright rollback cluster shop-1 1",
		Args: cobra.RangeArgs(2, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			version := args[len(args)-1]
			path, err := resolver.Resolve(cmd.Context(), args[:len(args)-1])
			if err != nil {
				return err
			}
			write := (*client.Client).Rollback
			if hasParts(path) || cascade && path.Kind() == intent.KindGroup {
				write = (*client.Client).RestoreIntent
			} else if cascade {
				return cli.Usagef("--cascade needs a group")
			}
			c, err := conn.Open()
			if err != nil {
				return err
			}
			result, err := write(c, cmd.Context(), path, version, client.WriteOptions{DryRun: dryRun, Confirm: confirm, Rollout: string(rollout)})
			if err != nil {
				return err
			}
			if dryRun {
				return cli.PrintPreview(cmd.OutOrStdout(), cmd.ErrOrStderr(), f, result.Preview)
			}
			report := cli.ChangeReport{Out: cmd.OutOrStdout(), Stderr: cmd.ErrOrStderr(), Format: f}
			if result.Results != nil && len(result.Results) == 0 {
				report.Add(cli.Change{Path: path, Effect: cli.EffectName(intent.Unchanged)})
			}
			report.AddResult(result, cli.Change{Path: path, Effect: "restored"})
			return report.Finish(nil)
		},
	}
	rollout.addTo(cmd)
	cmd.Flags().BoolVar(&cascade, "cascade", false, "Bring back a whole group. VERSION is then any revision, or a time such as 2026-03-01T14:00:00Z.")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "Change nothing, and show how each cluster's objects would change.")
	cli.AddConfirmFlag(cmd.Flags(), &confirm)
	cli.AddOutputFlag(cmd, &f, "The output format of the changes.")
	return resolver.AddTo(cmd)
}
