package intentcmd

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
)

const auditLong = `Print who changed which objects, newest first: all objects, or those at and below PATH. The server keeps a limited
number of changes.`

func newAudit(conn *cli.Connection) *cobra.Command {
	f, limit := cli.FormatTable, 0
	var by string
	var since uint64
	cmd := &cobra.Command{
		Use:   "audit [PATH]",
		Short: "Print the audit log",
		Long:  auditLong,
		Example: "  meshwright audit\n" +
			"  meshwright audit --by ann /v2/projects/shop",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cli.CompletePath(conn),
		RunE: func(cmd *cobra.Command, args []string) error {
			options := client.AuditOptions{Since: intent.Revision(since)}
			if len(args) > 0 {
				options.Path = documents.RESTPath(args[0])
			}
			if cmd.Flags().Changed("by") {
				options.By = &by
			}
			list := func(c *client.Client) ([]response.HistoryEntry, error) { return c.Audit(cmd.Context(), options, limit) }
			return cli.PrintChanges(cmd, conn, limit, f, list, writeAudit)
		},
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	cli.AddLimitFlag(cmd, &limit)
	cmd.Flags().StringVar(&by, "by", "", "Print only changes by this `user`.")
	cmd.Flags().Uint64Var(&since, "since-revision", 0, "Print only changes after this `revision`.")
	return conn.AddTo(cmd)
}

func writeAudit(w io.Writer, entries []response.HistoryEntry) {
	cli.WriteRow(w, "REVISION", "AT", "BY", "EFFECT", "PATH")
	for _, e := range entries {
		cli.WriteRow(w, e.Revision, cli.FormatTime(e.At), e.By, cli.EffectName(e.Effect), e.Path)
	}
}
