// Package nodecmd has the commands that ask running nodes about their store, or change it.
// Each is in the file of its name.
package nodecmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// Commands returns the commands of this package.
func Commands(conn *cli.Connection) []*cobra.Command {
	return []*cobra.Command{newMembers(conn), newBackup(conn), newRestore(conn)}
}
