// Package logincmd implements the commands that select a hub and sign in to it. Each command is in the file
// with its name.
package logincmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// Commands returns the commands of this package.
func Commands(conn *cli.Connection) []*cobra.Command {
	auth := &cobra.Command{
		Use:     "auth",
		Short:   "Sign in to a hub, and see your roles",
		Long:    "Sign in to a hub with your company's OpenID Connect provider, sign out, and see your roles.",
		Example: "  meshwright auth login https://hub.example:9018\n  meshwright auth whoami",
		Args:    cobra.NoArgs,
		RunE:    cli.ShowHelp,
	}
	auth.AddCommand(newLogin(conn), newLogout(conn), newWhoami(conn))
	return []*cobra.Command{auth, newContext(conn), newConsole(conn)}
}
