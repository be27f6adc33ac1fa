package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/docs"
)

// newHelp returns the command that prints the help of a command, or a page of the documentation.
func newHelp(conn *cli.Connection) *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND | connection | docs | PAGE]",
		Short: "Print the help of a command, or a page of the documentation",
		ValidArgsFunction: func(cmd *cobra.Command, args []string, typed string) (topics []string, _ cobra.ShellCompDirective) {
			if parent, rest, err := cmd.Root().Find(args); err == nil && len(rest) == 0 {
				for _, child := range parent.Commands() {
					if child.IsAvailableCommand() {
						topics = append(topics, child.Name())
					}
				}
			}
			if len(args) == 0 {
				topics = slices.Concat(topics, []string{"connection", "docs"}, docs.Names())
			}
			isOther := func(topic string) bool { return !strings.HasPrefix(topic, typed) }
			return slices.DeleteFunc(topics, isOther), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			w := cmd.OutOrStdout()
			topic := strings.Join(args, " ")
			if found, rest, err := cmd.Root().Find(args); err == nil && len(rest) == 0 {
				return found.Help()
			}

			switch page := docs.Read(topic); {
			case topic == "connection":
				conn.PrintFlags(w)
			case topic == "docs":
				return cli.PrintValue(w, cli.FormatTable, nil, writePages)
			case page != "":
				fmt.Fprint(w, page)
			default:
				return cli.Usagef("unknown help topic %q: `meshwright --help` lists the commands, and `meshwright help docs` the pages",
					topic)
			}
			return nil
		},
	}
}

func writePages(w io.Writer) {
	cli.WriteRow(w, "PAGE", "TITLE")
	for _, name := range docs.Names() {
		title, _, _ := strings.Cut(docs.Read(name), "\n")
		cli.WriteRow(w, name, strings.TrimPrefix(title, "# "))
	}
	fmt.Fprintln(w, "\nTo read a page, run `meshwright help PAGE`.")
}
