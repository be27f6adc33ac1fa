// Command meshwright runs a Meshwright node or agent, and is the command-line client for a hub.
//
// This package implements the commands that run a node or an agent. The other commands are in the packages
// intentcmd, clustercmd, logincmd and admincmd. They all use package cli for flags, output and
// errors, and package client for HTTP requests.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/spf13/cobra"
	_ "golang.org/x/crypto/x509roots/fallback" // The container image has no file of public CAs.

	"github.com/meshwright/meshwright/cmd/internal/admincmd"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/clustercmd"
	"github.com/meshwright/meshwright/cmd/internal/intentcmd"
	"github.com/meshwright/meshwright/cmd/internal/logincmd"
	"github.com/meshwright/meshwright/intentapi/client"
)

func main() {
	cli.LimitMemory()
	os.Exit(run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr, cli.NewEnvironment(os.Environ())))
}

// run executes one command line and returns its exit code. The first SIGINT or SIGTERM stops the command
// gracefully, and a second one kills it.
func run(args []string, stdin io.Reader, stdout, stderr io.Writer, env cli.Environment) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // the next signal has its default effect

	isParsed := false
	root := newRoot(env, func() { isParsed = true })
	root.SetArgs(append([]string{}, args...)) // never nil: cobra would read os.Args
	root.SetIn(stdin)
	root.SetOut(stdout)
	root.SetErr(stderr)
	addCompletion(root)
	cmd, err := root.ExecuteContextC(ctx)
	if err != nil && !isParsed {
		err = cli.ExplainCommandLine(cmd, err)
	}
	if err != nil && !errors.Is(err, cli.ErrDifferent) && !errors.As(err, new(*cli.CallError)) {
		fmt.Fprintln(stderr, "meshwright:", err.Error())
	}
	if unreachable, ok := errors.AsType[*client.UnreachableError](err); ok {
		for _, hint := range unreachable.Hints {
			fmt.Fprintln(stderr, hint)
		}
	}
	if client.HasStatus(err, http.StatusUnauthorized) {
		fmt.Fprintln(stderr, "Sign in with `meshwright auth login`, or specify a valid token or client certificate.")
	}
	return cli.ExitCode(err)
}

const rootLong = `Meshwright generates the Istio configuration for a fleet of clusters from intents, and delivers it to them.
An intent declares who may call a service, and how.

Most commands call a hub. To begin, read ` + "`meshwright help tutorial/try`" + `. The whole documentation is built in:
` + "`meshwright help docs`" + ` lists its pages.`

// newRoot builds the command tree. parsed is called once the command line has been parsed successfully, just
// before the command runs.
func newRoot(env cli.Environment, parsed func()) *cobra.Command {
	root := &cobra.Command{
		Use:           "meshwright",
		Short:         "Generate and deliver the Istio configuration of many clusters from intents",
		Long:          rootLong,
		Example:       "  meshwright server                # in one terminal\n  meshwright apply -f intents.yaml # in another\n  meshwright status",
		Version:       describeVersion(),
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          cobra.NoArgs,
		RunE:          cli.ShowHelp,
	}
	root.SetUsageFunc(cli.PrintUsage)
	root.PersistentFlags().BoolP("help", "h", false, "Print help.")
	root.PersistentFlags().Lookup("help").Hidden = true
	conn := cli.NewConnection(env)
	root.SetHelpCommand(newHelp(conn))
	root.SetVersionTemplate("{{.Version}}\n")
	root.Flags().Bool("version", false, "Print the version.")

	admin := admincmd.Command(conn)
	admin.AddCommand(newRecover(env))
	root.AddCommand(admin, newServer(env), newAgent(env), newVersion())
	root.AddCommand(slices.Concat(intentcmd.Commands(conn), clustercmd.Commands(conn, intentcmd.ListClusters(conn)),
		logincmd.Commands(conn))...)
	cli.Group(root, "Everyday commands:", "apply", "get", "describe", "status", "why", "doctor")
	cli.Group(root, "Write intents:", "init", "explain", "validate", "diff", "edit", "delete", "export", "graph")
	cli.Group(root, "Follow and undo changes:", "wait", "rollout", "history", "rollback")
	cli.Group(root, "Connect clusters:", "cluster", "bundle", "agent")
	cli.Group(root, "Run and reach a hub:", "server", "admin", "auth", "context", "console")

	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		parsed()
		conn.SetStderr(cmd.ErrOrStderr())
		if !cli.ReadsVariables(cmd) {
			return nil
		}
		return cli.CheckVariables(root, env)
	}
	return root
}

// addCompletion adds the completion command, which writes to the root's output.
func addCompletion(root *cobra.Command) {
	root.InitDefaultCompletionCmd()
	for _, cmd := range root.Commands() {
		if cmd.Name() == "completion" {
			cmd.RunE = cli.ShowHelp // without RunE, cobra accepts any shell name
		}
	}
}
