package intentcmd

import (
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/cmd/internal/cli"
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

The order of the documents does not matter. The server applies all of them in one transaction, or none.
Warnings of the server go to standard error.

A change that takes protection or routes from a cluster is refused, unless --confirm lets it pass.

With --dry-run and -o markdown, the output is a plan for the comment on a pull request. A viewer may run dry runs.

With --set, the objects get the label ` + intent.SetLabel + `. With --prune, those of the set that no document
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
	var format cli.Format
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
			if format == formatMarkdown && !a.DryRun {
				return cli.Usagef("-o markdown prints a plan, so it needs --dry-run")
			}
			result, err := a.send(cmd, conn)
			if format == formatMarkdown {
				return printPlan(cmd.OutOrStdout(), result.Preview, err)
			} else if err != nil {
				return err
			}
			return cli.PrintResult(cmd, format, result)
		},
	}
	a.addTo(cmd)
	addWriteFlags(cmd, &a.WriteOptions, &format, formatMarkdown)
	cli.AddConfirmFlag(cmd.Flags(), &a.Confirm)
	return conn.AddTo(cmd)
}

// applier carries out one apply command.
type applier struct {
	client.ApplyOptions
	files    fileFlags
	identity string // file that opens sealed private keys
}

// addTo gives a command the flags that select the objects to apply.
func (a *applier) addTo(cmd *cobra.Command) {
	a.files.addTo(cmd)
	cmd.Flags().StringVar(&a.Set, "set", "", "The `name` of a set to which the objects will belong.")
	cmd.Flags().BoolVar(&a.Prune, "prune", false, "Delete the objects of the set that no document describes any more.")
	cmd.Flags().StringVar(&a.identity, "identity", "", "The `file` with the age identity that opens the private keys of an export.")
}

// send sends the files that the command line names.
func (a *applier) send(cmd *cobra.Command, conn *cli.Connection) (result client.WriteResult, err error) {
	if a.Prune && a.Set == "" {
		return result, cli.Usagef("--prune needs --set: it deletes the objects that only earlier files of the same set described")
	}
	files, omissions, err := a.files.read(cmd)
	if err != nil {
		return result, err
	}
	if a.Prune && len(omissions) > 0 {
		return result, cli.Usagef("can't prune, because %s is skipped, and may describe objects: %s", omissions[0].Path, omissions[0].Reason)
	}
	if err := openKeys(files, a.identity); err != nil {
		return result, cli.Usagef("%w", err)
	}
	c, err := conn.Open()
	if err != nil {
		return result, err
	}
	a.Strict = a.files.isStrict
	return c.Apply(cmd.Context(), files, a.ApplyOptions)
}
