package intentcmd

import (
	"cmp"
	"fmt"
	"io"
	"math"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

const diffLong = `Show the differences between files and the stored objects as a unified diff.

The hub performs the comparison, so default values and equivalent notations don't appear as differences. Nothing is
changed, and the viewer role is sufficient. To see the affected calls too, run ` + "`meshwright apply --dry-run`" + `.

With --from, the command instead compares the store at two points in its history, and shows the differences in
intents, calls and each cluster's objects.
` + cli.MomentHelp + `

The exit code is 0 if there are no differences, 1 if there are differences, and greater than 1 if the command failed.`

func newDiff(conn *cli.Connection) *cobra.Command {
	var a applier
	a.DryRun = true
	var m moments
	format := formatPatch
	cmd := &cobra.Command{
		Use:     "diff -f FILE | --from MOMENT",
		Short:   "Compare files with the store, or two revisions with each other",
		Long:    diffLong,
		Example: "  meshwright diff -f intents.yaml",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if m != (moments{}) && format == formatMarkdown {
				return cli.Usagef("-o markdown cannot be used with --from; it is only for comparing files")
			} else if m != (moments{}) {
				return m.compare(cmd, conn)
			}
			result, err := a.send(cmd, conn)
			if format == formatMarkdown {
				err = printPlan(cmd.OutOrStdout(), result.Preview, err)
			} else if err == nil { // standard output is a patch
				cli.PrintRunning(cmd.ErrOrStderr(), result.Preview)
				cli.PrintWarnings(cmd.ErrOrStderr(), result.Preview.Warnings)
				cli.PrintNeeds(cmd.ErrOrStderr(), result.Preview)
				err = printPatch(cmd.OutOrStdout(), "stored", "given", result.Preview.Documents)
			}
			if err != nil {
				return cli.FailedComparison(err)
			}
			if len(result.Preview.Documents) > 0 {
				return cli.ErrDifferent
			}
			return nil
		},
	}
	a.addTo(cmd)
	cli.AddFormatFlag(cmd, &format, "The output format: a unified diff, or Markdown for a pull request comment.",
		formatPatch, formatMarkdown)
	cmd.Flags().StringVar(&m.from, "from", "", "The `moment` (revision or time) to compare from.")
	cmd.Flags().StringVar(&m.to, "to", "", "With --from, the `moment` (revision or time) to compare to. Defaults to now.")
	cli.AddClusterFlag(cmd, conn, &m.cluster, "With --from, show calls and objects only for the cluster with this `name`.")
	return conn.AddTo(cmd)
}

const formatPatch cli.Format = "patch"

// printPatch writes a unified diff for each document.
func printPatch(w io.Writer, oldName, newName string, changes []response.DocumentChange) error {
	for _, c := range changes {
		text, err := cli.UnifiedDiff(oldName+" "+c.Name, newName+" "+c.Name, c.Before, c.After)
		if err != nil {
			return err
		}
		fmt.Fprint(w, text)
	}
	return nil
}

// moments holds the flags for comparing two points in the store's history.
type moments struct{ from, to, cluster string }

func (m moments) compare(cmd *cobra.Command, conn *cli.Connection) error {
	if m.from == "" || cmd.Flags().Changed("filename") {
		return cli.Usagef("specify either files with -f, or a revision or time with --from; --to and --cluster require --from")
	}
	if err := conn.ReadCommitted(cmd.Context()); err != nil {
		return cli.FailedComparison(err)
	}
	c, err := conn.Open()
	if err != nil {
		return err
	}
	diff, err := c.Diff(cmd.Context(), m.from, m.to, m.cluster)
	if err != nil {
		return cli.FailedComparison(err)
	}
	if err := printPatch(cmd.OutOrStdout(), m.from, cmp.Or(m.to, "now"), diff.Documents); err != nil {
		return cli.FailedComparison(err)
	}
	cli.PrintWarnings(cmd.ErrOrStderr(), diff.Warnings)
	cli.NoteFiltered(cmd.ErrOrStderr(), diff.IsFiltered)
	calls, _ := cli.FormatCalls(&diff, math.MaxInt)
	fmt.Fprint(cmd.OutOrStdout(), calls)
	err = cli.PrintObjectChanges(cmd.OutOrStdout(), &diff)
	if err == nil && len(diff.Documents)+len(diff.Traffic)+len(diff.Clusters) > 0 {
		return cli.ErrDifferent
	}
	return cli.FailedComparison(err)
}
