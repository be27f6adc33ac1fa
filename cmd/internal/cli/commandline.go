package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// ExplainCommandLine returns the usage error for a command line that cobra rejected at cmd. It corrects cobra's
// message, because cobra treats any stray argument as a command name, and reports an unknown command's flags
// instead of its name.
func ExplainCommandLine(cmd *cobra.Command, err error) error {
	switch stray := cmd.Flags().Arg(0); {
	case stray == "" && cmd.ValidateArgs(nil) != nil && strings.Contains(err.Error(), "arg(s)"):
		_, arguments, _ := strings.Cut(cmd.Use, " ")
		example, _, _ := strings.Cut(cmd.Example, "\n")
		err = fmt.Errorf("specify %s, as in:\n%s", arguments, example)
	case stray == "":
	case cmd.HasSubCommands() && cmd.ValidateArgs([]string{stray}) != nil:
		err = fmt.Errorf("unknown command %q for %q", stray, cmd.CommandPath())
		if similar := suggestCommands(cmd, stray); len(similar) > 0 {
			err = fmt.Errorf("%w: did you mean %s?", err, strings.Join(similar, " or "))
		}
	case cmd.Flags().Lookup("filename") != nil && strings.HasPrefix(err.Error(), "unknown command"):
		err = fmt.Errorf("%s takes no arguments; to specify a file, use -f %s", cmd.Name(), stray)
	}
	return Usagef("%w\nSee `%s --help`.", err, cmd.CommandPath())
}

// suggestCommands returns the commands that the user may have meant by a word that is not a subcommand of cmd: those that
// cmd offers for this word, those of that name further down, or else those with a similar name.
func suggestCommands(cmd *cobra.Command, word string) (names []string) {
	for _, other := range withDescendants(cmd)[1:] {
		if other.Parent() == cmd && slices.Contains(other.SuggestFor, word) {
			return []string{other.Name()}
		} else if other.Name() == word {
			names = append(names, "`"+other.CommandPath()+"`")
		}
	}
	if len(names) > 0 {
		return names
	}
	cmd.SuggestionsMinimumDistance = 2
	return cmd.SuggestionsFor(word)
}

// withDescendants returns cmd and all commands below it.
func withDescendants(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		all = append(all, withDescendants(sub)...)
	}
	return all
}

// AllowOnly returns a usage error if the command line has a flag other than mode, the given flags and the connection flags.
func AllowOnly(cmd *cobra.Command, mode string, flags ...string) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if _, isShared := f.Annotations[connectionAnnotation]; !isShared && f.Name != mode && !slices.Contains(flags, f.Name) {
			err = Usagef("--%s cannot be used with --%s", f.Name, mode)
		}
	})
	return err
}
