package clustercmd

import (
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/clusters/importer"
	"github.com/meshwright/meshwright/clusters/istiod"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

const handOverLong = `Delete imported objects from the cluster's API server, once every istiod receives them from Meshwright.

The objects are deleted in small batches. After each batch, the command checks that every istiod still has the objects
and still sends the same configuration to its proxies. If not, the command recreates the objects. You can interrupt
the command at any time and run it again. Objects that ztunnel or a controller reads from the API server are kept.

The objects are first saved to the --backup file. To restore them, run ` + "`meshwright import take-back`" + `.

This command requires istiod 1.30 or later. By default, istiod's monitoring port serves its configuration only to
local callers, so forward that port from each istiod pod with kubectl port-forward.`

func newHandOver(conn *cli.Connection) *cobra.Command {
	var kubernetes kubernetesFlags
	var backup string
	var i importCommand
	istiods, patience, settleTime := istiod.DefaultConfig(), time.Minute, 500*time.Millisecond
	cmd := &cobra.Command{
		Use:   "hand-over CLUSTER --istiod URL --backup FILE",
		Short: "Delete the imported objects from the cluster's API server",
		Long:  handOverLong,
		Example: "  kubectl -n istio-system port-forward POD 15014 &   # for each istiod pod\n" +
			"  meshwright import hand-over shop-1 --istiod http://127.0.0.1:15014 --backup shop-1.yaml",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(istiods.URLs) == 0 || backup == "" {
				return cli.Usagef("--istiod and --backup are required")
			}
			reader, err := istiod.New(istiods)
			if err != nil {
				return cli.Usagef("%w", err)
			}
			server, err := kubernetes.open()
			if err == nil {
				err = i.readCluster(cmd.Context(), server)
			}
			if err != nil {
				return err
			}
			proxies, err := reader.ListProxies(cmd.Context())
			if err != nil {
				return err
			}
			i.cluster.HasZtunnel = i.cluster.HasZtunnel || slices.ContainsFunc(proxies, istiod.Proxy.IsZtunnel)
			if err := i.open(cmd, conn, args[0]); err != nil {
				return err
			}
			taken, changed := i.movable()
			if changed > 0 {
				fmt.Fprintf(i.stderr, "Objects kept because they were not imported or have changed since the import: %d. Run `meshwright import %s --dry-run` to list them.\n", changed, args[0])
			}
			if err := importer.SaveBackup(backup, importer.Objects(taken)); err != nil {
				return fmt.Errorf("--backup: %w", err)
			}
			h := importer.HandOver{Cluster: i.cluster, Kubernetes: server, Istiods: reader, Patience: patience, SettleTime: settleTime}
			h.OnDeleted = func(items []importer.Item) {
				for _, item := range items {
					fmt.Fprintf(i.out, "handed over %s\n", importer.Name(item.Object))
				}
			}
			return h.Run(cmd.Context(), taken)
		},
	}
	kubernetes.addTo(cmd)
	cmd.Flags().StringSliceVar(&istiods.URLs, "istiod", nil, "Comma-separated `URLs` of the monitoring ports of all istiods, such as http://127.0.0.1:15014.")
	cmd.Flags().StringVar(&istiods.TokenFile, "istiod-token-file", "", "The `file` with a service account token, which istiod requires from callers on other hosts.")
	cmd.Flags().StringVar(&backup, "backup", "", "The `file` to save the objects to before they are deleted. Its existing objects are kept.")
	return cli.TakeCluster(conn, cmd)
}

// movable returns the imported objects that can be deleted from the API server. changed counts the objects that
// could be deleted too if their current version were imported.
func (i *importCommand) movable() (taken []importer.Item, changed int) {
	for _, item := range i.plan {
		switch {
		case !item.IsXDS:
		case item.Decision == importer.Taken:
			taken = append(taken, item)
		case item.Decision != importer.Leave:
			changed++
		}
	}
	return taken, changed
}
