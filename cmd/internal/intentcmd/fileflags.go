package intentcmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/input"
)

// fileFlags are the flags that name files of documents.
type fileFlags struct {
	input    input.Input
	values   string
	isStrict bool // refuse files with documents that would be skipped
}

func (f *fileFlags) addTo(cmd *cobra.Command) {
	cli.AddInputFlags(cmd, &f.input)
	cmd.Flags().StringVar(&f.values, "values", "", "YAML `file` with the values of the {{ .Name }} placeholders in the files.")
	cmd.Flags().BoolVar(&f.isStrict, "strict", false, "Refuse files with documents of EMCO for which Meshwright has no resource, instead of skipping them.")
}

// read reads the files, and says on stderr which entries of directories it skips.
func (f *fileFlags) read(cmd *cobra.Command) ([]document.File, []input.Omission, error) {
	if len(f.input.Names) == 0 {
		return nil, nil, cli.Usagef("no file is given: use -f FILE, -f DIRECTORY, or -f - for standard input")
	}
	f.input.Stdin = cmd.InOrStdin()
	files, omissions, err := input.ReadDocuments(f.input, f.values)
	if err != nil {
		return nil, nil, cli.Usagef("%w", err)
	}
	cli.PrintOmissions(cmd.ErrOrStderr(), omissions)
	return files, omissions, nil
}
