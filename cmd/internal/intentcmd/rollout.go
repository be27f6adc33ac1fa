package intentcmd

import (
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const rolloutLong = `Follow and steer changes that clusters get in waves. The commands ` + "`apply`, `delete` and `rollback`" + `
start one with --rollout FILE, where the file has a strategy such as

  waves:
    - matchLabels: {ring: canary}
    - percent: 25          # all other clusters form a last wave
  soak: 10m
  absent: {policy: skip}

The objects are stored when the last wave has confirmed them. If a cluster rejects them or stays Degraded, all
clusters go back.`

func newRollout(conn *cli.Connection) *cobra.Command {
	cmd := &cobra.Command{
		Use: "rollout", Short: "Follow and steer changes that clusters get in waves", Long: rolloutLong,
		Example: "  meshwright rollout list", Args: cobra.NoArgs, RunE: cli.ShowHelp,
	}
	cmd.AddCommand(newRolloutList(conn), newRolloutStatus(conn),
		newRolloutAction(conn, waves.Pause, "Keep a rollout where it is"),
		newRolloutAction(conn, waves.Resume, "Let a paused rollout go on"),
		newRolloutAction(conn, waves.Promote, "End the current wait of a rollout, without its checks"),
		newRolloutAction(conn, waves.Abort, "Take the change of a rollout back from all clusters"))
	return cmd
}

func newRolloutList(conn *cli.Connection) *cobra.Command {
	format := cli.FormatTable
	cmd := &cobra.Command{
		Use: "list", Short: "List the latest rollouts", Example: "  meshwright rollout list", Args: cobra.NoArgs,
		Long: "List the latest 100 rollouts whose objects you may read, the newest first.",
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
	cli.WriteRow(w, "NAME", "PHASE", "STEP", "STARTED", "BY", "DESCRIPTION")
	for _, r := range all {
		cli.WriteRow(w, r.Name, r.Phase, fmt.Sprintf("%d/%d", r.Reached, len(r.Steps)), cli.FormatTime(r.CreatedAt), r.By, r.Strategy.Description)
	}
}

func newRolloutStatus(conn *cli.Connection) *cobra.Command {
	format, wait := cli.FormatTable, false
	cmd := &cobra.Command{
		Use: "status NAME", Short: "Print how far a rollout is", Example: "  meshwright rollout status 42 --wait", Args: cobra.ExactArgs(1),
		Long: "Print the changes of a rollout, why it waits, which clusters get the new configuration, and which evidence confirms it.",
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			r, err := followRollout(cmd, c, path.Base(args[0]), wait)
			if err == nil {
				err = cli.PrintValue(cmd.OutOrStdout(), format, r, func(w io.Writer) { writeRollout(w, &r) })
			}
			if err == nil && wait && r.Phase != waves.Succeeded {
				return fmt.Errorf("rollout %s has not succeeded", r.Name)
			}
			return err
		}),
	}
	cmd.Flags().BoolVar(&wait, "wait", false, "Wait until the rollout ends, and fail unless it has succeeded.")
	cli.AddOutputFlag(cmd, &format, "The output format.")
	return conn.AddTo(cli.AllowKind(cmd, intent.KindRollout))
}

// followRollout reads a rollout. With wait it does so until the rollout has ended, even if the server
// is unreachable in between, and writes the progress to standard error.
func followRollout(cmd *cobra.Command, c *client.Client, name string, wait bool) (response.Rollout, error) {
	for last := ""; ; {
		r, err := c.Rollout(cmd.Context(), name)
		if !wait || r.Phase.IsFinal() || err != nil && (last == "" || cli.ExitCode(err) != cli.ExitUnreachable) {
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
	return conn.AddTo(cli.AllowKind(&cobra.Command{
		Use: string(action) + " NAME", Short: short, Example: "  meshwright rollout " + string(action) + " 42", Args: cobra.ExactArgs(1),
		Long: short + ". This takes the roles that its change takes.",
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			r, err := c.ControlRollout(cmd.Context(), path.Base(args[0]), action)
			if err == nil {
				fmt.Fprintln(cmd.OutOrStdout(), rolloutHeadline(&r))
			}
			return err
		}),
	}, intent.KindRollout))
}

func rolloutHeadline(r *response.Rollout) string {
	parts := slices.DeleteFunc([]string{string(r.Phase), r.Reason, r.Message}, func(s string) bool { return s == "" })
	return "rollout " + r.Name + ": " + strings.Join(parts, "; ")
}

func rolloutVerb(m intent.Method) string {
	if m == intent.Delete {
		return "deletes"
	}
	return "writes"
}

func writeRollout(w io.Writer, r *response.Rollout) {
	fmt.Fprintln(w, rolloutHeadline(r))
	for _, c := range r.Changes {
		fmt.Fprintf(w, "  %s %s\n", rolloutVerb(c.Method), document.Name(c.Path))
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "WAVE", "STEP", "CLUSTER", "GETS", "SYNC", "HEALTH", "EVIDENCE", "MESSAGE")
	for i, step := range r.Steps {
		gets := "old"
		if i < r.Reached {
			gets = "new"
		}
		for _, name := range step.Clusters {
			c := r.Clusters[name]
			cli.WriteRow(w, step.Wave, i+1, name, gets, c.Sync.State, c.Health.State, c.Evidence, cli.ConditionMessage(c.Sync, c.Health))
		}
	}
	if r.Phase.IsFinal() { // only the events still say how the clusters confirmed the change
		fmt.Fprintln(w)
		cli.WriteRow(w, "EVENT", "REASON")
		for _, e := range r.Events {
			cli.WriteRow(w, e.Action, e.Reason)
		}
	}
	cli.PrintGroupHint(w, r.ClusterGroups)
}
