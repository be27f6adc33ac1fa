package intentcmd

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
)

const deleteLong = `Delete objects by their names, or those that files describe. All of them go in one transaction, which is applied
whole or not at all, as long as they fit: up to 1,000 objects.

A service goes with its clients and routes, and a client with its access points. Any other object that has others below
it is refused, unless --cascade deletes these as well. An object that does not exist is refused too, unless
--ignore-absent says that this is no mistake. An object that only a rollout has so far can be deleted, too: the
clusters that have it lose it at once.

A deleted intent stays in force on a cluster until the deletion arrives there. ` + "`meshwright status KIND NAME`" + ` lists
these clusters, and ` + "`meshwright wait --for=deleted KIND NAME`" + ` waits for them.

` + cli.NamesHelp

func newDelete(conn *cli.Connection) *cobra.Command {
	var files fileFlags
	var d deleter
	resolver := cli.NewResolver(conn, cli.WithoutDeleted)
	cmd := &cobra.Command{
		Use:   "delete KIND NAME... | -f FILE",
		Short: "Delete objects",
		Long:  deleteLong,
		Example: "  meshwright delete client catalog/frontend\n" +
			"  meshwright delete -f deploy/example/fleet.yaml --dry-run   # preview the losses of each cluster\n" +
			"  meshwright delete --cascade group prod",
		RunE: func(cmd *cobra.Command, args []string) error {
			d.isByName = len(args) > 0
			paths, err := d.listPaths(cmd, resolver, args, &files)
			if err != nil {
				return err
			}
			if err := d.open(cmd, conn); err != nil {
				return err
			}
			defer d.report.PointToDeletionStatus()
			return d.finish(d.delete(cmd.Context(), paths))
		},
	}
	files.addTo(cmd)
	d.addTo(cmd)
	cmd.Flags().BoolVar(&d.cascade, "cascade", false, "Also delete everything below the objects.")
	cmd.Flags().BoolVar(&d.ignoreAbsent, "ignore-absent", false, "Leave out objects that do not exist.")
	return resolver.AddTo(cmd)
}

// listPaths lists the objects that a command line names by arguments or by file,
// children before their parents and clusters last.
func (d *deleter) listPaths(cmd *cobra.Command, resolver *cli.Resolver, args []string, files *fileFlags) ([]intent.Path, error) {
	if (len(args) == 0) == (len(files.input.Names) == 0) {
		return nil, cli.Usagef("give either objects, such as `service catalog`, or files with -f")
	}
	if len(args) == 0 && resolver.Project+resolver.Group != "" {
		return nil, cli.Usagef("--project and --group can't be given with -f: the documents name their own project and group")
	}
	references, err := resolver.Parse(args)
	if err != nil {
		return nil, err
	}
	var paths []intent.Path
	for _, reference := range references {
		path, err := resolver.Find(cmd.Context(), reference)
		if d.ignoreAbsent && errors.As(err, new(*cli.AbsentError)) {
			continue
		} else if err != nil {
			return nil, err
		}
		paths = append(paths, path)
	}
	if len(files.input.Names) > 0 {
		docs, err := files.read(cmd)
		if err != nil {
			return nil, err
		}
		for _, d := range docs.Objects {
			// Parts are deleted with their object. An implied traffic group may have other intents, unless its group goes.
			if d.Part == "" && (!d.IsImplied || slices.ContainsFunc(docs.Objects, func(o documents.Document) bool { return o.Path == d.Path.Parent() })) {
				paths = append(paths, d.Path)
			}
		}
		slices.Reverse(paths)
	}
	slices.SortStableFunc(paths, func(a, b intent.Path) int { return depth(b) - depth(a) })
	return removeRepeated(paths), nil
}

// hasParts reports whether the objects below an object are parts of its document: those of a service or a client.
func hasParts(p intent.Path) bool {
	return p.Kind() == intent.KindService || p.Kind() == intent.KindClient
}

// depth counts the segments of a path. A cluster has the fewest.
func depth(p intent.Path) int { return strings.Count(string(p), "/") }

// removeRepeated keeps the first of equal paths.
func removeRepeated(paths []intent.Path) []intent.Path {
	seen := map[intent.Path]bool{}
	return slices.DeleteFunc(paths, func(p intent.Path) bool {
		isRepeated := seen[p]
		seen[p] = true
		return isRepeated
	})
}

// deleter carries out one delete command.
type deleter struct {
	sender
	cascade      bool
	ignoreAbsent bool
	isByName     bool // arguments name the objects, and not files
}

func (d *deleter) delete(ctx context.Context, paths []intent.Path) error {
	if d.ignoreAbsent {
		var err error
		if paths, err = d.existing(ctx, paths); err != nil {
			return err
		}
	}
	var ops []client.Operation
	for _, p := range paths {
		ops = append(ops, client.Operation{Method: intent.Delete, Path: string(p), Cascade: d.cascade || d.isByName && hasParts(p)})
	}
	return d.send(ctx, ops)
}

// existing keeps the paths that have an object, in the store or in a rollout.
func (d *deleter) existing(ctx context.Context, paths []intent.Path) ([]intent.Path, error) {
	pending, err := d.client.PendingWrites(ctx)
	if err != nil {
		return nil, err
	}
	var out []intent.Path
	for _, p := range paths {
		exists, err := d.client.Exists(ctx, p)
		if err != nil {
			return nil, err
		}
		if exists || slices.ContainsFunc(pending, func(c response.RolloutChange) bool { return c.Path == p }) {
			out = append(out, p)
		}
	}
	return out, nil
}
