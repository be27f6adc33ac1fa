package clustercmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/importer"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
)

const importLong = `Make Istio resources of the Istio objects that a cluster already has. They come from its API server, or from files
such as ` + "`kubectl get -o yaml`" + ` writes. The cluster then gets the same objects from Meshwright, and its traffic stays as
it is. Those in its API server stay too, until you hand them over.

An object that can't be taken is listed with the reason, and stays in the cluster.`

func newImport(conn *cli.Connection) *cobra.Command {
	var files documents.Input
	var kubernetes kubernetesFlags
	i := importCommand{format: cli.FormatTable}
	cmd := &cobra.Command{
		Use:   "import CLUSTER",
		Short: "Take over the Istio objects that a cluster already has",
		Long:  importLong,
		Example: "  meshwright import shop-1 --dry-run   # show the decision for each object\n" +
			"  meshwright import shop-1\n" +
			"  kubectl get virtualservices,destinationrules -A -o yaml | meshwright import shop-1 -f -",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(files.Names) > 0 {
				var err error
				if i.objects, err = readManifests(cmd, files); err != nil {
					return err
				}
			} else if server, err := kubernetes.open(); err != nil {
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
	kubernetes.addTo(cmd)
	cmd.Flags().StringVar(&i.intents, "intents", "", "Write intents to this `file` for objects that they would generate all the same, and leave these objects out. Apply the file instead.")
	cmd.Flags().BoolVar(&i.dryRun, "dry-run", false, "Change nothing, and show the decision for each object.")
	cli.AddConfirmFlag(cmd.Flags(), &i.confirm)
	cli.AddOutputFlag(cmd, &i.format, "The output format of the decisions.")
	cmd.AddCommand(newHandOver(conn), newTakeBack(conn))
	return cli.TakeCluster(conn, cmd)
}

// importCommand carries out one of the import commands.
type importCommand struct {
	client      *client.Client
	out, stderr io.Writer
	confirm     string
	format      cli.Format
	dryRun      bool
	intents     string // file

	cluster importer.Cluster
	objects []unstructured.Unstructured
	plan    importer.Plan
}

// open reads the record and the bundle of the cluster, and makes the plan.
func (i *importCommand) open(cmd *cobra.Command, conn *cli.Connection, cluster string) error {
	c, path, err := openCluster(conn, cluster)
	if err != nil {
		return err
	}
	i.client, i.out, i.stderr = c, cmd.OutOrStdout(), cmd.ErrOrStderr()
	record, err := i.client.GetObject(cmd.Context(), path)
	if err != nil {
		return err
	}
	var bundle unstructured.UnstructuredList
	body, err := i.client.Do(cmd.Context(), client.Request{Method: http.MethodGet, Path: string(path) + "/bundle"})
	if err == nil {
		err = bundle.UnmarshalJSON(body)
	}
	if err != nil {
		return err
	}
	i.cluster.Path, i.cluster.Spec, i.cluster.Bundle = path, record.Spec.(*intent.ClusterSpec), bundle.Items
	i.plan = importer.NewPlan(i.objects, i.cluster)
	return nil
}

// run stores the objects that the plan takes, and prints the decision for each.
func (i *importCommand) run(ctx context.Context) error {
	if err := i.propose(); err != nil {
		return err
	}
	var items []*importer.Item
	for n := range i.plan {
		if d := i.plan[n].Decision; d == importer.Take || d == importer.Update {
			items = append(items, &i.plan[n])
		}
	}
	parents, err := i.missingParents(ctx, items)
	if err == nil {
		err = i.store(ctx, parents, items)
	}
	if err != nil {
		return err
	}
	return i.print()
}

// propose writes the intents that say the same as some of the objects, or says that there are any.
func (i *importCommand) propose() error {
	suggestions := i.cluster.Suggest(i.plan)
	var intents []document.Object
	isProposed := map[*unstructured.Unstructured]bool{}
	for _, p := range suggestions {
		for _, o := range p.Objects {
			isProposed[o] = true
		}
		for _, d := range p.Intents {
			intents = append(intents, document.Object{Path: d.Path, Metadata: d.Metadata, Spec: d.Spec, State: d.State})
		}
	}
	if i.intents == "" {
		if len(intents) > 0 {
			fmt.Fprintf(i.stderr, "%d of the objects say the same as %d intents: --intents FILE writes them.\n", len(isProposed), len(intents))
		}
		return nil
	}
	for n := range i.plan {
		if item := &i.plan[n]; isProposed[item.Object] {
			item.Decision, item.Reason, item.Intent = importer.Leave, "intents in "+i.intents+" say the same", ""
		}
	}
	text, err := document.Marshal(intents)
	if err != nil {
		return err
	}
	return os.WriteFile(i.intents, text, 0o644)
}

// missingParents returns operations that create the groups of the items, without those that exist.
func (i *importCommand) missingParents(ctx context.Context, items []*importer.Item) ([]client.Operation, error) {
	var out []client.Operation
	isKnown := map[intent.Path]bool{}
	for _, item := range items {
		for _, path := range []intent.Path{i.cluster.Group(), item.Intent.Parent()} {
			if isKnown[path] {
				continue
			}
			isKnown[path] = true
			exists, err := i.client.Exists(ctx, path)
			if err != nil {
				return nil, err
			}
			if exists {
				continue
			}
			spec := map[string]any{}
			if path == i.cluster.Group() {
				spec["namespace"] = i.cluster.RootNamespace()
			}
			body, err := json.Marshal(map[string]any{"metadata": map[string]any{"name": path.Name()}, "spec": spec})
			if err != nil {
				return nil, err
			}
			out = append(out, client.Operation{Method: intent.Create, Path: string(path), Body: body})
		}
	}
	return out, nil
}

// store stores the items and the groups above them. It leaves out each item that the server refuses.
func (i *importCommand) store(ctx context.Context, parents []client.Operation, items []*importer.Item) error {
	for len(items) > 0 {
		ops := slices.Clone(parents)
		for _, item := range items {
			state, err := json.Marshal(item.State())
			if err != nil {
				return err
			}
			ops = append(ops, client.Operation{Method: intent.Put, Path: string(item.Intent), Body: i.cluster.Body(*item), State: state})
		}
		t := client.Transactions(ops)[0]
		t.Confirm = i.confirm
		preview, err := i.client.Preview(ctx, t)
		if refused := refusedItem(err, len(parents)); refused >= 0 {
			var problem *client.Problem
			errors.As(err, &problem)
			items[refused].Decision, items[refused].Reason = importer.Refuse, describeRejection(problem)
			items = append(items[:refused:refused], items[refused+1:]...)
			continue
		}
		if err != nil {
			return err
		}
		rest := items[t.Len()-len(parents):]
		if i.dryRun {
			if len(rest) > 0 {
				fmt.Fprintf(i.stderr, "The server has checked the first %d objects. The others need transactions of their own.\n", t.Len()-len(parents))
			}
			cli.PrintWarnings(i.stderr, preview.Warnings)
			cli.PrintLosses(i.stderr, preview.NeedsConfirmation)
			return nil
		}
		report := cli.ChangeReport{Out: io.Discard, Stderr: i.stderr}
		if err := report.Apply(ctx, i.client, t); err != nil {
			return err
		}
		parents, items = nil, rest
	}
	return nil
}

// refusedItem returns the index of the item that the server refuses, or -1. A transaction has the items
// after their parents.
func refusedItem(err error, parents int) int {
	var problem *client.Problem
	if !errors.As(err, &problem) || len(problem.Errors) == 0 {
		return -1
	}
	rest, _ := strings.CutPrefix(problem.Errors[0].Field, "/operations/")
	text, _, _ := strings.Cut(rest, "/")
	n, err := strconv.Atoi(text)
	if err != nil {
		return -1
	}
	return n - parents
}

// describeRejection returns the violations of the first rejected operation.
func describeRejection(p *client.Problem) string {
	operation := func(field string) string { return strings.Join(strings.SplitN(field, "/", 4)[:3], "/") }
	var out []string
	for _, v := range p.Errors {
		if operation(v.Field) == operation(p.Errors[0].Field) {
			_, field, _ := strings.Cut(v.Field, "/body/spec/resource")
			out = append(out, strings.TrimSpace(field+" "+v.Message))
		}
	}
	return strings.Join(out, "; ")
}

// importedObject is one row of the output.
type importedObject struct {
	Object   string            `json:"object"`
	Decision importer.Decision `json:"decision"`
	Reason   string            `json:"reason,omitempty"`
	Intent   intent.Path       `json:"intent,omitempty"`
}

// print prints the plan. The error says how many objects are refused.
func (i *importCommand) print() error {
	counts, list := map[importer.Decision]int{}, []importedObject{}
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
		err = fmt.Errorf("%d objects are refused: correct them, and import them again", counts[importer.Refuse])
	}
	return err
}
