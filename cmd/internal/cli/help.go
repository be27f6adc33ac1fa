package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// helpWidth is the column at which descriptions of flags are wrapped.
const helpWidth = 110

// ShowHelp prints cmd's help. It is the RunE of commands that only group subcommands.
func ShowHelp(cmd *cobra.Command, _ []string) error { return cmd.Help() }

// PrintUsage prints the part of --help that follows the command's description.
func PrintUsage(cmd *cobra.Command) error {
	w := cmd.OutOrStderr()
	fmt.Fprintln(w, "Usage:")
	if !cmd.HasSubCommands() || cmd.HasParent() {
		fmt.Fprintln(w, " ", cmd.UseLine())
	}
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintln(w, " ", cmd.CommandPath(), "COMMAND [flags]")
	}
	if cmd.HasExample() {
		fmt.Fprintf(w, "\nExamples:\n%s\n", cmd.Example)
	}
	for _, group := range cmd.Groups() {
		printCommands(w, cmd, group.Title, group.ID)
	}
	if cmd.HasAvailableSubCommands() {
		printCommands(w, cmd, "Other commands:", "")
		fmt.Fprintf(w, "\nUse `%s COMMAND --help` for more information about a command.\n", cmd.CommandPath())
	}
	if !cmd.HasParent() {
		fmt.Fprintf(w, "\n%s\n", exitHelp)
	}
	printFlags(w, cmd)
	return nil
}

// printCommands lists cmd's subcommands in the given group. An empty group selects the ungrouped subcommands.
func printCommands(w io.Writer, cmd *cobra.Command, title, group string) {
	for _, sub := range cmd.Commands() {
		if sub.GroupID != group || !sub.IsAvailableCommand() {
			continue
		}
		if title != "" {
			fmt.Fprintf(w, "\n%s\n", title)
			title = ""
		}
		fmt.Fprintf(w, "  %-*s %s\n", sub.NamePadding(), sub.Name(), sub.Short)
	}
}

// printFlags prints cmd's own flags and the connection flags in separate sections.
func printFlags(w io.Writer, cmd *cobra.Command) {
	own, connection := pflag.NewFlagSet("", pflag.ContinueOnError), pflag.NewFlagSet("", pflag.ContinueOnError)
	own.SortFlags = cmd.Flags().SortFlags
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if _, ok := f.Annotations[connectionAnnotation]; ok {
			connection.AddFlag(f)
		} else {
			own.AddFlag(f)
		}
	})
	if own.HasAvailableFlags() {
		fmt.Fprintf(w, "\nFlags:\n%s\n", strings.TrimRight(own.FlagUsagesWrapped(helpWidth), "\n"))
	}
	if connection.HasAvailableFlags() {
		fmt.Fprintf(w, "\nConnection flags:\n%s\n", strings.TrimRight(connection.FlagUsagesWrapped(helpWidth), "\n"))
	}
}
