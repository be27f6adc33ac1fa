package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/input"
)

// AddInputFlags adds the -f and -R flags to cmd.
func AddInputFlags(cmd *cobra.Command, in *input.Input) {
	cmd.Flags().StringArrayVarP(&in.Names, "filename", "f", nil,
		"A `file`, a directory with *.yaml, *.yml and *.json files, or - for standard input. Can be repeated.")
	cmd.Flags().BoolVarP(&in.IsRecursive, "recursive", "R", false,
		"Read the directories given with -f recursively. Hidden directories are skipped.")
}

// PrintOmissions prints the files and directories that a command skipped.
func PrintOmissions(stderr io.Writer, omissions []input.Omission) {
	for _, o := range omissions {
		fmt.Fprintf(stderr, "skipped %s: %s\n", o.Path, o.Reason)
	}
}
