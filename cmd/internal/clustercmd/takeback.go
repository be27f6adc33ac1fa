package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/importer"
	"github.com/meshwright/meshwright/clusters/installer"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/input"
	"github.com/meshwright/meshwright/intentapi/client"
)

const takeBackLong = `Undo an import.

The command recreates the objects from a backup file in the cluster's API server, and then deletes the IstioResources
that were imported from them.`

func newTakeBack(conn *cli.Connection) *cobra.Command {
	var kubernetes kubernetesFlags
	var backup string
	var i importCommand
	cmd := &cobra.Command{
		Use:     "take-back CLUSTER --backup FILE",
		Short:   "Restore imported objects to the cluster's API server",
		Long:    takeBackLong,
		Example: "  meshwright import take-back shop-1 --backup shop-1.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if backup == "" {
				return cli.Usagef("--backup is required")
			}
			objects, err := readManifests(cmd, input.Input{Names: []string{backup}})
			if err != nil {
				return err
			}
			server, err := kubernetes.open()
			if err != nil {
				return err
			}
			i.objects = objects
			if err := i.open(cmd, conn, args[0]); err != nil {
				return err
			}
			return i.takeBack(cmd.Context(), server)
		},
	}
	kubernetes.addTo(cmd)
	cmd.Flags().StringVar(&backup, "backup", "", "The backup `file` written by meshwright import hand-over.")
	return cli.TakeCluster(conn, cmd)
}

// settleTime is how long to wait for istiods to see new objects in the API server.
const settleTime = 2 * time.Second

func (i *importCommand) takeBack(ctx context.Context, server *installer.APIServer) error {
	var objects []*unstructured.Unstructured
	var paths []intent.Path
	isListed := map[string]bool{}
	for _, item := range i.plan {
		objects = append(objects, item.Object)
		isOurs := item.Intent.IsWithin(i.cluster.Group()) && (item.Decision == importer.Taken || item.Decision == importer.Update)
		if isOurs && !isListed[string(item.Intent)] {
			isListed[string(item.Intent)] = true
			paths = append(paths, item.Intent)
		}
	}
	created, err := importer.TakeBack(ctx, server, objects)
	for _, o := range created {
		fmt.Fprintf(i.out, "created %s\n", importer.Name(o))
	}
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return errors.Join(errors.New("the IstioResources have not been deleted yet; run the command again"), ctx.Err())
	case <-time.After(settleTime):
	}
	if _, err := i.client.DeleteObjects(ctx, paths, client.DeleteOptions{}); err != nil {
		return err
	}
	fmt.Fprintf(i.out, "IstioResources deleted: %d\n", len(paths))
	return nil
}
