package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/documents"
)

// AllowKind lets the arguments of a command that takes names of one kind begin with that kind, as printed names do.
func AllowKind(cmd *cobra.Command, kind intent.Kind) *cobra.Command {
	withoutKind := func(args []string) []string {
		args = strings.Fields(strings.Join(args, " "))
		if len(args) > 1 && slices.Contains([]string{document.NounOf(kind).Singular, document.NounOf(kind).Plural}, args[0]) {
			return args[1:]
		}
		return args
	}
	check, run := cmd.Args, cmd.RunE
	if check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error { return check(cmd, withoutKind(args)) }
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return run(cmd, withoutKind(args)) }
	return cmd
}

// TakeCluster gives a command whose arguments begin with a cluster the connection's flags, and the completion of clusters.
func TakeCluster(conn *Connection, cmd *cobra.Command) *cobra.Command {
	cmd.ValidArgsFunction = NewResolver(conn, response.WithoutDeleted).CompleteNames(intent.KindCluster)
	return conn.AddTo(AllowKind(cmd, intent.KindCluster))
}

// ParseCluster returns the path of the cluster that an argument names: shop-1, acme/shop-1, cluster/shop-1 or its REST path.
func ParseCluster(arg string) (intent.Path, error) {
	name := arg
	if rest, ok := strings.CutPrefix(arg, "cluster/"); ok {
		name = rest
	} else if p, kind, _ := intent.ParsePath(documents.RESTPath(arg)); kind == intent.KindCluster {
		return p, nil
	}
	p, err := document.Reference{Kind: intent.KindCluster, Name: name}.Path()
	if err != nil {
		return "", Usagef("%q is no cluster: give a name such as shop-1, or with its provider acme/shop-1", arg)
	}
	return p, nil
}

// AddClusterFlag gives a command the flag --cluster. *name gets the cluster as the REST API takes it, with its provider.
func AddClusterFlag(cmd *cobra.Command, conn *Connection, name *string, usage string) {
	cmd.Flags().Func("cluster", usage, func(arg string) error {
		p, err := ParseCluster(arg)
		*name = p.ClusterName()
		return err
	})
	// The only error is that the flag does not exist.
	_ = cmd.RegisterFlagCompletionFunc("cluster", NewResolver(conn, response.WithoutDeleted).CompleteNames(intent.KindCluster))
}
