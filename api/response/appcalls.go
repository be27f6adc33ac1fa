package response

import "github.com/meshwright/meshwright/api/intent"

// AppCalls lists the calls of one app on one cluster.
type AppCalls struct {
	App     string `json:"app"` // project/group/app
	Cluster string `json:"cluster"`
	// Verdict is the worst verdict of the app's declared calls and recently failed calls. A call that the client's
	// rules limit to some requests counts as allowed. If there are no such calls, the verdict is unknown.
	Verdict Verdict `json:"verdict"`

	Calls []DeclaredCall `json:"calls"` // the worst first
	// FailedCalls are the calls from and to the app that proxies have reported, the worst first. An empty list
	// does not prove that no call fails.
	FailedCalls []FailedCall `json:"failedCalls"`
	Reporting   Reporting    `json:"reporting,omitempty"` // whether Cluster reports failed calls; empty for an earlier revision

	Clusters []ClusterEvidence `json:"clusters"`        // the evaluated clusters, starting with Cluster
	Notes    []string          `json:"notes,omitempty"` // set for an earlier revision
}

// A DeclaredCall is the outcome of an [Explanation] without a method or path, for a call that an intent declares.
type DeclaredCall struct {
	Service intent.Path `json:"service"` // the service or external service
	Host    string      `json:"host"`
	Port    int         `json:"port"`
	Outcome
	Pending *Outcome `json:"pending,omitempty"` // nil if no pending change alters the outcome
}

// Reporting says whether a cluster reports the calls that fail.
type Reporting string

// Valid values of [Reporting].
const (
	ReportingCurrent Reporting = "Current"
	ReportingStale   Reporting = "Stale" // the agent is offline, so the hub lacks its latest records
	ReportingOff     Reporting = "Off"   // the cluster record doesn't set reportFailedCalls, or no agent receives the records
)
