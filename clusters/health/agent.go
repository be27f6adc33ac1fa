package health

import (
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// WithAgents returns the report for a cluster with the given [response.XDSStatus.EstablishedAgents].
//
// A second agent is an error, so that it appears in the fleet's status and raises an alert. It concerns no
// intent and no rollout, because a thief must not be able to delay a change by connecting.
func (r *Report) WithAgents(count int) *Report {
	if count < 2 {
		return r
	}
	name := r.cluster.ShortClusterName()
	duplicate := &finding{
		level: response.LevelError, check: checkDuplicateAgent, intents: [][]intent.Path{},
		message: fmt.Sprintf("%d agents have been connected as this cluster for several minutes. Each of them receives the cluster's configuration and can report its status.",
			count),
		fix: fmt.Sprintf("Run `meshwright status %s` to see their addresses, and stop any agent that you started by mistake. "+
			"If you don't recognize an agent, the credential was stolen: run `meshwright cluster quarantine %s`.", name, name),
	}
	out := *r
	out.findings = slices.Concat([]*finding{duplicate}, r.findings)
	return &out
}

// WithConnection returns the report for a cluster that has been disconnected since disconnectedAt, unless that
// is zero. awaitsFacts is [response.XDSStatus.AwaitsFacts]. Both affect only the explanation of a call.
func (r *Report) WithConnection(disconnectedAt time.Time, awaitsFacts bool) *Report {
	out := *r
	out.disconnectedAt = disconnectedAt
	out.awaitsFacts = awaitsFacts && r.facts != nil
	return &out
}

// WithEstimatedDisconnection returns the report for a cluster with [response.XDSStatus.IsSinceEstimated].
func (r *Report) WithEstimatedDisconnection() *Report {
	out := *r
	out.isEstimated = true
	return &out
}

// describeDisconnection says that the cluster is disconnected, and what the hub knows about the time.
func (r *Report) describeDisconnection() string {
	event := "last seen"
	if r.isEstimated {
		event = "last update"
	}
	return fmt.Sprintf("%s is disconnected from the hub (%s at %s)",
		r.cluster.ShortClusterName(), event, r.disconnectedAt.UTC().Format(time.RFC3339))
}
