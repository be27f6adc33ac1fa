package intentcmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/intentapi/openapi"
)

const schemaLong = `Print the JSON Schema for documents, which editors use to complete and describe fields.

The command does not contact the hub. Each node also serves the schema for its own release at /schema.json.

If your editor uses yaml-language-server, begin each file with a comment that points to the schema:

  # yaml-language-server: $schema=meshwright.schema.json

The schema checks only the structure of each document. For a more thorough check, run ` + "`meshwright validate`" + `.`

func newSchema() *cobra.Command {
	return &cobra.Command{
		Use:     "schema",
		Short:   "Print the JSON Schema of documents, for editors",
		Long:    schemaLong,
		Example: "  meshwright schema > meshwright.schema.json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			api, err := openapi.Load()
			if err != nil {
				return err
			}
			text, err := api.JSONSchema()
			if err != nil {
				return err
			}
			_, err = cmd.OutOrStdout().Write(text)
			return err
		},
	}
}
