package intentcmd

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const rollbackLong = `Restore an object to an earlier version.

` + cli.MomentHelp + `

To list an object's versions, run ` + "`meshwright history KIND NAME`" + `. The hub validates a rollback like any other
write, and rejects it if the earlier version is no longer valid.

A service is restored as a whole, so clients and routes that were added after MOMENT are deleted. A single client or
route can't be rolled back. With --cascade, a group is restored with everything in it, in one transaction. Any other
object is restored without the objects that it contained.

` + cli.NamesHelp

func newRollback(conn *cli.Connection) *cobra.Command {
	var options client.WriteOptions
	var format cli.Format
	var cascade bool
	resolver := cli.NewResolver(conn, response.WithDeleted)
	cmd := &cobra.Command{
		Use:   "rollback KIND NAME MOMENT",
		Short: "Roll an object back to an earlier version",
		Long:  rollbackLong,
		Example: "  meshwright rollback service catalog 1 --dry-run\n" +
			"  meshwright rollback cluster shop-1 1",
		Args: cobra.RangeArgs(1, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			if lacksMoment(resolver, args) {
				return cli.Usagef("missing the revision or time to roll back to; run `meshwright history %s` to list the revisions",
					strings.Join(args, " "))
			}
			version := args[len(args)-1]
			path, err := resolver.Resolve(cmd.Context(), args[:len(args)-1])
			if err != nil {
				return err
			}
			if err := cli.CheckIsDocument(cmd, path, version); err != nil {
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
	cmd.Flags().BoolVar(&cascade, "cascade", false, "Restore a group together with everything in it.")
	cli.AddConfirmFlag(cmd.Flags(), &options.Confirm)
	return resolver.AddTo(cmd)
}

// lacksMoment reports whether args only name an object. A number is more likely a revision than a name.
func lacksMoment(resolver *cli.Resolver, args []string) bool {
	if _, err := strconv.Atoi(args[len(args)-1]); err == nil {
		return false
	}
	references, err := resolver.Parse(args)
	return err == nil && len(references) == 1
}
