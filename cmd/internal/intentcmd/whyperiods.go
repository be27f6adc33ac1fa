package intentcmd

import (
	"fmt"
	"io"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

func writePeriods(w io.Writer, periods *response.CallerPeriods) {
	describe := func(m *response.Moment, otherwise string) string {
		if m == nil {
			return otherwise
		} else if m.At.IsZero() {
			return "revision " + m.Revision.String()
		}
		return fmt.Sprintf("%s (%s)", cli.FormatTime(m.At), m.Revision)
	}
	cli.WriteRow(w, "CLIENT", "IDENTITY", "CLUSTERS", "PORT", "GAINED", "LOST", "VERDICT", "DETAIL")
	for _, p := range periods.Periods {
		port, verdict := "", ""
		if p.Client != "" {
			port, verdict = fmt.Sprint(p.Port), p.Label()
		}
		cli.WriteRow(w, callerName(p.Client), p.Identity, cli.DescribeClusters(periods.ClusterGroups, p.Clusters), port,
			describe(p.Gained, "earlier"), describe(p.Lost, ""), verdict, p.Message)
	}
	covered := fmt.Sprintf("Each time is followed by its revision. The table covers the writes from %s to %s.",
		describe(&periods.From, ""), describe(&periods.To, ""))
	writeNotes(w, append([]string{covered}, periods.Notes...))
}

func callerName(client string) string {
	if client == response.AnyClient {
		return "any other app"
	}
	return client
}
