package intentcmd

import (
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const rolloutLong = `Monitor and control rollouts, which deliver a change to clusters in waves.

To start a rollout, pass --rollout FILE to ` + "`apply`, `delete` or `rollback`" + `. The file contains a strategy such as:

  waves:
    - matchLabels: {ring: canary}
    - percent: 25          # the remaining clusters form the last wave
  soak: 10m                # how long each wave is monitored; the default is 6m, and 0s means none

The change is stored at once, but each cluster keeps the previous version until its wave. Waves skip offline
clusters, unless other clusters depend on them. If a cluster rejects the change or stays Degraded, or if the changed
calls keep failing, the rollout is aborted: the previous version is stored again, and a write that repeats the change is
rejected. If the changed calls are denied, the rollout pauses. A group has at most one rollout at a time.`

func newRollout(conn *cli.Connection) *cobra.Command {
	cmd := &cobra.Command{
		Use: "rollout", Short: "Monitor and control changes that are delivered in waves", Long: rolloutLong,
		Example: "  meshwright rollout list", Args: cobra.NoArgs, RunE: cli.ShowHelp,
	}
	cmd.AddCommand(newRolloutList(conn), newRolloutStatus(conn),
		newRolloutAction(conn, waves.Pause, "Pause a rollout at its current step"),
		newRolloutAction(conn, waves.Resume, "Resume a paused rollout, and accept the denials that it shows"),
		newRolloutAction(conn, waves.Promote, "Skip a rollout's current wait and its checks"),
		newRolloutAction(conn, waves.Abort, "Abort a rollout and revert its change on all clusters"),
		newRolloutAction(conn, waves.Forget, "Allow the change of an aborted rollout to be applied again"))
	return cmd
}

func newRolloutList(conn *cli.Connection) *cobra.Command {
	format := cli.FormatTable
	cmd := &cobra.Command{
		Use: "list", Short: "List the latest rollouts", Example: "  meshwright rollout list", Args: cobra.NoArgs,
		Long: "List the latest 100 rollouts whose objects you have permission to read, newest first.",
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
			all, err := c.Rollouts(cmd.Context())
			if err != nil {
				return err
			}
			return cli.PrintValue(cmd.OutOrStdout(), format, all, func(w io.Writer) { writeRollouts(w, all) })
		}),
	}
	cli.AddOutputFlag(cmd, &format, "The output format.")
	return conn.AddTo(cmd)
}

func writeRollouts(w io.Writer, all []response.Rollout) {
	cli.WriteRow(w, "NAME", "PHASE", "STEP", "STARTED", "BY", "DESCRIPTION", "MESSAGE")
	for _, r := range all {
		cli.WriteRow(w, r.Name, r.Phase, fmt.Sprintf("%d/%d", r.Reached, len(r.Steps)), cli.FormatTime(r.CreatedAt), r.By,
			r.Strategy.Description, r.ChangeMessage)
	}
}

func newRolloutStatus(conn *cli.Connection) *cobra.Command {
	format := cli.FormatTable
	wait := false
	var limit time.Duration
	cmd := &cobra.Command{
		Use: "status NAME", Short: "Show a rollout's progress", Example: "  meshwright rollout status 42 --wait", Args: cobra.ExactArgs(1),
		Long: "Show a rollout's progress: its changes, what it is waiting for, which clusters receive the new configuration,\nthe evidence that each cluster has applied it, and the changed calls that keep failing.",
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			var deadline time.Time
			if wait {
				deadline = time.Now().Add(limit)
			}
			r, err := followRollout(cmd, c, path.Base(args[0]), deadline)
			if err == nil {
				err = cli.PrintValue(cmd.OutOrStdout(), format, r, func(w io.Writer) { writeRollout(w, &r) })
			}
			switch {
			case err != nil, !wait, r.Phase == waves.Succeeded:
				return err
			case r.Phase == waves.Paused:
				return fmt.Errorf("rollout %s is paused: run `meshwright rollout abort %[1]s`, or, if all of its change is good, `meshwright rollout resume %[1]s`",
					r.Name)
			case r.Phase.IsFinal():
				return fmt.Errorf("rollout %s did not succeed", r.Name)
			}
			return fmt.Errorf("rollout %s has not ended within %s, and continues", r.Name, limit)
		}),
	}
	cmd.Flags().BoolVar(&wait, "wait", false, "Wait until the rollout has ended or is paused, and fail unless it has succeeded.")
	cmd.Flags().DurationVar(&limit, "timeout", 2*time.Hour, "How long --wait waits.")
	cli.AddOutputFlag(cmd, &format, "The output format.")
	return conn.AddTo(cli.AllowKind(cmd, intent.KindRollout))
}

// followRollout fetches a rollout. Until deadline, it polls while the rollout runs, tolerates periods in
// which the hub is unreachable, and writes progress to standard error.
func followRollout(cmd *cobra.Command, c *client.Client, name string, deadline time.Time) (response.Rollout, error) {
	for last := ""; ; {
		r, err := c.Rollout(cmd.Context(), name)
		isFatal := err != nil && (last == "" || cli.ExitCode(err) != cli.ExitUnreachable)
		hasStopped := r.Phase.IsFinal() || r.Phase == waves.Paused
		if hasStopped || isFatal || time.Now().After(deadline) {
			return r, err
		}
		line := rolloutHeadline(&r)
		if err != nil {
			line = err.Error()
		}
		if line != last {
			last = line
			fmt.Fprintln(cmd.ErrOrStderr(), line)
		}
		select {
		case <-cmd.Context().Done():
			return r, cmd.Context().Err()
		case <-time.After(time.Second):
		}
	}
}

func newRolloutAction(conn *cli.Connection, action waves.Action, short string) *cobra.Command {
	var message string
	var isFull bool
	cmd := &cobra.Command{
		Use: string(action) + " NAME", Short: short, Example: "  meshwright rollout " + string(action) + " 42", Args: cobra.ExactArgs(1),
		Long: short + ".\n\nThis requires the same roles as making the rollout's change.",
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			if isFull {
				action = waves.Complete
			}
			r, err := c.ControlRollout(cmd.Context(), path.Base(args[0]), action, message)
			if err == nil {
				fmt.Fprintln(cmd.OutOrStdout(), rolloutHeadline(&r))
				cli.PrintWarnings(cmd.ErrOrStderr(), r.Warnings)
			}
			return err
		}),
	}
	addMessageFlag(cmd, &message)
	if action == waves.Promote {
		cmd.Flags().BoolVar(&isFull, "full", false,
			"Skip all remaining waits, so that all clusters receive the change, or its rollback, at once.")
	}
	return conn.AddTo(cli.AllowKind(cmd, intent.KindRollout))
}

func rolloutHeadline(r *response.Rollout) string {
	parts := slices.DeleteFunc([]string{string(r.Phase), r.Reason, r.Message}, func(s string) bool { return s == "" })
	return "rollout " + r.Name + ": " + strings.Join(parts, "; ")
}

// countRolloutClusters counts the states of the clusters that an active rollout has reached, and the other clusters.
func countRolloutClusters(r *response.Rollout) string {
	sync := response.Tally{}
	others := 0
	for _, step := range r.Steps {
		for _, name := range step.Clusters {
			n := len(response.ExpandClusters([]string{name}, r.ClusterGroups))
			if c, isReached := r.Clusters[name]; isReached {
				sync[c.Sync.State] += n
			} else {
				others += n
			}
		}
	}
	if others == 0 {
		return cli.DescribeSync(sync)
	}
	return fmt.Sprintf("%s; %d more in other steps", cli.DescribeSync(sync), others)
}

// maxLaggingNames limits the clusters that [describeLaggingClusters] names.
const maxLaggingNames = 20

// describeLaggingClusters counts and names the clusters that a rollout has ended without.
func describeLaggingClusters(r *response.Rollout) string {
	clusters := response.ExpandClusters(r.Lagging, r.ClusterGroups)
	names := intent.FormatClusters(clusters[:min(len(clusters), maxLaggingNames)]...)
	if more := len(clusters) - maxLaggingNames; more > 0 {
		names = abbrev.WithMore(names, more) + " (see lagging in -o yaml)"
	}
	if r.Phase == waves.RolledBack {
		return fmt.Sprintf("clusters that may still have the change: %d; %s", r.LaggingClusters, names)
	}
	return fmt.Sprintf("clusters that still lack the change: %d; %s", r.LaggingClusters, names)
}

func rolloutVerb(m intent.Method) string {
	if m == intent.Delete {
		return "deletes"
	}
	return "writes"
}

func writeRollout(w io.Writer, r *response.Rollout) {
	fmt.Fprintln(w, rolloutHeadline(r))
	if len(r.Clusters) > 0 {
		fmt.Fprintln(w, " ", countRolloutClusters(r))
	}
	if r.LaggingClusters > 0 {
		fmt.Fprintln(w, " ", describeLaggingClusters(r))
	}
	if r.ChangeMessage != "" {
		writeLine(w, "  message: %s", r.ChangeMessage)
	}
	for _, c := range r.Changes {
		fmt.Fprintf(w, "  %s %s\n", rolloutVerb(c.Method), document.Name(c.Path))
	}
	if r.BlocksRepetition {
		fmt.Fprintf(w, "Each document of this change is rejected until you correct or revert it. To allow it unchanged, run: meshwright rollout forget %s\n",
			r.Name)
	}
	cli.PrintWarnings(w, r.Warnings)
	fmt.Fprintln(w)
	cli.WriteRow(w, "WAVE", "STEP", "CLUSTER", "CONFIGURATION", "SYNC", "HEALTH", "EVIDENCE", "MESSAGE")
	for i, step := range r.Steps {
		gets := "old"
		if i < r.Reached {
			gets = "new"
		}
		for _, name := range step.Clusters {
			c := r.Clusters[name]
			cli.WriteRow(w, step.Wave, i+1, response.DescribeClusters(r.ClusterGroups, name), gets, c.Sync.Label(),
				c.Health.State, c.Evidence, cli.ConditionMessage(c.Sync, c.Health))
		}
	}
	writeRolloutCalls(w, r)
	if r.Phase.IsFinal() { // after the rollout, only its events show how the clusters acknowledged the change
		fmt.Fprintln(w)
		cli.WriteRow(w, "EVENT", "REASON")
		for _, e := range r.Events {
			cli.WriteRow(w, e.Action, e.Reason)
		}
	}
	cli.PrintGroupHint(w, r.ClusterGroups)
}

func writeRolloutCalls(w io.Writer, r *response.Rollout) {
	if len(r.FailedCalls) > 0 {
		fmt.Fprintln(w)
		cli.WriteRow(w, "EFFECT", "USUAL", "RECENT", "LAST SEEN", "CLUSTERS", "FAILED CALL")
	}
	for _, c := range r.FailedCalls {
		usual := "unknown"
		if c.UsualRate != nil {
			usual = fmt.Sprint(*c.UsualRate, "/h")
		}
		clusters := response.DescribeClusters(r.ClusterGroups, c.Clusters...)
		cli.WriteRow(w, c.Effect, usual, fmt.Sprint(c.RecentRate, "/h"), cli.FormatTime(c.LastSeen), clusters, c.Message)
	}
	writeNotes(w, describeSilentClusters(r))
}

// describeSilentClusters returns one note for each reason for which a rollout doesn't learn of its clusters' failed calls.
func describeSilentClusters(r *response.Rollout) (notes []string) {
	silent := map[string][]string{} // by the reason
	for _, name := range slices.SortedFunc(maps.Keys(r.Clusters), natural.Compare) {
		if reason := r.Clusters[name].Reporting.Reason(); reason != "" {
			silent[reason] = append(silent[reason], name)
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(silent)) {
		notes = append(notes, "Failed calls are unknown, because "+reason+": "+cli.DescribeClusters(r.ClusterGroups, silent[reason]))
	}
	return notes
}
