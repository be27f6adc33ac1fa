package clustercmd

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

const wideHint = "; to list them, use -o wide"

// maxClusterRows limits a table of clusters, so that the status fits on one screen.
const maxClusterRows = 12

func writeFleetStatus(w io.Writer, s *response.FleetStatus, f cli.Format) {
	c := s.Clusters
	paused, others := splitRollouts(s.Rollouts)
	if s.IsFiltered {
		defer fmt.Fprintln(w, "\nServices and rollouts are listed only for the projects that you may read.")
	}
	if c.Total == 0 {
		fmt.Fprintln(w, "The hub has no clusters.", cli.FirstClusterAdvice)
	} else {
		writeTotals(w, c.Sync, c.Health)
		cli.WriteRow(w, "CONNECTED", "BEHIND", "NEED ATTENTION", "REVISION")
		cli.WriteRow(w, c.Connected, c.Behind, c.NeedsAttention+len(paused), s.Revision)
	}
	writeFailingServices(w, s.FailingServices, f)
	writeActiveRollouts(w, append(paused, others...), f)
	if c.WaitingForIstiod > 0 {
		fmt.Fprintf(w, "\nClusters whose agent is waiting for its first istiod: %d\n", c.WaitingForIstiod)
	}
	writeRefusals(w, s.Refusals)
	writeOrchestrators(w, s)
	if len(s.Warnings) > 0 {
		fmt.Fprintln(w)
		cli.PrintWarnings(w, s.Warnings)
	}
	if len(s.NeedsAttention) == 0 {
		return
	}

	fmt.Fprintln(w)
	cli.WriteRow(w, "NEEDS ATTENTION", "SYNC", "HEALTH", "HAS REVISION", "MESSAGE")
	rows := s.NeedsAttention
	more := c.NeedsAttention
	if f != cli.FormatWide {
		rows = rows[:min(len(rows), maxClusterRows)]
	}
	for _, listed := range rows {
		var revision any
		if listed.Lag.AcknowledgedRevision > 0 {
			revision = listed.Lag.AcknowledgedRevision
		}
		cli.WriteRow(w, response.DescribeClusters(s.ClusterGroups, listed.Cluster), listed.Sync.Label(), listed.Health.State,
			revision, describeAttention(&listed, s.ClusterGroups))
		more -= len(response.ExpandClusters([]string{listed.Cluster}, s.ClusterGroups))
	}
	if len(rows) < len(s.NeedsAttention) {
		cli.WriteMore(w, more, wideHint)
	} else {
		cli.WriteMore(w, more, "")
	}
	cli.PrintGroupHint(w, s.ClusterGroups)
}

// describeAttention says why a cluster, or a group of clusters, needs attention.
func describeAttention(c *response.ListedCluster, groups []response.ClusterGroup) string {
	message := cli.ConditionMessage(c.Sync, c.Health)
	if c.Problems == 0 {
		return message
	}
	first := intent.FormatClusters(response.ExpandClusters([]string{c.Cluster}, groups)[0])
	return strings.TrimPrefix(message+"; some intents fail here: `meshwright doctor "+first+"` lists the problems", "; ")
}

func writeFailingServices(w io.Writer, all []response.FailingService, f cli.Format) {
	if len(all) == 0 {
		return
	}
	share := func(c response.FailingClusters) string {
		if c.Reporting == 0 {
			return ""
		}
		return fmt.Sprintf("%d of %d", c.Outage+c.Warning, c.Reporting)
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "FAILING SERVICE", "LEVEL", "REPORTED BY", "CALLING CLUSTERS", "SERVING CLUSTERS", "DETAILS")
	for i, s := range all {
		if i == maxClusterRows && f != cli.FormatWide {
			cli.WriteMore(w, len(all)-i, wideHint)
			break
		}
		level := "Warning"
		if s.IsOutage {
			level = "Outage"
		}
		cli.WriteRow(w, s.Service, level, s.Project, share(s.Callers), share(s.Servers),
			"meshwright doctor "+intent.FormatClusters(s.Cluster))
	}
}

// splitRollouts separates the rollouts that need attention from the others.
func splitRollouts(all []response.Rollout) (paused, others []response.Rollout) {
	for _, r := range all {
		if r.NeedsAttention {
			paused = append(paused, r)
		} else {
			others = append(others, r)
		}
	}
	return paused, others
}

// writeActiveRollouts lists rollouts. Those that need attention must come first.
func writeActiveRollouts(w io.Writer, all []response.Rollout, f cli.Format) {
	if len(all) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "ROLLOUT", "PHASE", "STEP", "MESSAGE")
	for i, r := range all {
		if i == maxClusterRows && f != cli.FormatWide {
			cli.WriteMore(w, len(all)-i, wideHint)
			break
		}
		phase := string(r.Phase)
		if r.NeedsAttention {
			phase += " (needs attention)"
		}
		cli.WriteRow(w, r.Name, phase, fmt.Sprintf("%d/%d", r.Reached, len(r.Steps)),
			cmp.Or(r.Reason, r.Message, r.ChangeMessage, r.Strategy.Description))
	}
	if all[0].NeedsAttention {
		const advice = "A paused rollout keeps its change in effect. To decide whether to abort or resume it, run: meshwright rollout status"
		fmt.Fprintln(w, advice, all[0].Name)
	}
}

// writeTotals writes the number of clusters in each state, followed by an empty line.
func writeTotals(w io.Writer, sync, health response.Tally) {
	fmt.Fprintln(w, cli.DescribeSync(sync))
	if len(health) > 0 {
		fmt.Fprintln(w, "Health:", strings.Join(health.Counts(), ", "))
	}
	fmt.Fprintln(w)
}

// writeOrchestrators prints whether each orchestrator has received the latest event from the node that served
// the request.
func writeOrchestrators(w io.Writer, s *response.FleetStatus) {
	if len(s.Orchestrators) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "ORCHESTRATOR", "EVENT", "TAKEN", "ATTEMPTS", "ERROR")
	for _, o := range s.Orchestrators {
		cli.WriteRow(w, o.Name, o.Event, o.Taken, o.Attempts, o.Error)
	}
}
