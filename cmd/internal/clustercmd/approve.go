package clustercmd

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/textfile"
)

const approveLong = `Approve the waiting agent with the given key fingerprint. The agent receives its certificate within 30 seconds.

A new cluster is registered as its shared token specifies. If the cluster is already registered, the certificates of
all its previous agents are revoked.

With -f, the command approves all requests that match a list of expected agents. Each line of the list has the form
CLUSTER KEY, and # starts a comment. Take the keys from the clusters, and never from the hub's list of requests. The
command is safe to repeat while clusters arrive. It fails if it can't approve a matching request, or if a request
matches only a name or only a key, because that request may come from an attacker.`

// maxListedAgents limits each list in the table of approvals, so that the table fits on a screen.
const maxListedAgents = 5

// approver holds the flags of the approve command.
type approver struct {
	conn    *cli.Connection
	file    string
	format  cli.Format
	replace bool
	confirm string
}

func newApprove(conn *cli.Connection) *cobra.Command {
	a := approver{conn: conn, format: cli.FormatTable}
	cmd := &cobra.Command{
		Use:   "approve (CLUSTER KEY | -f FILE)",
		Short: "Approve the join requests of one or many agents",
		Long:  approveLong,
		Example: "  meshwright cluster approve shop-17 9b74c9897bac770ffc029102a200c5de\n" +
			"  meshwright cluster approve -f expected.txt",
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case a.file != "" && len(args) == 0:
				return a.approveList(cmd)
			case a.file != "" || len(args) != 2:
				return cli.Usagef("specify either CLUSTER KEY, or a list of expected agents with -f")
			case a.format != cli.FormatTable:
				return cli.Usagef("-o requires -f")
			}
			return a.approveOne(cmd, args[0], args[1])
		},
	}
	cmd.Flags().StringVarP(&a.file, "filename", "f", "", "The `file` that lists the expected agents, or - for standard input.")
	cli.AddOutputFlag(cmd, &a.format, "The output format for -f. Only yaml and json list every agent.")
	cmd.Flags().BoolVar(&a.replace, "replace", false,
		"Replace a connected agent, or let an agent with a shared token use the name of a registered cluster. The cluster record is kept.")
	cli.AddConfirmFlag(cmd.Flags(), &a.confirm)
	return cli.TakeCluster(conn, cmd)
}

func (a *approver) approveOne(cmd *cobra.Command, name, key string) error {
	c, cluster, err := openCluster(a.conn, name)
	if err != nil {
		return err
	}
	if err := c.ApproveAgent(cmd.Context(), cluster, key, a.replace, a.confirm); err != nil {
		return err
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: approved the agent with key %s\n", cluster.ShortClusterName(), key)
	return err
}

func (a *approver) approveList(cmd *cobra.Command) error {
	expected, err := readExpectedAgents(a.file, cmd.InOrStdin())
	if err != nil {
		return cli.Usagef("%w", err)
	}
	c, err := a.conn.Open()
	if err != nil {
		return err
	}
	result, err := c.ApproveExpectedAgents(cmd.Context(), expected, a.replace, a.confirm)
	if err != nil {
		return err
	}

	cli.PrintWarnings(cmd.ErrOrStderr(), result.Warnings)
	if err := cli.PrintValue(cmd.OutOrStdout(), a.format, result, func(w io.Writer) { writeApprovals(w, result, expected) }); err != nil {
		return err
	}
	switch {
	case len(result.Mismatches) > 0:
		return errors.New("the mismatched requests were not approved, and may come from an attacker: check each request, and then correct the list or run `meshwright cluster deny CLUSTER KEY`")
	case len(result.Refused) > 0:
		return errors.New("some expected agents were not approved")
	}
	return nil
}

// readExpectedAgents reads a list of expected agents from a file, or from stdin if file is "-".
func readExpectedAgents(file string, stdin io.Reader) (agents []response.ExpectedAgent, err error) {
	var text []byte
	if file == "-" {
		file = "(stdin)"
		text, err = io.ReadAll(textfile.NewReader(stdin))
	} else {
		text, err = textfile.Read(file)
	}
	if err != nil {
		return nil, err
	}

	for i, line := range strings.Split(string(text), "\n") {
		line, _, _ = strings.Cut(line, "#")
		fields := strings.Fields(line)
		if len(fields) == 0 {
			continue
		}
		cluster, err := cli.ParseCluster(fields[0])
		// The line is not quoted, because the wrong file may contain a token.
		if err != nil || len(fields) != 2 || !access.IsFingerprint(fields[1]) {
			return nil, fmt.Errorf("%s:%d: expected a cluster's name and the 32 hexadecimal digits of its agent's key", file, i+1)
		}
		agents = append(agents, response.ExpectedAgent{Cluster: cluster.ClusterName(), Key: fields[1]})
	}
	if len(agents) == 0 {
		return nil, fmt.Errorf("%s lists no agents: write a line CLUSTER KEY for each agent", file)
	}
	return agents, nil
}

// writeApprovals counts the results, and lists the first few that need attention. The mismatches come last, where
// they are most visible.
func writeApprovals(w io.Writer, result response.Approvals, expected []response.ExpectedAgent) {
	fmt.Fprintf(w, "%d approved, %d already approved, %d missing, %d refused, %d mismatched\n",
		len(result.Approved), len(result.AlreadyApproved), len(result.Missing), len(result.Refused), len(result.Mismatches))
	if len(result.Missing) > 0 {
		var names []string
		for _, agent := range result.Missing {
			names = append(names, agent.Cluster)
		}
		fmt.Fprintln(w, "No matching request yet from:", cli.ListClusters(names))
	}
	if result.Unlisted > 0 {
		fmt.Fprintf(w, "Waiting, but not in the list: %d (see `meshwright cluster requests`)\n", result.Unlisted)
	}

	writeSome(w, []any{"REFUSED", "REASON"}, result.Refused, func(agent response.RefusedAgent) []any {
		return []any{intent.FormatClusters(agent.Cluster), agent.Message}
	})
	writeSome(w, []any{"MISMATCH", "KEY", "ADDRESS", "PROBLEM"}, result.Mismatches, func(request response.JoinRequest) []any {
		return []any{intent.FormatClusters(request.Cluster), request.Key, request.Address, describeMismatch(request, expected)}
	})
}

// writeSome writes a table with the first few items, unless there are none.
func writeSome[T any](w io.Writer, header []any, items []T, row func(T) []any) {
	if len(items) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, header...)
	for _, item := range items[:min(len(items), maxListedAgents)] {
		cli.WriteRow(w, row(item)...)
	}
	cli.WriteMore(w, len(items)-maxListedAgents, ", which -o yaml lists")
}

func describeMismatch(request response.JoinRequest, expected []response.ExpectedAgent) string {
	for _, agent := range expected {
		if agent.Key == request.Key {
			return "the list has this key for " + intent.FormatClusters(agent.Cluster)
		}
	}
	return "the list has another key for this cluster"
}
