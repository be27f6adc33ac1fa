package intentcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
)

const whyLong = `Say whether an app may call a service, and why. The answer names the cause and the intent that decides, each hop of
the call, the effect of pending changes, and a document or command that would allow the call.

Each cluster is judged by the configuration that it has confirmed. The answer is unknown if a cluster has confirmed
none, if it depends on a token or a header, or if the effect of an object such as an EnvoyFilter is not known.

CLIENT is an app, which need not be a client of the service. Write GROUP/APP if several groups have it. SERVICE is the
name of a service or an external service, or a host name. With --callers, give only SERVICE: the table has its clients,
and the other apps that are not refused.

If your app is a declared client of another project's service, give the host name or the full name of that service. The
answer has the verdict and the cause at each hop, but hides the service's rules and its other clients.

Exit codes, besides those of every command:
  0  The call is allowed, or --callers has printed its table.
  80 The call is refused.
  81 The answer is unknown.`

func newWhy(conn *cli.Connection) *cobra.Command {
	format, resolver := cli.FormatTable, cli.NewResolver(conn, response.DeletedAsLastResort)
	var q client.Question
	var listsCallers bool
	cmd := &cobra.Command{
		Use:   "why CLIENT SERVICE [METHOD PATH]",
		Short: "Say whether a call is allowed, and why",
		Long:  whyLong,
		Example: "  meshwright why frontend catalog --on shop-2 GET /items/7\n" +
			"  meshwright why frontend api.example.com --port 443\n" +
			"  meshwright why --callers catalog",
		Args: func(_ *cobra.Command, args []string) error {
			switch {
			case listsCallers && len(args) != 1:
				return errors.New("with --callers, give only the service")
			case !listsCallers && len(args) != 2 && len(args) != 4:
				return errors.New("give a client and a service, and perhaps a method and a path: `meshwright why frontend catalog GET /items`")
			}
			return nil
		},
		ValidArgsFunction: func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			if listsCallers && len(args) == 0 || !listsCallers && len(args) == 1 {
				return resolver.CompleteNames(intent.KindService)(cmd, nil, typed)
			}
			return nil, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if !listsCallers {
				q.Client, args = args[0], args[1:]
			}
			if q.Service = args[0]; len(args) == 3 {
				q.Method, q.Path = args[1], args[2]
			}
			if err := resolveQuestion(cmd.Context(), resolver, &q); err != nil {
				return err
			}
			c, err := conn.Open()
			if err != nil {
				return err
			}
			if listsCallers {
				callers, err := c.Callers(cmd.Context(), q)
				if err != nil {
					return err
				}
				return cli.PrintValue(cmd.OutOrStdout(), format, callers, func(w io.Writer) { writeCallers(w, &callers) })
			}
			e, err := c.Why(cmd.Context(), q)
			if err != nil {
				return err
			}
			if err := cli.PrintValue(cmd.OutOrStdout(), format, e, func(w io.Writer) { writeExplanation(w, &e) }); err != nil {
				return err
			}
			if format == cli.FormatTable && e.Document != "" {
				fmt.Fprint(cmd.OutOrStdout(), "\nThis document would allow the call:\n---\n", e.Document)
			}
			return cli.VerdictError(e.Verdict)
		},
	}
	cmd.Flags().StringVar(&q.Cluster, "on", "", "The `cluster` of the client. It may be left out if the client runs on only one.")
	cmd.Flags().IntVar(&q.Port, "port", 0, "The `port` of the service, if it is not the main one.")
	cmd.Flags().BoolVar(&listsCallers, "callers", false, "List who may call the service.")
	cli.AddOutputFlag(cmd, &format, "The output format.")
	// The only error is that the flag does not exist.
	_ = cmd.RegisterFlagCompletionFunc("on", resolver.CompleteNames(intent.KindCluster))
	return resolver.AddTo(cmd)
}

// resolveQuestion replaces the names of the cluster and the service with those that the server takes. A name
// with a dot that no service has is a host name.
func resolveQuestion(ctx context.Context, resolver *cli.Resolver, q *client.Question) error {
	if q.Cluster != "" {
		cluster, err := resolver.Find(ctx, resolver.Reference(intent.KindCluster, q.Cluster))
		if err != nil {
			return err
		}
		q.Cluster = cluster.ClusterName()
	}
	service, err := resolver.Find(ctx, resolver.Reference(intent.KindService, q.Service))
	if client.IsNotFound(err) {
		if strings.Contains(q.Service, ".") && !strings.Contains(q.Service, "/") && q.Client != "" {
			return nil
		}
		if external, other := resolver.Find(ctx, resolver.Reference(intent.KindExternalService, q.Service)); !client.IsNotFound(other) {
			service, err = external, other
		}
	}
	q.Service = string(service)
	return err
}

// writeLine writes one line. Its text may come from others, so it passes the filter of table cells.
func writeLine(w io.Writer, format string, args ...any) {
	cli.WriteRow(w, fmt.Sprintf(format, args...))
}

func writeExplanation(w io.Writer, e *response.Explanation) {
	writeLine(w, "%s", strings.TrimSpace(fmt.Sprintf("%s on %s calls %s:%d %s %s", e.Client, e.Cluster, e.Host, e.Port, e.Method, e.Path)))
	writeOutcome(w, &e.Outcome)
	if e.Cause == response.CauseNotConfirmed && e.Pending != nil { // the hops that follow are those of the intents
		fmt.Fprintln(w, "\nBy the intents:")
		writeOutcome(w, &e.Pending.Outcome)
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "HOP", "CLUSTER", "VERDICT", "DETAIL")
	for i, d := range e.Destinations {
		for j, hop := range d.Hops {
			if i > 0 && j == 0 && hop.Kind == response.HopName { // all destinations have the same
				continue
			}
			if hop.Kind == response.HopRoute && d.Alike > 0 {
				hop.Message += fmt.Sprintf(" (and to %d more clusters like it)", d.Alike)
			}
			cli.WriteRow(w, hop.Kind, hop.Cluster, hop.Verdict, hop.Message)
		}
	}
	fmt.Fprintln(w)
	if e.Omitted > 0 {
		writeLine(w, "The call may reach %d more clusters.", e.Omitted)
	}
	for _, c := range e.Clusters {
		health := string(c.Health.State)
		if message := cli.ConditionMessage(response.Condition{}, c.Health); message != "" {
			health += " (" + message + ")"
		}
		switch {
		case c.Message != "":
			writeLine(w, "%s is judged by the intents, because %s. Health: %s.", c.Cluster, c.Message, health)
		case c.IsCurrent:
			writeLine(w, "%s has confirmed its current configuration. Health: %s.", c.Cluster, health)
		default:
			writeLine(w, "%s is behind: it has confirmed revision %s. Health: %s.", c.Cluster, c.Revision, health)
		}
	}
	for _, note := range e.Notes {
		writeLine(w, "%s", note)
	}
	if e.Cause != response.CauseNotConfirmed && e.Pending != nil {
		fmt.Fprintln(w, "\nAfter the pending changes:")
		writeOutcome(w, &e.Pending.Outcome)
		for _, hop := range e.Pending.Hops {
			if hop.Message != e.Pending.Message {
				writeLine(w, "  %s on %s: %s", hop.Kind, hop.Cluster, hop.Message)
			}
		}
	}
}

func writeOutcome(w io.Writer, o *response.Outcome) {
	writeLine(w, "%s (%s): %s", o.Verdict, o.Cause, o.Message)
	if name := document.Name(o.DecidedBy); o.DecidedBy != "" && !strings.Contains(o.Message, name) {
		writeLine(w, "Decided by: %s", name)
	}
	if o.Fix != "" {
		writeLine(w, "%s", o.Fix)
	}
}

func writeCallers(w io.Writer, callers *response.Callers) {
	cli.WriteRow(w, "CLIENT", "IDENTITY", "CLUSTERS", "PORT", "VERDICT", "DETAIL")
	for _, c := range callers.Callers {
		name, verdict, detail := c.Client, string(c.Verdict), c.Message
		if name == response.AnyClient {
			name = "any other app"
		}
		switch {
		case c.Cause == response.CauseDependsOnRequest:
			verdict = "some calls"
		case c.Cause == response.CauseNotConfirmed && c.Pending != nil:
			detail = "not confirmed; by the intents, " + c.Pending.Message
		case c.Pending != nil:
			detail += "; after the pending changes, " + c.Pending.Message
		}
		cli.WriteRow(w, name, c.Identity, strings.Join(c.Clusters, ", "), c.Port, verdict, detail)
	}
}
