package intentcmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const rollbackLong = `Write an object again as it was at an earlier version. ` + "`meshwright history KIND NAME`" + ` lists the versions.

The server checks the object like any other write, and refuses it if it is no longer valid. A service returns to its
state at that version with its clients and routes, and a client with its access points, in one transaction: those that
were added since are deleted. With --cascade, so does a group with everything below it. VERSION may be any revision, or
a time such as 2026-03-01T14:00:00Z. Any other object comes back without the objects that were below it.

` + cli.NamesHelp

func newRollback(conn *cli.Connection) *cobra.Command {
	var options client.WriteOptions
	var format cli.Format
	var cascade bool
	resolver := cli.NewResolver(conn, response.WithDeleted)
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
			c, err := conn.Open()
			if err != nil {
				return err
			}
			result, err := c.Rollback(cmd.Context(), path, version, cascade, options)
			if err != nil {
				return err
			}
			if len(result.Results) == 0 && result.Rollout == "" {
				result.Results = []response.OperationResult{{Path: path, Effect: intent.Unchanged}}
			}
			return cli.PrintResult(cmd, format, result)
		},
	}
	addWriteFlags(cmd, &options, &format)
	cmd.Flags().BoolVar(&cascade, "cascade", false, "Bring back a whole group.")
	cli.AddConfirmFlag(cmd.Flags(), &options.Confirm)
	return resolver.AddTo(cmd)
}
