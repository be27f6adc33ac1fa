package intentcmd

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const auditLong = `Show who changed which objects, newest first.

Without arguments, the command shows changes to all objects. With an object, it shows changes to that object and
everything in it. The hub retains only a limited number of changes.

` + cli.NamesHelp

func newAudit(conn *cli.Connection) *cobra.Command {
	f, limit := cli.FormatTable, 0
	var by string
	var since uint64
	resolver := cli.NewResolver(conn, response.WithDeleted)
	cmd := &cobra.Command{
		Use:   "audit [KIND NAME]",
		Short: "Print the audit log",
		Long:  auditLong,
		Example: "  meshwright audit\n" +
			"  meshwright audit --by ann project shop",
		Args: cobra.MaximumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			options := client.AuditOptions{Since: intent.Revision(since)}
			scope, err := resolver.ResolveScope(cmd.Context(), args)
			if err != nil {
				return err
			}
			options.Path = string(scope)
			if cmd.Flags().Changed("by") {
				options.By = &by
			}
			list := func(c *client.Client) ([]response.HistoryEntry, error) {
				entries, err := c.Audit(cmd.Context(), options, limit)
				if err == nil && len(entries) == 0 {
					err = resolver.CheckScope(cmd.Context(), scope)
				}
				return entries, err
			}
			return cli.PrintChanges(cmd, conn, limit, f, list, writeAudit)
		},
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	cli.AddLimitFlag(cmd, &limit)
	cmd.Flags().StringVar(&by, "by", "", "Print only changes by this `user`.")
	cmd.Flags().Uint64Var(&since, "since-revision", 0, "Print only changes after this `revision`.")
	return resolver.AddTo(cmd)
}

func writeAudit(w io.Writer, entries []response.HistoryEntry) {
	cli.WriteRow(w, "REVISION", "AT", "BY", "EFFECT", "OBJECT")
	changesByRevision := map[intent.Revision]int{}
	for _, e := range entries {
		changesByRevision[e.Revision]++
	}
	for _, e := range entries {
		isSideEffect := document.IsImplicit(e.Path) && e.Effect != intent.Replaced && changesByRevision[e.Revision] > 1
		if !isSideEffect {
			cli.WriteRow(w, e.Revision, cli.FormatTime(e.At), e.By, cli.EffectName(e.Effect), e.Path)
		}
	}
}
