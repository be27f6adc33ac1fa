package intentcmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/documents"
	"github.com/meshwright/meshwright/intentapi/client"
)

const editLong = `Open an object in your editor, and write it back when you close the file. VISUAL or EDITOR names the editor, and
vi is the default.

If the server refuses the object, the file opens again with the reason on top. To give up, close it without a change.
If somebody else changes the object in the meantime, the file opens again with that change on top.

` + cli.NamesHelp

func newEdit(conn *cli.Connection) *cobra.Command {
	var e editor
	resolver := cli.NewResolver(conn, cli.WithoutDeleted)
	cmd := &cobra.Command{
		Use:        "edit KIND NAME",
		SuggestFor: []string{"label", "patch"},
		Short:      "Change an object in your editor",
		Long:       editLong,
		Example: "  meshwright edit service catalog\n" +
			"  VISUAL='code --wait' meshwright edit cluster shop-1",
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			path, err := resolver.Resolve(cmd.Context(), args)
			if err != nil {
				return err
			}
			if e.client, err = conn.Open(); err != nil {
				return err
			}
			e.path, e.command = path, cmp.Or(conn.Variable("VISUAL"), conn.Variable("EDITOR"), "vi")
			e.stdin, e.stdout, e.stderr = cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr()
			return e.edit(cmd.Context())
		},
	}
	cli.AddConfirmFlag(cmd.Flags(), &e.confirm)
	return resolver.AddTo(cmd)
}

// editor carries out one edit command.
type editor struct {
	client  *client.Client
	path    intent.Path
	command string
	confirm string
	stdin   io.Reader
	stdout  io.Writer
	stderr  io.Writer

	versions map[intent.Path]string // of the objects that the user has seen
	current  string                 // their document
}

// edit opens the object until the server takes it, or the user gives up.
func (e *editor) edit(ctx context.Context) error {
	if err := e.read(ctx); err != nil {
		return err
	}
	file, err := os.CreateTemp("", "meshwright-*.yaml")
	if err != nil {
		return err
	}
	if err := file.Close(); err != nil {
		return err
	}
	text, complaint := e.current, ""
	for {
		edited, err := e.open(ctx, file.Name(), editHeader+comment(complaint), text)
		if err != nil {
			return errors.Join(err, os.Remove(file.Name()))
		}
		if edited == text {
			if complaint != "" {
				return fmt.Errorf("nothing was changed. Your text is in %s", file.Name())
			}
			fmt.Fprintln(e.stdout, "Nothing was changed.")
			return os.Remove(file.Name())
		}
		text = edited
		err = e.write(ctx, text)
		if err == nil {
			return os.Remove(file.Name())
		}
		if cli.ExitCode(err) == cli.ExitUnreachable || ctx.Err() != nil {
			return fmt.Errorf("%w\nYour text is in %s", err, file.Name())
		}
		if complaint, err = e.explain(ctx, err); err != nil {
			return fmt.Errorf("%w\nYour text is in %s", err, file.Name())
		}
	}
}

const editHeader = `# Change the object, save the file and close it. Lines that begin with # at the top are ignored.
# If nothing has changed, nothing is written.
`

// read gets the current document.
func (e *editor) read(ctx context.Context) error {
	paths := []intent.Path{e.path}
	if form := document.FormOf(e.path.Kind()); form != nil && len(form.Children()) > 0 {
		within, err := readWithin(ctx, e.client, e.path)
		if err != nil {
			return err
		}
		for _, o := range within {
			paths = append(paths, o.Path)
		}
	}
	objects, versions := objectMap{}, map[intent.Path]string{}
	for _, p := range removeRepeated(paths) { // an export has no versions
		var object response.Object // with a map as its spec, so that fields of a newer server are not dropped unseen
		if err := e.client.Get(ctx, string(p), nil, &object); p != e.path && client.IsNotFound(err) {
			continue
		} else if err != nil {
			return err
		}
		objects.set(p, &object)
		versions[p] = object.Metadata.ResourceVersion
	}
	text, err := objects.marshal()
	e.versions, e.current = versions, text
	return err
}

// open lets the user edit a text, and returns it without the comments above it.
func (e *editor) open(ctx context.Context, file, header, text string) (string, error) {
	if err := os.WriteFile(file, []byte(header+text), 0o600); err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, "sh", "-c", e.command+` "$0"`, file) // like git: the variable may have arguments
	cmd.Stdin, cmd.Stdout, cmd.Stderr = e.stdin, e.stdout, e.stderr
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("the editor %q failed: %w", e.command, err)
	}
	edited, err := os.ReadFile(file)
	for bytes.HasPrefix(edited, []byte("#")) {
		_, edited, _ = bytes.Cut(edited, []byte("\n"))
	}
	return string(edited), err
}

// write sends the changes in an edited document, if nobody else has changed the document.
func (e *editor) write(ctx context.Context, text string) error {
	ops, err := e.changes(text)
	if err != nil {
		return err
	}
	latest := *e
	if err := latest.read(ctx); err != nil {
		return err
	}
	if latest.current != e.current { // the conditions of the operations cover only their own objects
		return errChangedMeanwhile
	}
	transactions := client.Transactions(ops)
	if len(transactions) == 0 {
		fmt.Fprintln(e.stdout, "Nothing was changed.")
		return nil
	}
	if len(transactions) > 1 {
		return fmt.Errorf("the %d changed objects do not fit into one transaction: change fewer at a time", len(ops))
	}
	t := transactions[0]
	t.Confirm = e.confirm
	report := cli.ChangeReport{Out: e.stdout, Stderr: e.stderr, Format: cli.FormatTable}
	return report.Apply(ctx, e.client, t)
}

var errChangedMeanwhile = errors.New("somebody else has changed the object")

// changes returns the operations that turn the current document into an edited one. They leave out the
// unchanged objects, because writing these would take them out of a rollout.
func (e *editor) changes(text string) (ops []client.Operation, err error) {
	seen, err := readText(e.current)
	if err != nil {
		return nil, err
	}
	edited, err := readText(text)
	if err != nil {
		return nil, err
	}
	isOutside := func(d documents.Document) bool {
		return d.Path != e.path && (e.path.Service() == "" || !d.Path.IsWithin(e.path))
	}
	if len(edited) == 0 || edited[0].Path != e.path || slices.ContainsFunc(edited, isOutside) {
		return nil, fmt.Errorf("the file must describe %s, and nothing else", document.Name(e.path))
	}
	bodies := map[intent.Path][]byte{}
	for _, d := range seen {
		bodies[d.Path] = d.Body
	}
	for _, d := range edited {
		op := client.Operation{Method: intent.Create, Path: string(d.Path), Body: d.Body, Locate: func(field string) (place, name string) {
			_, name = d.Place.Locate(field) // the lines move when the reason is put on top
			return "", name
		}}
		if version, isStored := e.versions[d.Path]; isStored {
			op.Method, op.IfMatch = intent.Put, strconv.Quote(version)
		}
		if !bytes.Equal(d.Body, bodies[d.Path]) {
			ops = append(ops, op)
		}
		delete(bodies, d.Path)
	}
	for _, p := range slices.Backward(slices.Sorted(maps.Keys(bodies))) {
		ops = append(ops, client.Operation{Method: intent.Delete, Path: string(p), IfMatch: strconv.Quote(e.versions[p]), Prune: true})
	}
	return ops, nil
}

// readText returns the objects that a text describes, parents first.
func readText(text string) ([]documents.Document, error) {
	docs, err := documents.Read(documents.Input{Names: []string{"-"}, Stdin: strings.NewReader(text)}, "")
	return sortParentsFirst(slices.DeleteFunc(docs.Objects, func(d documents.Document) bool { return d.IsImplied })), err
}

// explain returns the message for the user about a rejection. If somebody else has changed the
// object, that is the change, and the next write replaces it.
func (e *editor) explain(ctx context.Context, rejection error) (string, error) {
	if !errors.Is(rejection, errChangedMeanwhile) && !client.HasStatus(rejection, http.StatusPreconditionFailed) {
		return document.Reword(rejection.Error()), nil
	}
	before := e.current
	if err := e.read(ctx); err != nil {
		return "", err
	}
	change, err := unifiedDiff("before", "now", before, e.current)
	return "Somebody else has changed the object. Your text does not have this change yet:\n" + change, err
}

// comment writes a text as a comment.
func comment(text string) string {
	if text == "" {
		return ""
	}
	return "#\n" + cli.Indent(text, "# ") + "\n"
}
