package intentcmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

// sender sends operations as transactions, or as dry runs, and prints the results.
type sender struct {
	client  *client.Client
	report  cli.ChangeReport
	rollout strategyFlag
	dryRun  bool
	confirm string
	show    func(preview *response.Preview) error // prints the answer to a dry run
	running []string                              // the rollouts that preview has named
}

// addTo gives a command the flags that say how to send, and how to print.
func (s *sender) addTo(cmd *cobra.Command, moreFormats ...cli.Format) {
	s.report.Format = cli.FormatTable
	s.show = func(preview *response.Preview) error {
		return cli.PrintPreview(s.report.Out, s.report.Stderr, s.report.Format, preview)
	}
	s.rollout.addTo(cmd)
	cmd.Flags().BoolVar(&s.dryRun, "dry-run", false, "Change nothing, and show how each cluster's objects would change.")
	cli.AddOutputFlag(cmd, &s.report.Format, "The output format of the changes.", moreFormats...)
}

// open prepares the client and the outputs.
func (s *sender) open(cmd *cobra.Command, conn *cli.Connection) (err error) {
	s.report.Out, s.report.Stderr = cmd.OutOrStdout(), cmd.ErrOrStderr()
	s.client, err = conn.Open()
	return err
}

// send sends the operations, and prints the result of each transaction as soon as it is known.
func (s *sender) send(ctx context.Context, ops []client.Operation) error {
	transactions, err := s.rollout.transactions(ops)
	if err != nil {
		return err
	}
	consequence := "Each is applied whole or not at all. If one fails, those before it stay applied."
	if s.dryRun {
		consequence = "Each is checked without the others, so it may be refused here because it depends on an earlier one."
	}
	if len(transactions) > 1 {
		fmt.Fprintf(s.report.Stderr, "The %d objects need %d transactions. %s\n", len(ops), len(transactions), consequence)
	}
	for _, t := range transactions {
		if t.Confirm = s.confirm; s.dryRun {
			err = s.preview(ctx, t)
		} else {
			err = s.report.Apply(ctx, s.client, t)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// preview prints the result of a dry run, and names each rollout once that the write repeats.
func (s *sender) preview(ctx context.Context, t *client.Transaction) error {
	preview, err := s.client.Preview(ctx, t)
	if err != nil {
		return err
	}
	for _, name := range preview.Running {
		if !slices.Contains(s.running, name) {
			s.running = append(s.running, name)
			fmt.Fprintf(s.report.Stderr, "rollout %s is delivering a part of this, and goes on\n", name)
		}
	}
	return s.show(preview)
}

// finish ends the output. The output of a dry run is its preview alone.
func (s *sender) finish(err error) error {
	if s.dryRun {
		return err
	}
	return s.report.Finish(err)
}
