// Package intentcmd implements the commands that read and write intents, clusters and roles. Each command is in
// the file with its name.
package intentcmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// Commands returns the commands of this package.
func Commands(conn *cli.Connection) []*cobra.Command {
	return []*cobra.Command{
		newInit(conn), newApply(conn), newGet(conn), newDescribe(conn), newEdit(conn), newDelete(conn), newDiff(conn),
		newWhy(conn), newGraph(conn), newValidate(), newExplain(), newExport(conn), newHistory(conn), newRollback(conn), newRollout(conn),
	}
}
