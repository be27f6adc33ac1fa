package admincmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const restoreLong = `Restore clusters and intents from a backup.

The hub verifies the whole backup, and then restores it in a single write. If that would undo later changes, the
command lists them and requires --confirm. The undone changes remain in the history.

To avoid overwriting the wrong store, you must specify the ID of the store to replace with --store. If you omit
--store, the command prints the ID of the hub's store.

On the store that the backup was taken from, a restore is an ordinary write that all clusters receive. Role bindings,
projects, quarantines, revoked credentials and clusters that were registered after the backup are left unchanged.

On a new store, role bindings and projects are restored too, and quarantines and revocations that followed the backup
are lost. Agents and installers that received changes after the backup was taken keep those changes until you write
them again or run ` + "`meshwright cluster resume`" + `.`

func newRestore(conn *cli.Connection) *cobra.Command {
	var store string
	var options client.WriteOptions
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "Restore the store from a backup",
		Long:  restoreLong,
		Example: "  meshwright admin restore --dry-run monday.backup\n" +
			"  meshwright admin restore --store 0f1e2d3c4b5a69788796a5b4c3d2e1f0 monday.backup",
		Args: cobra.ExactArgs(1),
		RunE: conn.Run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			file, err := openBackup(args[0])
			if err != nil {
				return cli.Usagef("%w", err)
			}
			defer file.Close()
			return restore(cmd.Context(), c, file, store, options, cmd.OutOrStdout(), cmd.ErrOrStderr())
		}),
	}
	cmd.Flags().StringVar(&store, "store", "", "The `ID` of the store to replace.")
	cmd.Flags().BoolVar(&options.DryRun, "dry-run", false,
		"Verify the backup and show how many objects would change, without changing anything.")
	cli.AddConfirmFlag(cmd.Flags(), &options.Confirm)
	cmd.Flags().Lookup("confirm").Usage = "Restore even if that undoes later changes."
	return conn.AddTo(cmd)
}

// openBackup opens a backup after verifying it.
func openBackup(path string) (*os.File, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if err = copyBackup(io.Discard, f); err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	if err != nil {
		f.Close()
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// restore uploads a backup to the hub, after checking that store is the ID of the hub's store.
func restore(ctx context.Context, c *client.Client, file *os.File, store string, o client.WriteOptions, stdout, stderr io.Writer) error {
	resp, err := c.Send(ctx, client.Request{Method: http.MethodHead, Path: "/v2/backup", Accept: backupMediaType})
	if err != nil {
		return err
	}
	resp.Body.Close()
	id := resp.Header.Get("Meshwright-Store")
	if store != id && !(o.DryRun && store == "") {
		problem := fmt.Sprintf("--store %q does not match", store)
		if store == "" {
			problem = "--store is required"
		}
		return cli.Usagef("%s: the hub at %s has store %s, at revision %s; to replace its content, specify --store %s",
			problem, c.URL(), id, resp.Header.Get("Meshwright-Revision"), id)
	}
	info, err := file.Stat()
	if err != nil {
		return err
	}
	transfer := c.StartTransfer(ctx)
	defer transfer.Stop()
	data, finish := cli.ReadWithProgress(stderr, transfer.Reader(file), "restore", info.Size())
	defer finish()
	r := client.Request{
		Method: http.MethodPost, Path: "/v2/backup", Query: url.Values{"store": {id}},
		Upload: &client.Upload{Body: data, Size: info.Size(), MediaType: backupMediaType},
	}
	if o.DryRun {
		r.Query.Set("dryRun", "true")
	}
	if o.Confirm != "" {
		r.Query.Set("confirm", o.Confirm)
	}
	body, err := transfer.Do(r)
	if err != nil {
		return err
	}
	finish()
	return printRestored(stdout, body, o.DryRun)
}

func printRestored(w io.Writer, body []byte, dryRun bool) error {
	var result response.Restore
	if err := json.Unmarshal(body, &result); err != nil {
		return fmt.Errorf("read the hub's response: %w", err)
	}
	verb := "restored"
	if dryRun {
		verb = "would restore"
	}
	_, err := fmt.Fprintf(w, "%s revision %d of store %s as revision %d (objects: %d created, %d replaced, %d deleted)\n",
		verb, result.Backup.Revision, result.Backup.Store, result.Revision, result.Created, result.Replaced, result.Deleted)
	cli.PrintWarnings(w, result.Warnings)
	cli.PrintLosses(w, result.NeedsConfirmation)
	return err
}
