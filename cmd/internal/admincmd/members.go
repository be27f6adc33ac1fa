package admincmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const membersLong = `List the store's members, and show which member is the leader and which members are voters, unreachable or behind.

A node that is started with --join becomes a member automatically. It keeps its identity as long as it keeps its data
directory.

If any member encrypts its data, the list shows the ID of each member's key. A node that asks to join an encrypted
store without a key has the role "refused".`

func newMembers(conn *cli.Connection) *cobra.Command {
	f := cli.FormatTable
	cmd := &cobra.Command{
		Use:   "members",
		Short: "List, promote or remove the store's members",
		Long:  membersLong,
		Example: "  meshwright admin members\n" +
			"  meshwright admin members remove hub-3.example:9019",
		Args: cobra.NoArgs,
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
			members, err := c.Members(cmd.Context())
			if err != nil {
				return err
			}
			return cli.PrintValue(cmd.OutOrStdout(), f, members, func(w io.Writer) { writeMembers(w, members) })
		}),
	}
	cli.AddOutputFlag(cmd, &f, "The output format.")
	cmd.AddCommand(
		conn.AddTo(newMemberChange(conn, "remove", (*client.Client).RemoveMember, "Permanently remove a member from the store",
			"\nThe member's node stops, and its data directory can't be reused. A leader first transfers its leadership.")),
		conn.AddTo(newMemberChange(conn, "promote", (*client.Client).PromoteMember, "Promote a read replica to a voter",
			"\nA member that was started without --read-replica becomes a voter automatically once it has caught up.")))
	return conn.AddTo(cmd)
}

// newMemberChange returns a command that calls change for one member.
func newMemberChange(
	conn *cli.Connection,
	name string,
	change func(*client.Client, context.Context, string) error,
	short, more string,
) *cobra.Command {
	return &cobra.Command{
		Use:     name + " ADDRESS",
		Short:   short,
		Long:    short + ".\n" + more + "\n\nADDRESS is the member's address or ID, as listed by `meshwright admin members`.",
		Example: "  meshwright admin members " + name + " hub-3.example:9019",
		Args:    cobra.ExactArgs(1),
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			members, err := c.Members(cmd.Context())
			if err != nil {
				return err
			}
			for _, m := range members {
				if args[0] == m.ID || args[0] == m.Address {
					return change(c, cmd.Context(), m.ID)
				}
			}
			return fmt.Errorf("no member with address or ID %s; run `meshwright admin members` to list them", args[0])
		}),
	}
}

func writeMembers(w io.Writer, members []intent.Member) {
	slices.SortStableFunc(members, func(a, b intent.Member) int { return strings.Compare(a.Address, b.Address) })
	header := []any{"ADDRESS", "ROLE", "STATE", "REVISION", "LAG", "ID"}
	if slices.ContainsFunc(members, func(m intent.Member) bool { return m.EncryptionKey != "" }) {
		header = append(header, "ENCRYPTION KEY")
	}
	cli.WriteRow(w, header...)
	for _, m := range members {
		state := "ready"
		key := cmp.Or(m.EncryptionKey, "none")
		var revision, lag any = m.Revision, m.Lag
		switch {
		case !m.Reachable:
			revision, lag = nil, nil
			state = "unreachable"
			key = "unknown"
		case m.NotReady != "":
			state = m.NotReady
		case m.Leader:
			state = "leader"
		}
		row := []any{m.Address, m.Role, state, revision, lag, m.ID, key}
		cli.WriteRow(w, row[:len(header)]...)
	}
}
