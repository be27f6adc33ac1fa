package nodecmd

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

const restoreLong = `Restore the clusters and intents of a backup. The server reads and verifies the whole backup, and then commits
one write. If this would undo later changes, the command lists them, and requires --confirm. They remain in the history.

On the store that the backup is from, a restore is an ordinary write, which all clusters receive. Role bindings,
projects, quarantines and revoked credentials stay as they are. On a new store, the backup also provides role bindings
and projects. Agents and installers that have later changes then keep them, until you write them again or run
` + "`meshwright cluster accept`" + `.

--store must name the store to replace, so that the wrong one is not overwritten. Without it, the command prints the
id of the server's store.`

func newRestore(conn *cli.Connection) *cobra.Command {
	var store string
	var options client.WriteOptions
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "Restore the store from a backup",
		Long:  restoreLong,
		Example: "  meshwright restore --dry-run monday.backup\n" +
			"  meshwright restore --store 0f1e2d3c4b5a69788796a5b4c3d2e1f0 monday.backup",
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
	cmd.Flags().StringVar(&store, "store", "", "The `id` of the store to replace.")
	cmd.Flags().BoolVar(&options.DryRun, "dry-run", false, "Change nothing. The server verifies the backup and says how many objects would change.")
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

// restore uploads a backup to the server whose store has this id.
func restore(ctx context.Context, c *client.Client, file *os.File, store string, o client.WriteOptions, stdout, stderr io.Writer) error {
	resp, err := c.Send(ctx, client.Request{Method: http.MethodHead, Path: "/v2/backup", Accept: backupMediaType})
	if err != nil {
		return err
	}
	resp.Body.Close()
	id := resp.Header.Get("Meshwright-Store")
	if store != id && !(o.DryRun && store == "") {
		return cli.Usagef("--store %q: %s has the store %s, at revision %s. To replace its content, give --store %s",
			store, c.URL(), id, resp.Header.Get("Meshwright-Revision"), id)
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
		return fmt.Errorf("read the server's answer: %w", err)
	}
	verb := "restored"
	if dryRun {
		verb = "would restore"
	}
	_, err := fmt.Fprintf(w, "%s revision %d of store %s as revision %d: %d objects created, %d replaced, %d deleted\n",
		verb, result.Backup.Revision, result.Backup.Store, result.Revision, result.Created, result.Replaced, result.Deleted)
	for _, warning := range result.Warnings {
		fmt.Fprintln(w, "warning: "+warning)
	}
	cli.PrintLosses(w, result.NeedsConfirmation)
	return err
}
