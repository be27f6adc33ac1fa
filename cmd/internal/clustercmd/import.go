package clustercmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/importer"
	"github.com/meshwright/meshwright/cmd/internal/input"
	"github.com/meshwright/meshwright/intentapi/client"
)

const importLong = `Import a cluster's existing Istio objects as IstioResources.

The objects are read from the cluster's API server, or from files such as the output of ` + "`kubectl get -o yaml`" + `.
After the import, the cluster receives the same objects from Meshwright, so its traffic does not change. The
originals remain in the API server. Once istiod receives the objects from Meshwright, delete the originals, except
those that the output tells you to keep.

An object that can't be imported is listed with the reason and remains in the cluster.`

func newImport(conn *cli.Connection) *cobra.Command {
	var files input.Input
	var namespace string
	var kubernetes cli.KubernetesFlags
	i := importCommand{format: cli.FormatTable}
	cmd := &cobra.Command{
		Use:   "import CLUSTER",
		Short: "Import a cluster's existing Istio objects",
		Long:  importLong,
		Example: "  meshwright cluster import shop-1 --dry-run   # show the decision for each object\n" +
			"  meshwright cluster import shop-1\n" +
			"  kubectl get virtualservices,destinationrules -A -o yaml | meshwright cluster import shop-1 -f -",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(files.Names) > 0 {
				if err := i.readFiles(cmd, files, namespace); err != nil {
					return err
				}
			} else if namespace != "" {
				return cli.Usagef("--namespace requires -f")
			} else if server, err := openAPIServer(&kubernetes); err != nil {
				return err
			} else if err := i.readCluster(cmd.Context(), server); err != nil {
				return err
			}
			if err := i.open(cmd, conn, args[0]); err != nil {
				return err
			}
			return i.run(cmd.Context())
		},
	}
	cli.AddInputFlags(cmd, &files)
	cmd.Flags().StringVarP(&namespace, "namespace", "n", "", "With -f, the `namespace` of the objects that specify none.")
	kubernetes.AddTo(cmd)
	cmd.Flags().BoolVar(&i.dryRun, "dry-run", false, "Show the decision for each object without changing anything.")
	cli.AddConfirmFlag(cmd.Flags(), &i.confirm)
	cli.AddOutputFlag(cmd, &i.format, "The output format of the decisions.")
	return cli.TakeCluster(conn, cmd)
}

// importCommand holds the state of one import.
type importCommand struct {
	client      *client.Client
	out, stderr io.Writer
	confirm     string
	format      cli.Format
	dryRun      bool

	cluster importer.Cluster
	objects []unstructured.Unstructured
	plan    importer.Plan
	losses  []string // the effects that need confirmation, after a dry run
}

// readFiles reads the objects from files. It doesn't guess a missing namespace, because a policy would then protect other pods.
func (i *importCommand) readFiles(cmd *cobra.Command, files input.Input, namespace string) (err error) {
	i.objects, err = readManifests(cmd, files, namespace)
	for _, o := range i.objects {
		if o.GetNamespace() == "" && strings.HasSuffix(o.GroupVersionKind().Group, ".istio.io") {
			return cli.Usagef("%s %q has no namespace: specify it with --namespace", o.GetKind(), o.GetName())
		}
	}
	return err
}

// open fetches the cluster's record and objects, and computes the import plan.
func (i *importCommand) open(cmd *cobra.Command, conn *cli.Connection, cluster string) error {
	c, path, err := openCluster(conn, cluster)
	if err != nil {
		return err
	}
	i.client = c
	i.out = cmd.OutOrStdout()
	i.stderr = cmd.ErrOrStderr()
	record, err := i.client.ClusterSpec(cmd.Context(), path)
	if err != nil {
		return err
	}
	var view struct{ Objects []unstructured.Unstructured } // unlike the bundle, it includes the objects that only xDS delivers
	request := client.Request{Method: http.MethodGet, Path: path.URL() + "/bundle", Query: url.Values{"project": {v1.AllProjects}}}
	body, err := i.client.Do(cmd.Context(), request)
	if err == nil {
		err = json.Unmarshal(body, &view)
	}
	if err != nil {
		return err
	}
	i.cluster.Path = path
	i.cluster.Spec = record
	i.cluster.Bundle = view.Objects
	i.plan = importer.NewPlan(i.objects, i.cluster)
	return nil
}

// run stores the objects that the plan imports or updates, and prints the decision for each object.
func (i *importCommand) run(ctx context.Context) error {
	var items []*importer.Item
	for n := range i.plan {
		if d := i.plan[n].Decision; d == importer.Take || d == importer.Update {
			items = append(items, &i.plan[n])
		}
	}
	if err := i.store(ctx, items); err != nil {
		return err
	}
	return cmp.Or(i.print(), cli.UnconfirmedError(i.losses))
}

// marshal returns the documents of items and, if withGroup is true, of their group.
func (i *importCommand) marshal(items []*importer.Item, withGroup bool) (_ []byte, err error) {
	docs := make([]map[string]any, len(items))
	for n, item := range items {
		if docs[n], err = document.Encode(intent.PutOp(item.Intent, new(i.cluster.ResourceSpec(*item))).Object, item.State()); err != nil {
			return nil, err
		}
	}
	if withGroup {
		group, err := document.Encode(intent.PutOp(i.cluster.Group(), &intent.GroupSpec{Namespace: i.cluster.RootNamespace()}).Object, nil)
		if err != nil {
			return nil, err
		}
		docs = append(docs, group)
	}
	return document.WriteYAML(docs...)
}

// store stores items, and creates their group if it does not exist. It retries without any items that the hub
// rejects.
func (i *importCommand) store(ctx context.Context, items []*importer.Item) error {
	hasGroup, err := i.client.Exists(ctx, i.cluster.Group())
	if err != nil {
		return err
	}
	for len(items) > 0 {
		text, err := i.marshal(items, !hasGroup)
		if err != nil {
			return err
		}

		result, err := i.client.Apply(ctx, []document.File{{Data: text}}, client.ApplyOptions{
			WriteOptions: client.WriteOptions{DryRun: i.dryRun, Confirm: i.confirm},
		})
		if markRejected(items, err) {
			items = slices.DeleteFunc(items, func(item *importer.Item) bool { return item.Decision == importer.Refuse })
			continue
		}
		if preview := result.Preview; preview != nil {
			cli.PrintWarnings(i.stderr, preview.Warnings)
			i.losses = preview.NeedsConfirmation
			cli.PrintLosses(i.stderr, i.losses)
		}
		cli.PrintWarnings(i.stderr, result.Warnings)
		return err
	}
	return nil
}

// markRejected marks the items whose documents err names as refused, and reports whether it marked any.
func markRejected(items []*importer.Item, err error) bool {
	rejection, ok := errors.AsType[*client.Problem](err)
	if !ok || rejection.Status == http.StatusForbidden {
		return false
	}
	reasons := map[*importer.Item][]string{}
	for _, v := range rejection.Errors {
		if 0 < v.Document && v.Document <= len(items) {
			item := items[v.Document-1]
			_, name, _ := strings.Cut(v.Field, "spec.resource.")
			reasons[item] = append(reasons[item], strings.TrimSpace(name+" "+v.Message))
		}
	}
	for item, list := range reasons {
		item.Decision = importer.Refuse
		item.Reason = strings.Join(list, "; ")
	}
	return len(reasons) > 0
}

// importedObject is one row of the output.
type importedObject struct {
	Object   string            `json:"object"`
	Decision importer.Decision `json:"decision"`
	Reason   string            `json:"reason,omitempty"`
	Intent   intent.Path       `json:"intent,omitempty"`
}

// print prints the plan. Except in a dry run, it returns an error if any object was rejected.
func (i *importCommand) print() error {
	counts := map[importer.Decision]int{}
	list := []importedObject{}
	for _, item := range i.plan {
		counts[item.Decision]++
		if item.Decision == importer.Refuse {
			item.Intent = ""
		}
		list = append(list, importedObject{importer.Name(item.Object), item.Decision, item.Reason, item.Intent})
	}
	err := cli.PrintValue(i.out, i.format, list, func(w io.Writer) {
		cli.WriteRow(w, "OBJECT", "IMPORT", "NOTE")
		for _, o := range list {
			cli.WriteRow(w, o.Object, o.Decision, o.Reason)
		}
	})
	if err == nil && counts[importer.Refuse] > 0 && !i.dryRun {
		err = fmt.Errorf("could not import %d of the objects; fix the listed problems and run the import again", counts[importer.Refuse])
	}
	return err
}
