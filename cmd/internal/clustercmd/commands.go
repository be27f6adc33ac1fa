// Package clustercmd implements the commands that manage clusters and their configuration. Each command is in
// the file with its name.
package clustercmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// Commands returns the commands of this package.
func Commands(conn *cli.Connection) []*cobra.Command {
	return []*cobra.Command{newStatus(conn), newDoctor(conn), newWait(conn), newAnalyze(conn), newBundle(conn), newInstall(conn), newImport(conn), newCluster(conn), newCA(conn)}
}
