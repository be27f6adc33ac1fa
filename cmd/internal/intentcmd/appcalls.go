package intentcmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// writeAppCalls writes the answer of `meshwright why APP`: the calls that don't work, then the calls that do.
func writeAppCalls(w io.Writer, app *response.AppCalls) {
	cluster := intent.FormatClusters(app.Cluster)
	writeLine(w, "The calls of %s on %s:", app.App, cluster)
	fmt.Fprintln(w)

	if len(app.Calls)+len(app.FailedCalls) > 0 {
		cli.WriteRow(w, "RESULT", "CALL", "DETAIL")
		firstWorking := slices.IndexFunc(app.Calls, func(c response.DeclaredCall) bool { return c.IsPassable() })
		if firstWorking < 0 {
			firstWorking = len(app.Calls)
		}
		writeDeclaredCalls(w, app.Calls[:firstWorking])
		for _, c := range app.FailedCalls {
			writeFailedCall(w, &c, app.App)
		}
		writeDeclaredCalls(w, app.Calls[firstWorking:])
		fmt.Fprintln(w)
	}

	if len(app.Calls) == 0 {
		writeLine(w, "No intent declares a call from this app. To see who may call it, run `meshwright why --callers SERVICE`.")
	}
	for _, c := range app.Clusters {
		writeLine(w, "%s", describeEvidence(c))
	}
	if app.OtherClusters > 0 {
		writeLine(w, "This covers 1 of the app's %d clusters. Choose another with --cluster, or name a service to check the call from all of them.",
			app.OtherClusters+1)
	}
	for _, note := range app.Notes {
		writeLine(w, "%s", note)
	}
	switch app.Reporting {
	case "":
	case response.ReportingCurrent:
		writeLine(w, "%s reports failed calls, but sidecars don't see every failure, such as a name that doesn't resolve or an app's own error.",
			cluster)
	case response.ReportingStale:
		writeLine(w, "%s reports failed calls, but its agent is offline, so recent failures are missing.", cluster)
	default:
		writeLine(w, "%s does not report failed calls, because %s.", cluster, app.Reporting.Reason())
	}
}

func writeDeclaredCalls(w io.Writer, calls []response.DeclaredCall) {
	for _, c := range calls {
		verdict, detail := describeOutcome(&c.Outcome, c.Pending)
		cli.WriteRow(w, verdict, fmt.Sprintf("to %s:%d", c.Host, c.Port), detail)
		if c.Fix != "" && c.Cause != response.CauseDependsOnRequest {
			cli.WriteRow(w, " ", " ", c.Fix)
		}
	}
}

func writeFailedCall(w io.Writer, c *response.FailedCall, app string) {
	result := "failed"
	switch c.Reason {
	case intent.FailureDenied, intent.FailurePlaintext:
		result = "refused"
	case intent.FailureAudited:
		result = "audited"
	}

	call := "from " + cmp.Or(c.Client, c.Identity, c.Source, "a gateway")
	switch {
	case c.Client != app:
	case c.Host != "" || (c.Reporter != "" && c.IsIncoming):
		call = fmt.Sprintf("to %s:%d", cmp.Or(c.Host, c.Reporter), c.Port)
	default:
		call = fmt.Sprintf("to port %d", c.Port)
	}

	cli.WriteRow(w, result, call, c.Message)
	seen := fmt.Sprintf("Last reported by %s at %s", intent.FormatClusters(c.Cluster), c.LastSeen.UTC().Format(time.RFC3339))
	if c.Client != "" && c.Identity != "" { // the same app may call from several clusters
		seen += ", for " + c.Identity
	}
	cli.WriteRow(w, " ", " ", fmt.Sprintf("%s (records: %d).", seen, c.Count))
	if c.Fix != "" {
		cli.WriteRow(w, " ", " ", c.Fix)
	}
}
