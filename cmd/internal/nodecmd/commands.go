// Package nodecmd implements the commands that inspect or change the store of running nodes. Each command is in
// the file with its name.
package nodecmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// Commands returns the commands of this package.
func Commands(conn *cli.Connection) []*cobra.Command {
	return []*cobra.Command{newMembers(conn), newBackup(conn), newRestore(conn)}
}
