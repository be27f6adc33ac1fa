// Package clustercmd implements the commands that manage clusters and their configuration. Each command is in
// the file with its name.
package clustercmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// Commands returns the commands of this package. list becomes a subcommand of cluster.
func Commands(conn *cli.Connection, list *cobra.Command) []*cobra.Command {
	return []*cobra.Command{newStatus(conn), newDoctor(conn), newWait(conn), newBundle(conn), newCluster(conn, list)}
}
