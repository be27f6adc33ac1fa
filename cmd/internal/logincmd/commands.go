// Package logincmd implements the commands that select a hub and sign in to it. Each command is in the file
// with its name.
package logincmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// Commands returns the commands of this package.
func Commands(conn *cli.Connection) []*cobra.Command {
	return []*cobra.Command{newLogin(conn), newLogout(conn), newWhoami(conn), newContext(conn)}
}
