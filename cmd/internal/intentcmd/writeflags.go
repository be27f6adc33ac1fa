package intentcmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/manifest"
)

// addWriteFlags adds the --output, --dry-run, --message and --rollout flags to cmd.
func addWriteFlags(cmd *cobra.Command, options *client.WriteOptions, format *cli.Format, moreFormats ...cli.Format) {
	*format = cli.FormatTable
	cli.AddOutputFlag(cmd, format, "The output format of the changes. A table summarizes long output, and wide prints all of it.",
		append([]cli.Format{cli.FormatWide}, moreFormats...)...)
	cmd.Flags().BoolVar(&options.DryRun, "dry-run", false, "Show which documents and calls would change, without changing anything.")
	addMessageFlag(cmd, &options.Message)
	addFileFlag(cmd, "rollout", "YAML `file` with a strategy for delivering the change in waves. See meshwright rollout --help.",
		func(name string) error {
			text, err := manifest.ReadAsJSON(name, document.MaxBytes) // comments would lengthen the URL
			options.Rollout = string(text)
			return err
		})
}

func addMessageFlag(cmd *cobra.Command, message *string) {
	cmd.Flags().StringVarP(message, "message", "m", "",
		"The `text` to record in the history, such as a Git commit and its author. It is shortened to one line of 256 characters.")
}
