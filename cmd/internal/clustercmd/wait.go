package clustercmd

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const waitLong = `Wait until each cluster has the objects of an intent, or until no cluster has them any longer.

A cluster is in sync when its istiod has acknowledged the objects of the intent, or its installer has
applied them. Behind an agent, the agent has to report that istiod has them: until then the cluster is Sent or
Unverified. The command fails as soon as a cluster rejects an object, and when the time is over. Then it prints the
status of the intent.

--for=deleted waits until the intent is deleted, and each cluster has confirmed that. A cluster that is disconnected or
holds the update back has not. The command fails for an object that neither exists nor has a deletion in the history.

The command covers all that is within the object: the clients, access points and routes of a service, or the intents
of a group or a project.

` + cli.NamesHelp

func newWait(conn *cli.Connection) *cobra.Command {
	var condition string
	var limit time.Duration
	resolver := cli.NewResolver(conn, response.DeletedAsLastResort)
	cmd := &cobra.Command{
		Use:   "wait KIND NAME",
		Short: "Wait until an intent has arrived everywhere, or is gone everywhere",
		Long:  waitLong,
		Example: "  meshwright wait service catalog\n" +
			"  meshwright wait group prod --timeout 2m\n" +
			"  meshwright wait --for=deleted project shop",
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if condition != "in-sync" && condition != "deleted" {
				return cli.Usagef("--for %q: must be in-sync or deleted", condition)
			}
			if condition == "deleted" {
				resolver.Deleted = response.WithDeleted
			}
			path, err := resolver.Resolve(cmd.Context(), args)
			if err != nil {
				return err
			}
			if condition == "in-sync" && !hasDeliveryStatus(path.Kind()) {
				return cli.Usagef("a %s is delivered to no cluster: only --for=deleted can wait for it", path.Kind().Noun())
			}
			config, err := conn.Config()
			if err != nil {
				return err
			}
			config.Timeout = max(config.Timeout, limit+time.Minute) // the server holds the requests
			c, err := client.New(config)
			if err != nil {
				return cli.Usagef("%w", err)
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), limit)
			defer cancel()
			if hasDeliveryStatus(path.Kind()) {
				err = waitForClusters(ctx, c, path, condition == "deleted", cmd.ErrOrStderr())
			} else {
				err = waitUntilDeleted(ctx, c, path)
			}
			if errors.Is(ctx.Err(), context.DeadlineExceeded) && err != nil {
				return fmt.Errorf("%s is not %s after %s", document.Name(path), strings.ReplaceAll(condition, "-", " "), limit)
			}
			if err == nil {
				fmt.Fprintf(cmd.OutOrStdout(), "%-9s %s\n", condition, document.Name(path))
			}
			return err
		},
	}
	cmd.Flags().StringVar(&condition, "for", "in-sync", "The condition to wait for: `in-sync|deleted`.")
	cmd.Flags().DurationVar(&limit, "timeout", 30*time.Second, "How long to wait.")
	return resolver.AddTo(cmd)
}

// waitForClusters asks for the status of an intent until each cluster has it, or with forDeletion until
// none has. The server holds the status back until it is final, or for about a minute.
func waitForClusters(ctx context.Context, c *client.Client, path intent.Path, forDeletion bool, stderr io.Writer) error {
	for wait := false; ; {
		status, err := c.IntentStatus(ctx, path, wait)
		if wait = !forDeletion || status.Deleted != nil; err == nil && !wait {
			if err = waitForDeleteEvent(ctx, c, path, status.Revision); err == nil {
				continue
			}
		}
		if err != nil {
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				printLatestStatus(ctx, c, path, stderr)
			}
			return err
		}
		switch {
		case forDeletion && status.IsFinal():
			for _, warning := range status.Warnings {
				cli.PrintWarnings(stderr, []string{warning.Message})
			}
			return nil
		case forDeletion:
		case status.Deleted != nil:
			printStatus(stderr, &status)
			return fmt.Errorf("%s is deleted: wait for it with --for=deleted", document.Name(path))
		case slices.ContainsFunc(status.Clusters, response.IntentDelivery.HasFailed):
			printStatus(stderr, &status)
			return fmt.Errorf("%s has failed on a cluster", document.Name(path))
		case status.IsFinal():
			if status.Message != "" {
				fmt.Fprintln(stderr, status.Message)
			}
			return nil
		}
	}
}

// latestStatusTimeout limits the request that says why the time is over.
const latestStatusTimeout = 15 * time.Second

// printLatestStatus asks for the status once more after the deadline of ctx, and prints it. The
// last response may be a minute old, and lack the reason.
func printLatestStatus(ctx context.Context, c *client.Client, path intent.Path, w io.Writer) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), latestStatusTimeout)
	defer cancel()
	if status, err := c.IntentStatus(ctx, path, false); err == nil {
		printStatus(w, &status)
	}
}

func printStatus(w io.Writer, status *response.IntentStatus) {
	_ = cli.PrintValue(w, cli.FormatTable, nil, func(w io.Writer) { writeIntentStatus(w, status) }) // the error that follows matters more
}

// waitUntilDeleted waits until the store has deleted an object that no cluster gets.
func waitUntilDeleted(ctx context.Context, c *client.Client, path intent.Path) error {
	for {
		resp, err := c.Send(ctx, client.Request{Method: http.MethodGet, Path: string(path)})
		if client.IsNotFound(err) { // a mistyped path has no history
			_, err = c.Do(ctx, client.Request{Method: http.MethodGet, Path: document.URLPath("history", path), Query: url.Values{"limit": {"1"}}})
			return err
		} else if err != nil {
			return err
		}
		resp.Body.Close()
		revision, err := strconv.ParseUint(resp.Header.Get("Meshwright-Revision"), 10, 64)
		if err == nil {
			err = waitForDeleteEvent(ctx, c, path, intent.Revision(revision))
		}
		if err != nil {
			return err
		}
	}
}

// waitForDeleteEvent follows the changes after a revision until one deletes an object at or below a path, or
// until the stream ends.
func waitForDeleteEvent(ctx context.Context, c *client.Client, path intent.Path, since intent.Revision) error {
	events, err := c.Send(ctx, client.Request{Method: http.MethodGet, Path: "/v2/watch", Query: url.Values{"sinceRevision": {since.String()}}, Accept: "text/event-stream"})
	if err != nil {
		return err
	}
	defer events.Body.Close()
	lines := bufio.NewReader(events.Body)
	for {
		line, err := lines.ReadString('\n')
		if err != nil {
			return ctx.Err()
		}
		data, isData := strings.CutPrefix(line, "data:")
		var event struct {
			Path intent.Path   `json:"path"`
			Type intent.Method `json:"type"`
		}
		if isData && json.Unmarshal([]byte(data), &event) == nil && event.Path.IsWithin(path) && event.Type == intent.Delete {
			return nil
		}
	}
}
