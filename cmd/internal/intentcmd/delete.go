package intentcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const deleteLong = `Delete objects by name, or delete the objects that are described in files.

All objects are deleted in one transaction, so either all or none are deleted. Deleting a service also deletes its
clients and routes. To delete any other object that contains objects, specify --cascade. The command fails if an object
does not exist, unless you specify --ignore-absent.

Deleting a client, a rule or a route removes it from its service's document on the hub. Remove it from your files too,
or the next apply restores it. An apply of a set that would give back access is refused instead.

A deleted intent remains in effect on a cluster until the cluster receives the deletion. To list those clusters, run
` + "`meshwright status KIND NAME`" + `. To wait for them, run ` + "`meshwright wait --for=deleted KIND NAME`" + `.

You can also delete a client that a rollout is already deleting in waves. It is then removed from all clusters at once.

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
			"  meshwright delete -f intents.yaml --dry-run   # preview what each cluster would lose\n" +
			"  meshwright delete --cascade group prod",
		RunE: func(cmd *cobra.Command, args []string) error {
			if (len(args) == 0) == (len(files.input.Names) == 0) {
				return cli.Usagef("specify either objects, such as `service catalog`, or files with -f")
			}
			if len(args) == 0 && resolver.Project+resolver.Group != "" {
				return cli.Usagef("--project and --group cannot be used with -f, because each document specifies its own project and group")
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
	cmd.Flags().BoolVar(&options.Cascade, "cascade", false, "Also delete everything that the objects contain.")
	cmd.Flags().BoolVar(&options.IgnoreAbsent, "ignore-absent", false, "Skip objects that do not exist instead of failing.")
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
