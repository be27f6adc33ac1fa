package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/input"
)

// AddInputFlags gives a command the flags -f and -R.
func AddInputFlags(cmd *cobra.Command, in *input.Input) {
	cmd.Flags().StringArrayVarP(&in.Names, "filename", "f", nil, "A `file`, a directory with *.yaml, *.yml and *.json files, or - for standard input. Repeat it for several.")
	cmd.Flags().BoolVarP(&in.IsRecursive, "recursive", "R", false, "Also read the subdirectories of the directories that -f names, except for hidden ones.")
}

// PrintOmissions names the files and directories that a command has not read.
func PrintOmissions(stderr io.Writer, omissions []input.Omission) {
	for _, o := range omissions {
		fmt.Fprintf(stderr, "skipped %s: %s\n", o.Path, o.Reason)
	}
}
