package intentcmd

import (
	"os"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

// addWriteFlags gives a command the flags that say how to write, and how to print the result.
func addWriteFlags(cmd *cobra.Command, options *client.WriteOptions, format *cli.Format, moreFormats ...cli.Format) {
	*format = cli.FormatTable
	cli.AddOutputFlag(cmd, format, "The output format of the changes.", moreFormats...)
	cmd.Flags().BoolVar(&options.DryRun, "dry-run", false, "Change nothing, and show how each cluster's objects would change.")
	cmd.Flags().Func("rollout", "YAML `file` with the waves in which clusters get the change: see meshwright rollout --help.", func(name string) error {
		text, err := os.ReadFile(name)
		if err == nil {
			text, err = yaml.YAMLToJSONStrict(text) // comments would lengthen the URL
		}
		options.Rollout = string(text)
		return err
	})
}
