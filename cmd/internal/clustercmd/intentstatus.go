package clustercmd

import (
	"fmt"
	"io"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

func writeIntentStatus(w io.Writer, s *response.IntentStatus, f cli.Format) {
	if s.Message != "" {
		fmt.Fprintln(w, s.Message)
	}
	for _, other := range s.SameService {
		fmt.Fprintln(w, "describes the same service as", document.Name(other))
	}
	writeDeliveries(w, s, f)
	writeDNSNames(w, s.DNSNames)
	writeWarnings(w, "WARNING", s.Warnings)
	if len(s.ClusterGroups) > 0 { // describe and wait print this status too, but have no -o
		fmt.Fprintf(w, "To list the clusters in each group, run `meshwright status %s -o yaml`.\n", document.Name(s.Path))
	}
}

func writeDeliveries(w io.Writer, s *response.IntentStatus, f cli.Format) {
	if len(s.Clusters) == 0 {
		return
	}
	if s.Deleted == nil {
		sync, health := s.Tally()
		writeTotals(w, sync, health)
	}
	rows := s.Clusters
	if f != cli.FormatWide && len(rows) > maxClusterRows {
		rows = slices.SortedStableFunc(slices.Values(rows),
			func(a, b response.IntentDelivery) int { return urgency(b) - urgency(a) })[:maxClusterRows]
	}
	cli.WriteRow(w, "CLUSTER", "SYNC", "HEALTH", "OBJECTS", "MESSAGE")
	for _, c := range rows {
		if len(c.Problems) > 0 {
			c.Sync.Message = "see the problems below"
		}
		cli.WriteRow(w, response.DescribeClusters(s.ClusterGroups, c.Cluster), c.Sync.Label(), c.Health.State,
			len(c.Objects)+len(c.StillInEffect), cli.ConditionMessage(c.Sync, c.Health))
	}
	cli.WriteMore(w, len(s.Clusters)-len(rows), " rows; to list them, run `meshwright status "+document.Name(s.Path)+" -o wide`")
	for _, c := range s.Clusters {
		if len(c.Findings) > 0 {
			fmt.Fprintf(w, "\nFindings on %s:\n", response.DescribeClusters(s.ClusterGroups, c.Cluster))
			writeClusterFindings(w, c.Findings)
		}
	}
	if f == cli.FormatWide {
		writeObjects(w, "CLUSTER", s, func(c response.IntentDelivery) []response.ObjectRef { return c.Objects })
		writeObjects(w, "STILL IN EFFECT ON", s, func(c response.IntentDelivery) []response.ObjectRef { return c.StillInEffect })
	}

	var all []response.IntentProblem
	isListed := map[response.IntentProblem]bool{}
	for _, c := range s.Clusters {
		for _, problem := range c.Problems {
			if !isListed[problem] {
				all = append(all, problem)
				isListed[problem] = true
			}
		}
	}
	writeProblems(w, all)
}

// urgency is higher for a row that needs more attention.
func urgency(d response.IntentDelivery) int {
	switch {
	case d.HasFailed() || d.Health.State == response.StateDegraded:
		return 2
	case !response.IsReady(d.Sync, d.Health):
		return 1
	}
	return 0
}

// writeObjects prints a table of the objects that list returns for each cluster. It prints nothing if all lists
// are empty.
func writeObjects(w io.Writer, heading string, s *response.IntentStatus, list func(response.IntentDelivery) []response.ObjectRef) {
	if !slices.ContainsFunc(s.Clusters, func(c response.IntentDelivery) bool { return len(list(c)) > 0 }) {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, heading, "KIND", "NAMESPACE", "NAME")
	for _, c := range s.Clusters {
		for _, o := range list(c) {
			cli.WriteRow(w, response.DescribeClusters(s.ClusterGroups, c.Cluster), o.Kind, o.Namespace, o.Name)
		}
	}
}
