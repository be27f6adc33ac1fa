package intentcmd

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/input"
	"github.com/meshwright/meshwright/internal/textfile"
)

// fileFlags holds the flags that select the document files to read.
type fileFlags struct {
	input    input.Input
	values   string
	isStrict bool // reject files with documents that would be skipped
}

func (f *fileFlags) addTo(cmd *cobra.Command) {
	f.addInputTo(cmd)
	cmd.Flags().BoolVar(&f.isStrict, "strict-emco", false,
		"Reject files that contain unsupported EMCO documents, instead of skipping those documents.")
}

func (f *fileFlags) addInputTo(cmd *cobra.Command) {
	cli.AddInputFlags(cmd, &f.input)
	cmd.Flags().StringVar(&f.values, "values", "", "YAML `file` with values for the {{ .Name }} placeholders in the input files.")
}

// read reads the files, and prints the skipped directory entries to stderr.
func (f *fileFlags) read(cmd *cobra.Command) ([]document.File, []input.Omission, error) {
	if len(f.input.Names) == 0 {
		return nil, nil, cli.Usagef("no input specified; use -f FILE, -f DIRECTORY, or -f - for standard input")
	}
	f.input.Stdin = cmd.InOrStdin()
	files, omissions, err := input.ReadDocuments(f.input, f.values)
	if err != nil {
		return nil, nil, cli.Usagef("%w", err)
	}
	cli.PrintOmissions(cmd.ErrOrStderr(), omissions)
	return files, omissions, nil
}

// addListFileFlag adds a flag that reads a file into list, except for its empty lines and # comments. If the flag is
// used, the list is not nil.
func addListFileFlag(cmd *cobra.Command, list *[]string, name, usage string) {
	addFileFlag(cmd, name, usage, func(file string) error {
		text, err := textfile.Read(file)
		*list = append([]string{}, *list...)
		for line := range strings.Lines(string(text)) {
			line = strings.TrimSpace(line)
			if line != "" && !strings.HasPrefix(line, "#") {
				*list = append(*list, line)
			}
		}
		return err
	})
}

// addFileFlag adds a flag that calls read with each file name, and keeps those names in the flag's annotations.
func addFileFlag(cmd *cobra.Command, name, usage string, read func(file string) error) {
	cmd.Flags().Func(name, usage, func(file string) error {
		return errors.Join(cmd.Flags().SetAnnotation(name, filesAnnotation, append(filesOf(cmd, name), file)), read(file))
	})
}

const filesAnnotation = "files"

// filesOf returns the values of a flag from [addFileFlag], or nil if the command has no such flag.
func filesOf(cmd *cobra.Command, name string) []string {
	if flag := cmd.Flags().Lookup(name); flag != nil {
		return flag.Annotations[filesAnnotation]
	}
	return nil
}
