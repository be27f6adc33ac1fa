package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/meshwright/meshwright/clusters/importer"
	"github.com/meshwright/meshwright/clusters/installer"
	"github.com/meshwright/meshwright/clusters/istiod"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// kubernetesFlags say how to reach the API server of a cluster.
type kubernetesFlags struct{ kubeconfig, context string }

func (k *kubernetesFlags) addTo(cmd *cobra.Command) {
	cmd.Flags().StringVar(&k.kubeconfig, "kubeconfig", "", "The `file` that says how to reach the cluster's API server. The default is that of kubectl.")
	cmd.Flags().StringVar(&k.context, "context", "", "The `context` of the kubeconfig.")
}

func (k *kubernetesFlags) open() (*installer.APIServer, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = k.kubeconfig
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{CurrentContext: k.context}).ClientConfig()
	if err != nil {
		return nil, cli.Usagef("--kubeconfig and --context name no Kubernetes cluster: %w", err)
	}
	return installer.NewAPIServer(config)
}

// readCluster reads all objects of the kinds that configure Istio, and what they have an effect
// on.
func (i *importCommand) readCluster(ctx context.Context, server *installer.APIServer) error {
	namespaces, err := server.ListAll(ctx, schema.GroupVersionKind{Version: "v1", Kind: "Namespace"})
	if err != nil {
		return fmt.Errorf("list the namespaces: %w", err)
	}
	i.cluster.Ambient = map[string]bool{}
	for _, n := range namespaces {
		i.cluster.Ambient[n.GetName()] = n.GetLabels()["istio.io/dataplane-mode"] == "ambient"
	}
	for _, t := range resource.Types {
		if !t.IsXDS() && t.Group != resource.GatewayAPI {
			continue
		}
		list, err := server.ListAll(ctx, schema.GroupVersionKind{Group: t.Group, Version: t.Version, Kind: t.Kind})
		if err != nil {
			return fmt.Errorf("list the objects of kind %s: %w", t.Kind, err)
		}
		i.objects = append(i.objects, list...)
	}
	return i.readWorkloads(ctx, server)
}

// readWorkloads reads the Services, and the labels of the pods and of the machines outside the
// cluster. Without permission to list them, the plan does not say which objects have no effect.
func (i *importCommand) readWorkloads(ctx context.Context, server *installer.APIServer) error {
	services, err := server.ListAll(ctx, schema.GroupVersionKind{Version: "v1", Kind: "Service"})
	if err != nil && !apierrors.IsForbidden(err) {
		return fmt.Errorf("list the services: %w", err)
	}
	pods, podsErr := server.ListAll(ctx, schema.GroupVersionKind{Version: "v1", Kind: "Pod"})
	if podsErr != nil && !apierrors.IsForbidden(podsErr) {
		return fmt.Errorf("list the pods: %w", podsErr)
	}
	if err == nil {
		i.cluster.Services = append([]unstructured.Unstructured{}, services...)
	}
	if podsErr != nil {
		return nil
	}
	i.cluster.Workloads = []importer.Workload{}
	for _, pod := range pods {
		i.cluster.Workloads = append(i.cluster.Workloads, importer.Workload{Namespace: pod.GetNamespace(), Labels: pod.GetLabels()})
	}
	for _, o := range i.objects {
		if o.GetKind() == "WorkloadEntry" {
			labels, _, _ := unstructured.NestedStringMap(o.Object, "spec", "labels")
			i.cluster.Workloads = append(i.cluster.Workloads, importer.Workload{Namespace: o.GetNamespace(), Labels: labels})
		}
	}
	return nil
}

const handOverLong = `Delete the objects that were imported from the cluster's API server, once every istiod gets them from Meshwright. The
objects go in small steps. After each step the command asks the istiods whether they still have the objects, and
creates them again if not. You can stop it at any time and run it again.

It first writes the objects to the file --backup, from which ` + "`meshwright import take-back`" + ` creates them again.

istiod 1.30 or later is needed. It shows what it has at its monitoring port, to callers on its own host: forward the
port of each pod with kubectl port-forward.`

func newHandOver(conn *cli.Connection) *cobra.Command {
	var kubernetes kubernetesFlags
	var backup string
	var i importCommand
	istiods, patience, settleTime := istiod.DefaultConfig(), time.Minute, 500*time.Millisecond
	cmd := &cobra.Command{
		Use:   "hand-over PROVIDER/CLUSTER --istiod URL --backup FILE",
		Short: "Delete the imported objects from the cluster's API server",
		Long:  handOverLong,
		Example: "  kubectl -n istio-system port-forward POD 15014 &   # for each pod of istiod\n" +
			"  meshwright import hand-over edge/shop-1 --istiod http://127.0.0.1:15014 --backup shop-1.yaml",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: cli.CompletePath(conn),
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
			if err := i.open(cmd, conn, args[0]); err != nil {
				return err
			}
			taken, changed := i.movable()
			if changed > 0 {
				fmt.Fprintf(i.stderr, "%d objects stay: they are not imported, or have changed since. `meshwright import %s --dry-run` shows them.\n", changed, args[0])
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
	cmd.Flags().StringSliceVar(&istiods.URLs, "istiod", nil, "The `URLs` of all istiods' monitoring ports, separated by commas, such as http://127.0.0.1:15014.")
	cmd.Flags().StringVar(&istiods.TokenFile, "istiod-token-file", "", "The `file` of a service account token, which istiod asks for unless it is called from its own host.")
	cmd.Flags().StringVar(&backup, "backup", "", "The `file` to which the objects are added before they are deleted.")
	return conn.AddTo(cmd)
}

// movable returns the objects that the API server no longer has to have. changed counts those that
// could be, if they were imported.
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

const takeBackLong = `Undo an import: create the objects in a backup again in the cluster's API server, and then delete the Istio
resources that were made of them.`

func newTakeBack(conn *cli.Connection) *cobra.Command {
	var kubernetes kubernetesFlags
	var backup string
	var i importCommand
	cmd := &cobra.Command{
		Use:               "take-back PROVIDER/CLUSTER --backup FILE",
		Short:             "Give imported objects back to the cluster's API server",
		Long:              takeBackLong,
		Example:           "  meshwright import take-back edge/shop-1 --backup shop-1.yaml",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: cli.CompletePath(conn),
		RunE: func(cmd *cobra.Command, args []string) error {
			if backup == "" {
				return cli.Usagef("--backup is required")
			}
			objects, err := readManifests(cmd, documents.Input{Names: []string{backup}})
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
	cmd.Flags().StringVar(&backup, "backup", "", "The `file` that `meshwright import hand-over` has written.")
	return conn.AddTo(cmd)
}

// settleTime is what istiods get to hear of new objects in the API server.
const settleTime = 2 * time.Second

func (i *importCommand) takeBack(ctx context.Context, server *installer.APIServer) error {
	var objects []*unstructured.Unstructured
	var items []importer.Item
	isListed := map[string]bool{}
	for _, item := range i.plan {
		objects = append(objects, item.Object)
		isOurs := item.Intent.IsWithin(i.cluster.Group()) && (item.Decision == importer.Taken || item.Decision == importer.Update)
		if isOurs && !isListed[string(item.Intent)] {
			isListed[string(item.Intent)] = true
			items = append(items, item)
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
		return errors.Join(errors.New("the Istio resources are still there: run the command again"), ctx.Err())
	case <-time.After(settleTime):
	}
	if err := i.deleteIntents(ctx, items); err != nil {
		return err
	}
	fmt.Fprintf(i.out, "deleted %d Istio resources\n", len(items))
	return nil
}
