package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/client"
)

// CheckIsDocument returns a usage error if p is a client, a client rule or a route. The error suggests the same
// command for the service. rest contains the arguments that follow the name.
func CheckIsDocument(cmd *cobra.Command, p intent.Path, rest ...string) error {
	if !p.IsEntry() {
		return nil
	}
	line := append([]string{cmd.CommandPath(), document.Name(p.Service())}, rest...)
	return Usagef("%s is part of its service's document: run `%s`", document.Name(p), strings.Join(line, " "))
}

// AllowKind lets a command that takes names of one kind accept that kind as an optional first argument, so that
// users can paste names as they are printed.
func AllowKind(cmd *cobra.Command, kind intent.Kind) *cobra.Command {
	withoutKind := func(args []string) []string {
		args = strings.Fields(strings.Join(args, " "))
		if len(args) > 1 && slices.Contains([]string{document.NounOf(kind).Singular, document.NounOf(kind).Plural}, args[0]) {
			return args[1:]
		}
		return args
	}
	check := cmd.Args
	run := cmd.RunE
	if check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error { return check(cmd, withoutKind(args)) }
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return run(cmd, withoutKind(args)) }
	return cmd
}

// TakeCluster adds the connection flags and cluster name completion to a command whose first argument is a
// cluster.
func TakeCluster(conn *Connection, cmd *cobra.Command) *cobra.Command {
	cmd.ValidArgsFunction = NewResolver(conn, response.WithoutDeleted).CompleteNames(intent.KindCluster)
	return conn.AddTo(AllowKind(cmd, intent.KindCluster))
}

// ParseCluster returns the path of the cluster that arg names. It accepts shop-1, acme/shop-1, cluster/shop-1,
// or a REST path.
func ParseCluster(arg string) (intent.Path, error) {
	name := arg
	if rest, ok := strings.CutPrefix(arg, "cluster/"); ok {
		name = rest
	} else if p, _ := parseRESTPath(arg); p.Kind() == intent.KindCluster {
		return p, nil
	}
	p, err := client.ClusterPath(name)
	if err != nil {
		return "", Usagef("%w", err)
	}
	return p, nil
}

// AddClusterFlag adds the --cluster flag to cmd. The flag sets *name to the cluster's name with its provider,
// which is the form that the REST API expects.
func AddClusterFlag(cmd *cobra.Command, conn *Connection, name *string, usage string) {
	cmd.Flags().Func("cluster", usage, func(arg string) error {
		p, err := ParseCluster(arg)
		*name = p.ClusterName()
		return err
	})
	// This fails only if the flag does not exist.
	_ = cmd.RegisterFlagCompletionFunc("cluster", NewResolver(conn, response.WithoutDeleted).CompleteNames(intent.KindCluster))
}
