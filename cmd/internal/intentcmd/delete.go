package intentcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const deleteLong = `Delete objects by their names, or those that files describe. All of them go in one transaction, which is applied
whole or not at all.

A service goes with its clients and routes, and a client with its access points. Any other object that has others below
it is refused, unless --cascade deletes these as well. An object that does not exist is refused too, unless
--ignore-absent says that this is no mistake. An object that only a rollout has so far can be deleted, too: the
clusters that have it lose it at once.

A deleted intent stays in force on a cluster until the deletion arrives there. ` + "`meshwright status KIND NAME`" + ` lists
these clusters, and ` + "`meshwright wait --for=deleted KIND NAME`" + ` waits for them.

` + cli.NamesHelp

func newDelete(conn *cli.Connection) *cobra.Command {
	var files fileFlags
	var options client.DeleteOptions
	var format cli.Format
	resolver := cli.NewResolver(conn, response.WithoutDeleted)
	cmd := &cobra.Command{
		Use:   "delete KIND NAME... | -f FILE",
		Short: "Delete objects",
		Long:  deleteLong,
		Example: "  meshwright delete client catalog/frontend\n" +
			"  meshwright delete -f deploy/example/fleet.yaml --dry-run   # preview the losses of each cluster\n" +
			"  meshwright delete --cascade group prod",
		RunE: func(cmd *cobra.Command, args []string) error {
			if (len(args) == 0) == (len(files.input.Names) == 0) {
				return cli.Usagef("give either objects, such as `service catalog`, or files with -f")
			}
			if len(args) == 0 && resolver.Project+resolver.Group != "" {
				return cli.Usagef("--project and --group can't be given with -f: the documents name their own project and group")
			}
			c, err := conn.Open()
			if err != nil {
				return err
			}

			var result client.WriteResult
			if len(args) > 0 {
				result, err = deleteByName(cmd.Context(), c, resolver, args, options)
			} else {
				result, err = deleteByFile(cmd, c, &files, options)
			}
			if err != nil {
				return err
			}
			defer cli.PointToDeletionStatus(cmd.ErrOrStderr(), result.Results)
			return cli.PrintResult(cmd, format, result)
		},
	}
	files.addTo(cmd)
	addWriteFlags(cmd, &options.WriteOptions, &format)
	cmd.Flags().BoolVar(&options.Cascade, "cascade", false, "Also delete everything below the objects.")
	cmd.Flags().BoolVar(&options.IgnoreAbsent, "ignore-absent", false, "Leave out objects that do not exist.")
	return resolver.AddTo(cmd)
}

func deleteByFile(cmd *cobra.Command, c *client.Client, flags *fileFlags, options client.DeleteOptions) (client.WriteResult, error) {
	files, _, err := flags.read(cmd)
	if err != nil {
		return client.WriteResult{}, err
	}
	options.Strict = flags.isStrict
	return c.Delete(cmd.Context(), files, options)
}

func deleteByName(ctx context.Context, c *client.Client, resolver *cli.Resolver, args []string, options client.DeleteOptions) (client.WriteResult, error) {
	references, err := resolver.Parse(args)
	if err != nil {
		return client.WriteResult{}, err
	}
	var paths []intent.Path
	for _, reference := range references {
		path, err := resolver.Find(ctx, reference)
		if options.IgnoreAbsent && client.IsNotFound(err) {
			continue
		} else if err != nil {
			return client.WriteResult{}, err
		}
		paths = append(paths, path)
	}
	return c.DeleteObjects(ctx, paths, options)
}
