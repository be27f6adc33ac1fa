package intentcmd

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
)

const applyLong = `Create or replace the objects that files describe. A file holds any number of documents such as

  apiVersion: meshwright.io/v1
  kind: Service
  metadata: {name: catalog, project: shop, group: prod}
  spec:
    port: 8080
    clients:
    - {name: frontend, allow: [GET /items/*]}

A Service replaces all that is within it: its clients, access points and routes are deleted if no document describes
them. A Client replaces its access points. ` + "`meshwright explain`" + ` lists the kinds and their fields.

Clusters are applied first, then the rest from the top of the tree down. All objects go to the server in one
transaction, which is applied whole or not at all. If there are more than 1,000 objects, or more than 1 MiB, they
need several transactions, and apply says so. With --rollout or --dry-run, these limits count only the documents that
change. Warnings of the server go to standard error.

A change that takes protection or routes from a cluster is refused, unless --confirm lets it pass.

With --dry-run and -o markdown, the output is a plan for the comment on a pull request. A viewer may run dry runs.

With --set, the objects get the label ` + document.SetLabel + `. With --prune, those of the set that no document
describes any more are deleted in the same transaction. An object leaves the set when somebody writes it without the
label. A prune is refused if it would miss documents: in a subdirectory without -R, in a file with another extension,
or in an empty file.

Documents that a rollout is delivering are left to it, so the same files can be applied again while it runs.
A pipeline can use --set, --prune and --rollout for every commit. If a commit concerns the services of an active
rollout, a revert or a revocation takes effect at once, and any other change replaces the rollout.

Files of EMCO's emcoctl (version: emco/v2) can be applied as they are. With --values their {{ .Name }} placeholders
are filled in. Documents for which Meshwright has no resource are named and skipped, or refused with --strict.`

func newApply(conn *cli.Connection) *cobra.Command {
	var a applier
	cmd := &cobra.Command{
		Use:        "apply -f FILE",
		SuggestFor: []string{"create", "replace"},
		Short:      "Create or replace the objects that files describe",
		Long:       applyLong,
		Example: "  meshwright apply -f deploy/example/fleet.yaml\n" +
			"  meshwright apply -f deploy/example/fleet.yaml --dry-run   # preview the changes on each cluster\n" +
			"  meshwright apply -f intents --set shop --prune            # delete objects that left the files",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if a.report.Format != formatMarkdown {
				return a.run(cmd, conn)
			}
			if !a.dryRun {
				return cli.Usagef("-o markdown prints a plan, so it needs --dry-run")
			}
			_, err := a.printPlan(cmd, conn)
			return err
		},
	}
	a.addTo(cmd)
	a.sender.addTo(cmd, formatMarkdown)
	cli.AddConfirmFlag(cmd.Flags(), &a.confirm)
	return conn.AddTo(cmd)
}

// applier carries out one apply command.
type applier struct {
	sender

	files    fileFlags
	identity string // file that opens sealed private keys
	set      string // to which the objects will belong, "" for none
	prune    bool   // delete the objects of the set that no document describes

	replaced replacements
}

// addTo gives a command the flags that select the objects to apply.
func (a *applier) addTo(cmd *cobra.Command) {
	a.files.addTo(cmd)
	cmd.Flags().StringVar(&a.set, "set", "", "The `name` of a set to which the objects will belong.")
	cmd.Flags().BoolVar(&a.prune, "prune", false, "Delete the objects of the set that no document describes any more.")
	cmd.Flags().StringVar(&a.identity, "identity", "", "The `file` with the age identity that opens the private keys of an export.")
}

// run applies the documents that the command line names.
func (a *applier) run(cmd *cobra.Command, conn *cli.Connection) error {
	if a.prune && a.set == "" {
		return cli.Usagef("--prune needs --set: it deletes the objects that only earlier files of the same set described")
	}
	docs, err := a.files.read(cmd)
	if err != nil {
		return err
	}
	if err := docs.CheckComplete(); a.prune && err != nil {
		return cli.Usagef("--prune is refused, because %w", err)
	}
	if err := openKeys(docs.Objects, a.identity); err != nil {
		return cli.Usagef("%w", err)
	}
	if err := a.open(cmd, conn); err != nil {
		return err
	}
	a.replaced = newReplacements(docs.Objects)
	return a.finish(a.explainMissingGroup(cmd.Context(), docs.Objects, a.apply(cmd.Context(), docs.Objects)))
}

// apply sends all documents, and prints the result of each as soon as it is known.
func (a *applier) apply(ctx context.Context, docs []documents.Document) error {
	ops, parts, unchanged, err := a.plan(ctx, docs, a.client.Exists)
	if err != nil {
		return err
	}
	if a.set != "" {
		if ops, err = a.joinSet(ctx, docs, ops); err != nil {
			return err
		}
	}
	wantsOneTransaction := a.dryRun || a.rollout != ""
	if wantsOneTransaction && len(client.Transactions(slices.Concat(ops, parts))) > 1 {
		if ops, err = a.omitUnchanged(ctx, ops); err != nil {
			return err
		}
	}
	ops = a.replaced.keepTogether(ops)
	a.report.Add(unchanged...)
	err = a.send(ctx, append(ops, parts...))
	if client.HasStatus(err, http.StatusConflict) && a.wasOvertaken(ctx, ops) {
		return a.apply(ctx, docs)
	}
	return err
}

// explainMissingGroup replaces the rejection of an implied traffic group, which the user has not written, with
// its cause. It returns other errors as they are.
func (a *applier) explainMissingGroup(ctx context.Context, docs []documents.Document, rejection error) error {
	if !client.IsNotFound(rejection) {
		return rejection
	}
	isKnown := map[intent.Path]bool{}
	for _, d := range sortParentsFirst(docs) {
		if group := d.Path.Parent(); d.IsImplied && !isKnown[group] {
			if exists, err := a.client.Exists(ctx, group); err == nil && !exists {
				place, name := d.Place.Locate("/metadata/group")
				return fmt.Errorf("%s: %s: %s does not exist: correct metadata.project and metadata.group, or add a document of the kind Group", place, name, document.Name(group))
			}
			isKnown[group] = true
		}
		isKnown[d.Path] = true
	}
	return rejection
}

// wasOvertaken reports whether a traffic group exists by now that the operations create. Writers of
// different services imply the same one, and must not fail for that.
func (a *applier) wasOvertaken(ctx context.Context, ops []client.Operation) bool {
	return slices.ContainsFunc(ops, func(op client.Operation) bool {
		if op.Method != intent.Create || intent.Path(op.Path).Kind() != intent.KindTrafficGroup {
			return false
		}
		exists, err := a.client.Exists(ctx, intent.Path(op.Path))
		return err == nil && exists
	})
}

// plan sorts the documents into operations on whole objects, those on parts of objects,
// which must follow them, and objects that stay as they are.
func (a *applier) plan(ctx context.Context, docs []documents.Document, isStored func(context.Context, intent.Path) (bool, error)) (ops, parts []client.Operation, unchanged []cli.Change, err error) {
	isDescribed, hasParts := map[intent.Path]bool{}, map[intent.Path]bool{}
	for _, d := range docs {
		hasParts[d.Path] = hasParts[d.Path] || d.Part != ""
		isDescribed[d.Path] = isDescribed[d.Path] || d.Action == documents.Put
	}
	for _, d := range sortParentsFirst(docs) {
		op := client.Operation{Method: intent.Put, Path: string(d.Path) + d.Part, Body: d.Body, State: d.State, Children: a.replaced[d.Path], Locate: d.Place.Locate}
		switch d.Action {
		case documents.PostPart:
			op.Method = intent.Create
			parts = append(parts, op)
			continue
		case documents.PutPart:
			parts = append(parts, op)
			continue
		case documents.CreateIfAbsent:
			if isDescribed[d.Path] {
				continue // another document has the whole object, or says the same
			}
			isDescribed[d.Path] = true
			exists, err := isStored(ctx, d.Path)
			if err != nil {
				return nil, nil, nil, err
			}
			if exists {
				if !hasParts[d.Path] && !d.IsImplied { // the writes of those say whether it changes
					unchanged = append(unchanged, cli.Change{Path: d.Path, Effect: cli.EffectName(intent.Unchanged)})
				}
				continue
			}
			op.Method = intent.Create
		}
		ops = append(ops, op)
	}
	return ops, parts, unchanged, nil
}

// sortParentsFirst orders documents as the server must see them: clusters first,
// then by depth in the tree, and otherwise as the files have them.
func sortParentsFirst(docs []documents.Document) []documents.Document {
	out := slices.Clone(docs)
	slices.SortStableFunc(out, func(a, b documents.Document) int { return depth(a.Path) - depth(b.Path) })
	return out
}
