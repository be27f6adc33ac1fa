package clustercmd

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const setStatusLong = `List the apply sets, or show the status of one apply set.

An apply set consists of the documents that were applied with ` + "`meshwright apply --set NAME`" + `. Its state is the
first of these that applies:

  RolledBack    The rollout of the last apply was aborted.
  Paused        A rollout of the documents is waiting for someone to resume or abort it.
  RollingOut    A rollout is delivering the documents.
  Drifted       Documents were changed by other means since the last apply. The next apply undoes these changes,
                but gives back access only if you confirm that.
  Failed        A cluster has rejected objects, or a problem fails one of the intents.
  Progressing   A connected cluster is not ready, or no cluster is connected.
  Ready         All connected clusters have the documents, and the pruned documents are no longer in effect on them.
                Its message names a degraded cluster, and the services that are placed on no cluster.

The tables show only the first documents and clusters that need attention. Use -o yaml to see more.`

func newSetStatus(conn *cli.Connection) *cobra.Command {
	f := cli.FormatTable
	cmd := &cobra.Command{
		Use:               "set [NAME]",
		Aliases:           []string{"sets"},
		Short:             "Show whether apply sets are in effect",
		Long:              setStatusLong,
		Example:           "  meshwright status sets\n  meshwright status set shop",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			if len(args) == 0 {
				sets, err := c.ApplySets(cmd.Context())
				if err != nil {
					return err
				}
				return cli.PrintValue(cmd.OutOrStdout(), f, sets, func(w io.Writer) { writeSets(w, sets...) })
			}
			set, err := c.ApplySet(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			return cli.PrintValue(cmd.OutOrStdout(), f, set, func(w io.Writer) { writeSetStatus(w, set) })
		}),
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	return conn.AddTo(cmd)
}

const setWaitLong = `Wait until an apply set is Ready: all connected clusters are in sync and not Progressing, the
pruned documents are no longer in effect on them, and any rollout has finished. Offline clusters are not waited for,
but at least one of the set's clusters must be ready.

The command fails as soon as the set is Failed, Drifted, Paused or RolledBack. A Degraded cluster that has the
documents only causes a warning, and so does a service that is placed on no cluster. If the timeout expires, the
command prints the set's status and fails with the cause.`

func newSetWait(conn *cli.Connection) *cobra.Command {
	var limit time.Duration
	cmd := &cobra.Command{
		Use:               "set NAME",
		Short:             "Wait until an apply set is in effect",
		Long:              setWaitLong,
		Example:           "  meshwright apply -f intents --set shop --prune\n  meshwright wait set shop --timeout 5m",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			set, err := pollSet(cmd.Context(), c, args[0], limit)
			if err != nil {
				return err
			}
			if set.State == response.SetReady {
				printSetCaveats(cmd.ErrOrStderr(), set)
				fmt.Fprintf(cmd.OutOrStdout(), "%-9s set %s\n", response.WaitReady, set.Name)
				return nil
			}

			// The error that follows matters more.
			_ = cli.PrintValue(cmd.ErrOrStderr(), cli.FormatTable, nil, func(w io.Writer) { writeSetStatus(w, set) })
			if mayBecomeReady(set.State) {
				return fmt.Errorf("set %s is not ready after %s: %s", set.Name, limit, cli.Printable(set.Message))
			}
			return fmt.Errorf("set %s is %s: %s", set.Name, set.State, cli.Printable(set.Message))
		}),
	}
	addTimeoutFlag(cmd, &limit)
	return conn.AddTo(cmd)
}

// pollSet returns the status of an apply set when it is final, or when limit has passed. It tolerates periods in
// which the hub has no majority, and after the first response also those in which it is unreachable.
func pollSet(ctx context.Context, c *client.Client, name string, limit time.Duration) (response.ApplySet, error) {
	deadline := time.Now().Add(limit)
	for isFirst := true; ; isFirst = false {
		set, err := c.ApplySet(ctx, name)
		isPending := err == nil && mayBecomeReady(set.State)
		hasLostHub := !isFirst && cli.ExitCode(err) == cli.ExitUnreachable
		isTransient := isPending || hasLostHub || client.IsTemporary(err)
		if !isTransient || time.Now().After(deadline) {
			return set, err
		}
		select {
		case <-ctx.Done():
			return set, ctx.Err()
		case <-time.After(min(time.Second, time.Until(deadline))):
		}
	}
}

// mayBecomeReady reports whether an apply set is on its way to Ready without anyone's intervention.
func mayBecomeReady(state response.ApplySetState) bool {
	return state == response.SetProgressing || state == response.SetRollingOut
}

// printSetCaveats prints what a successful wait did not verify.
func printSetCaveats(stderr io.Writer, set response.ApplySet) {
	if counts := set.Clusters; counts.Offline > 0 {
		fmt.Fprintf(stderr, "warning: skipped offline clusters (%d of %d); run `meshwright status set %s` for details\n",
			counts.Offline, counts.Total, set.Name)
	}
	switch {
	case set.Health == response.StateDegraded, len(set.Unplaced) > 0:
		cli.Warn(stderr, cli.Printable(set.Message))
	case set.Clusters.Total == 0:
		fmt.Fprintln(stderr, set.Message)
	}
	if set.Clusters.InSync > 0 && set.Health == response.StateUnknown {
		fmt.Fprintln(stderr, "health is Unknown on at least one cluster")
	}
}

func writeSets(w io.Writer, sets ...response.ApplySet) {
	cli.WriteRow(w, "SET", "STATE", "DOCUMENTS", "IN SYNC", "HEALTH", "MESSAGE")
	for _, s := range sets {
		cli.WriteRow(w, s.Name, s.State, s.Documents, fmt.Sprintf("%d/%d", s.Clusters.InSync, s.Clusters.Total), s.Health, s.Message)
	}
	cli.NoteFiltered(w, len(sets) > 0 && sets[0].IsFiltered)
}

// writeSetStatus prints the status of one apply set. The set's message names its rollout.
func writeSetStatus(w io.Writer, s response.ApplySet) {
	writeSets(w, s)
	if a := s.LastApply; a != nil {
		fmt.Fprintln(w)
		cli.WriteRow(w, "LAST APPLY", "REVISION", "BY", "MESSAGE")
		cli.WriteRow(w, cli.FormatTime(a.At), a.Revision, a.By, a.Message)
	}
	writeFirstRows(w, []any{"DRIFTED", "CHANGE"}, len(s.Drifted), s.Drifted, func(d response.DriftedDocument) []any {
		return []any{d.Path, d.Effect}
	})
	writeFirstRows(w, []any{"PENDING DELETION"}, len(s.PendingDeletions), s.PendingDeletions, func(p intent.Path) []any {
		return []any{p}
	})
	writeFirstRows(w, []any{"NEEDS ATTENTION", "SYNC", "HEALTH", "DOCUMENT", "MESSAGE"}, s.Clusters.NeedsAttention, s.Attention,
		func(c response.SetCluster) []any {
			name := intent.FormatClusters(c.Cluster)
			if c.IsOffline && c.Sync.State != response.StateOffline {
				name += " (offline)"
			}
			return []any{name, c.Sync.Label(), c.Health.State, c.Document, cli.ConditionMessage(c.Sync, c.Health)}
		})
}

// maxSetRows limits each table in an apply set's status, so that the status fits on one screen.
const maxSetRows = 5

// writeFirstRows prints a table of the first items, and how many of total it omits. It prints nothing without items.
func writeFirstRows[T any](w io.Writer, headings []any, total int, items []T, cells func(T) []any) {
	if len(items) == 0 {
		return
	}
	items = items[:min(len(items), maxSetRows)]
	fmt.Fprintln(w)
	cli.WriteRow(w, headings...)
	for _, item := range items {
		cli.WriteRow(w, cells(item)...)
	}
	cli.WriteMore(w, total-len(items), "")
}
