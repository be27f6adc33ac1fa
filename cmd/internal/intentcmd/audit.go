package intentcmd

import (
	"io"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
)

const auditLong = `Print who changed which objects, newest first: all objects, or those at and below PATH. The server keeps a limited
number of changes.`

func newAudit(conn *cli.Connection) *cobra.Command {
	f, limit := cli.FormatTable, 0
	var by string
	var since uint64
	cmd := &cobra.Command{
		Use:   "audit [PATH]",
		Short: "Print who changed which objects",
		Long:  auditLong,
		Example: "  meshwright audit\n" +
			"  meshwright audit --by ann /v2/projects/shop",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cli.CompletePath(conn),
		RunE: func(cmd *cobra.Command, args []string) error {
			query := url.Values{"sinceRevision": {strconv.FormatUint(since, 10)}}
			if len(args) > 0 {
				query.Set("path", documents.RESTPath(args[0]))
			}
			if cmd.Flags().Changed("by") {
				query.Set("by", by)
			}
			return cli.PrintPages(cmd, conn, "/v2/audit", query, limit, f, writeAudit)
		},
	}
	cli.AddOutputFlag(cmd, &f, "How to print.")
	cli.AddLimitFlag(cmd, &limit)
	cmd.Flags().StringVar(&by, "by", "", "Print only changes by this `user`.")
	cmd.Flags().Uint64Var(&since, "since-revision", 0, "Print only changes after this `revision`.")
	return conn.AddTo(cmd)
}

func writeAudit(w io.Writer, entries []historyEntry) {
	cli.WriteRow(w, "REVISION", "AT", "BY", "EFFECT", "PATH")
	for _, e := range entries {
		cli.WriteRow(w, e.Revision, cli.FormatTime(e.At), e.By, cli.EffectName(e.Effect), e.Path)
	}
}
