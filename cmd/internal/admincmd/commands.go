// Package admincmd implements the commands that set up and maintain a hub. Each command is in
// the file with its name.
package admincmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// Command returns the command admin.
func Command(conn *cli.Connection) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "admin",
		Short:   "Set up a hub, and manage its certificates, members and backups",
		Long:    "Set up a hub, and manage its certificates, the mesh CA, the members of its store, and its backups.",
		Example: "  meshwright admin init hub --host meshwright.example\n  meshwright admin members",
		Args:    cobra.NoArgs,
		RunE:    cli.ShowHelp,
	}
	cmd.AddCommand(newInit(conn), newIssue(conn), newRenew(), newCA(conn), newAgentCA(conn), newMembers(conn), newBackup(conn),
		newRestore(conn), newRender())
	return cmd
}
