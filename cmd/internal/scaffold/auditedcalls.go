package scaffold

import (
	"fmt"

	"github.com/meshwright/meshwright/api/response"
)

// addReportedClients adds the callers that the hub knows as clients, and says which callers may be missing.
func (g *group) addReportedClients(summary *response.AuditedCalls) {
	for _, c := range summary.Calls {
		g.addClient(call{namespace: c.Namespace, account: c.ServiceAccount, app: c.App, port: c.PodPort})
	}

	total := summary.Current + summary.Stale + summary.Off
	if total == 0 {
		g.warn("no cluster runs an audited service of this group, so no callers were added. Apply the documents with \"authorization: audit\" first")
		return
	}
	g.todos.add("Callers were reported by %d of the %d clusters that run an audited service. Each agent keeps a limited number of records, "+
		"for at most 24 hours and only until it restarts, so check for infrequent callers.", summary.Current+summary.Stale, total)
	if summary.Off > 0 {
		g.warn(fmt.Sprintf("callers are missing from %d of %d clusters, which don't report calls. Reports require an agent, sidecars, and reportFailedCalls in the cluster record",
			summary.Off, total))
	}
	if summary.Stale > 0 {
		g.warn(fmt.Sprintf("recent callers are missing from %d of %d clusters, whose agents are offline", summary.Stale, total))
	}
	if summary.Omitted > 0 {
		g.warn(fmt.Sprintf("the hub lists at most %d callers, and omitted %d more", response.MaxAuditedCalls, summary.Omitted))
	}
}

// warn adds message both as a warning and as a comment.
func (g *group) warn(message string) {
	g.warnings.add("%s", message)
	g.todos.add("The clients may be incomplete: %s.", message)
}
