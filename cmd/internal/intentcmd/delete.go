package intentcmd

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const deleteLong = `Delete objects by name, or delete the objects that are described in files.

All objects are deleted in one transaction, so either all or none are deleted. Deleting a service also deletes its
clients and routes. To delete any other object that contains objects, specify --cascade. The command fails if an object
does not exist, unless you specify --ignore-absent.

Deleting a service removes its authorization policy, so anyone can call the pods that still run. In a terminal, the
command shows such effects first, and asks whether to continue. Otherwise, or with --confirm, it only warns.

Deleting a client, a rule or a route removes it from its service's document on the hub. Remove it from your files too,
or the next apply restores it. If the document belongs to an apply set, giving back the access requires a confirmation.
Deleting a client never widens access. If the group or a route also names the client, or if its absence would open a
call, it stays in the document with ` + "`allow: []`" + ` and its deny rules. Write the same in your files.

A deleted intent remains in effect on a cluster until the cluster receives the deletion. To list those clusters, run
` + "`meshwright status KIND NAME`" + `. To wait for them, run ` + "`meshwright wait --for=deleted KIND NAME`" + `.

You can also delete a client that a rollout is already deleting in waves. It is then removed from all clusters at once.

` + cli.NamesHelp

func newDelete(conn *cli.Connection) *cobra.Command {
	var files fileFlags
	var options client.DeleteOptions
	var format cli.Format
	var isConfirmed bool
	resolver := cli.NewResolver(conn, response.WithoutDeleted)
	cmd := &cobra.Command{
		Use:   "delete KIND NAME... | -f FILE",
		Short: "Delete objects",
		Long:  deleteLong,
		Example: "  meshwright delete client catalog/frontend\n" +
			"  meshwright delete -f intents.yaml --dry-run   # preview the calls that would end\n" +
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

			var send deleteFunc
			if len(args) > 0 {
				send, err = deleteByName(cmd.Context(), c, resolver, args, options.IgnoreAbsent)
			} else {
				send, err = deleteByFile(cmd, c, &files)
			}
			if err != nil {
				return err
			}

			var shown []warning.Warning
			if cli.CanAsk(cmd) && !isConfirmed && !options.DryRun {
				if shown, err = confirmLosses(cmd, send, options); err != nil {
					return err
				}
			}
			result, err := send(options)
			if err != nil {
				return err
			}
			result.Warnings = slices.DeleteFunc(result.Warnings, func(w warning.Warning) bool { return slices.Contains(shown, w) })
			defer cli.PointToDeletionStatus(cmd.ErrOrStderr(), result.Results)
			return cli.PrintResult(cmd, format, result)
		},
	}
	files.addTo(cmd)
	addWriteFlags(cmd, &options.WriteOptions, &format)
	cmd.Flags().BoolVar(&options.Cascade, "cascade", false, "Also delete everything that the objects contain.")
	cmd.Flags().BoolVar(&options.IgnoreAbsent, "ignore-absent", false, "Skip objects that do not exist instead of failing.")
	cmd.Flags().BoolVar(&isConfirmed, "confirm", false, "Do not ask before removing authorization policies or routes, even in a terminal.")
	return resolver.AddTo(cmd)
}

// A deleteFunc sends the request that deletes a fixed list of objects.
type deleteFunc func(client.DeleteOptions) (client.WriteResult, error)

// confirmLosses previews a deletion. If the deletion removes protection or routes, confirmLosses prints these effects,
// and returns an error unless the user accepts them.
func confirmLosses(cmd *cobra.Command, send deleteFunc, options client.DeleteOptions) (shown []warning.Warning, _ error) {
	options.DryRun = true
	result, err := send(options)
	if err != nil || result.Preview == nil { // there is no preview if all objects are absent
		return nil, err
	}
	isDeleted := func(c response.ObjectChange) bool { return c.Effect == intent.Deleted }
	if !slices.ContainsFunc(result.Preview.Objects, isDeleted) {
		return nil, nil // only entries are removed, and a revocation must not wait for an answer
	}

	for _, w := range result.Preview.Warnings {
		if w.Name == warning.DestructiveChange {
			shown = append(shown, w)
		}
	}

	cli.PrintWarnings(cmd.ErrOrStderr(), shown)
	if len(shown) > 0 && !cli.Ask(cmd, "Delete anyway?") {
		return nil, errors.New("nothing was deleted")
	}
	return shown, nil
}

func deleteByFile(cmd *cobra.Command, c *client.Client, flags *fileFlags) (deleteFunc, error) {
	files, _, err := flags.read(cmd)
	if err != nil {
		return nil, err
	}
	return func(options client.DeleteOptions) (client.WriteResult, error) {
		options.Strict = flags.isStrict
		return c.Delete(cmd.Context(), files, options)
	}, nil
}

func deleteByName(ctx context.Context, c *client.Client, resolver *cli.Resolver, args []string, ignoreAbsent bool) (deleteFunc, error) {
	references, err := resolver.Parse(args)
	if err != nil {
		return nil, err
	}
	var paths []intent.Path
	for _, reference := range references {
		path, err := resolver.Find(ctx, reference)
		if ignoreAbsent && client.IsNotFound(err) {
			continue
		} else if err != nil {
			return nil, err
		}
		paths = append(paths, path)
	}
	return func(options client.DeleteOptions) (client.WriteResult, error) {
		return c.DeleteObjects(ctx, paths, options)
	}, nil
}
