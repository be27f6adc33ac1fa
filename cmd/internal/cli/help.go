package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// helpWidth is the column at which descriptions of flags are wrapped.
const helpWidth = 110

// ShowHelp prints cmd's help. It is the RunE of commands that only group subcommands.
func ShowHelp(cmd *cobra.Command, _ []string) error { return cmd.Help() }

// Group lists the named subcommands of parent under a title in its help.
func Group(parent *cobra.Command, title string, names ...string) {
	parent.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, cmd := range parent.Commands() {
		if slices.Contains(names, cmd.Name()) {
			cmd.GroupID = title
		}
	}
}

// sectionAnnotation holds the title under which help lists a flag.
const sectionAnnotation = "section"

// EndSection lists the flags that have been added since the previous call under a title in help.
func EndSection(flags *pflag.FlagSet, title string) {
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Annotations[sectionAnnotation] == nil {
			_ = flags.SetAnnotation(f.Name, sectionAnnotation, []string{title}) // the flag exists
		}
	})
}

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
		title := "Commands:"
		if len(cmd.Groups()) > 0 {
			title = "Other commands:"
		}
		printCommands(w, cmd, title, "")
		fmt.Fprintf(w, "\nUse `%s COMMAND --help` for more information about a command.\n", cmd.CommandPath())
	}
	if !cmd.HasParent() && cmd.HasSubCommands() {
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

// printFlags prints cmd's flags by section. It only refers to the connection flags, which most commands have.
func printFlags(w io.Writer, cmd *cobra.Command) {
	var titles []string
	sections := map[string]*pflag.FlagSet{}
	connects := false
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if _, isShared := f.Annotations[connectionAnnotation]; isShared && cmd.Flag("context") != nil {
			connects = true
			return
		}
		title := cmp.Or(strings.Join(f.Annotations[sectionAnnotation], ""), "Flags")
		if sections[title] == nil {
			titles = append(titles, title)
			sections[title] = pflag.NewFlagSet(title, pflag.ContinueOnError)
			sections[title].SortFlags = false
		}
		sections[title].AddFlag(f)
	})

	for _, title := range titles {
		if sections[title].HasAvailableFlags() {
			fmt.Fprintf(w, "\n%s:\n%s", title, describeFlags(sections[title]))
		}
	}
	if connects {
		fmt.Fprintln(w, "\nFor --server, --context and credentials, see `meshwright help connection`.")
	}
}

// describeFlags returns the help of flags, without the [=true|false] that pflag appends to each switch.
func describeFlags(flags *pflag.FlagSet) string {
	shown := &pflag.FlagSet{}
	flags.VisitAll(func(f *pflag.Flag) {
		plain := *f
		if f.Value.Type() == "bool" {
			plain.Value = struct{ pflag.Value }{f.Value} // hides the method IsBoolFlag
		}
		shown.AddFlag(&plain)
	})
	return shown.FlagUsagesWrapped(helpWidth)
}

// PrintFlags prints the help of the connection flags.
func (c *Connection) PrintFlags(w io.Writer) {
	fmt.Fprintf(w, "Each command that calls a hub has these flags:\n\n%s", describeFlags(c.flags))
}
