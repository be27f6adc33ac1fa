package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// ExplainCommandLine returns the usage error for a command line that cobra rejected at cmd. It corrects cobra's
// message, because cobra treats any stray argument as a command name, and reports an unknown command's flags
// instead of its name.
func ExplainCommandLine(cmd *cobra.Command, err error) error {
	switch stray := cmd.Flags().Arg(0); {
	case stray == "":
	case cmd.HasSubCommands() && cmd.ValidateArgs([]string{stray}) != nil:
		err = fmt.Errorf("unknown command %q for %q", stray, cmd.CommandPath())
		cmd.SuggestionsMinimumDistance = 2
		if similar := cmd.SuggestionsFor(stray); len(similar) > 0 {
			err = fmt.Errorf("%w: did you mean %s?", err, strings.Join(similar, " or "))
		}
	case cmd.Flags().Lookup("filename") != nil && strings.HasPrefix(err.Error(), "unknown command"):
		err = fmt.Errorf("%s takes no arguments; to specify a file, use -f %s", cmd.Name(), stray)
	}
	return Usagef("%w\nSee `%s --help`.", err, cmd.CommandPath())
}
