package clustercmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const clusterLong = `Manage clusters and their agents.

Use these commands to add a cluster, print its Helm values for Istio, quarantine or retire it, control which agents
may join, see the gateway addresses that agents report, and let agents resume paused updates.`

func newCluster(conn *cli.Connection, list *cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "cluster",
		Short:   "Add clusters and manage their agents",
		Long:    clusterLong,
		Example: "  meshwright cluster add shop-1 > join.sh\n  meshwright cluster requests",
		Args:    cobra.NoArgs,
		RunE:    cli.ShowHelp,
	}
	cmd.AddCommand(list, newAdd(conn), newValues(conn), newGateways(conn), newTokens(conn), newRequests(conn), newApprove(conn),
		newDeny(conn), newAnalyze(conn), newQuarantine(conn), newRetire(conn), newRelease(conn), newResume(conn))
	cli.Group(cmd, "Add clusters:", "list", "add", "values", "gateways")
	cli.Group(cmd, "Admit agents:", "tokens", "requests", "approve", "deny")
	cli.Group(cmd, "Check Istio objects:", "analyze")
	cli.Group(cmd, "Take clusters out of service, and back:", "quarantine", "retire", "release", "resume")
	return cmd
}

// openCluster returns a client and the path of the cluster that argument names.
func openCluster(conn *cli.Connection, argument string) (*client.Client, intent.Path, error) {
	path, err := cli.ParseCluster(argument)
	if err != nil {
		return nil, "", err
	}
	c, err := conn.Open()
	return c, path, err
}
